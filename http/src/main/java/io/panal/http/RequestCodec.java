package io.panal.http;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.channel.CombinedChannelDuplexHandler;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseEncoder;
import io.netty.handler.codec.http.LastHttpContent;
import java.util.List;

/// HTTP/1.1 for one connection, one request at a time.
///
/// Passes what follows a request on unchanged: it may be the next request, or the first raw bytes of a client that
/// did not wait for the response to its upgrade. Only the response decides which.
final class RequestCodec extends CombinedChannelDuplexHandler<RequestCodec.Decoder, RequestCodec.Encoder> {
    private final Decoder decoder;

    RequestCodec(HttpDecoderConfig configuration, ConnectionLimits.Entry entry) {
        var encoder = new Encoder();
        decoder = new Decoder(configuration, encoder, entry);
        init(decoder, encoder);
    }

    /// Allows the next request; call this on the event loop.
    void readNext() {
        decoder.isBetweenRequests = false;
        decoder.headBytes = 0;
    }

    static final class Decoder extends RequestDecoder {
        /// A byte of a head is copied into buffers and strings.
        private static final int BYTES_PER_BYTE = 4;
        /// Each header, parameter and segment of the path becomes several objects.
        private static final int BYTES_PER_PART = 256;

        private final Encoder encoder;
        private final ConnectionLimits.Entry entry;
        private boolean isBetweenRequests;
        private long headBytes;
        /// Netty's buffers keep the size of the connection's largest head.
        private long peakHeadBytes;

        private Decoder(HttpDecoderConfig configuration, Encoder encoder, ConnectionLimits.Entry entry) {
            super(configuration);
            this.entry = entry;
            this.encoder = encoder;
        }

        @Override
        protected void decode(ChannelHandlerContext context, ByteBuf bytes, List<Object> out) throws Exception {
            if (entry.isDisplaced()) {
                bytes.skipBytes(bytes.readableBytes());
                return;
            }
            if (isBetweenRequests) {
                out.add(bytes.readRetainedSlice(bytes.readableBytes()));
                return;
            }
            int known = out.size();
            int start = bytes.readerIndex();
            super.decode(context, bytes, out);
            if (out.size() > known
                    && out.getLast() instanceof HttpContent content
                    && content.content().isReadable()) {
                headBytes = 0;
            } else {
                chargeHeadMemory(bytes, start);
            }
            for (Object part : out.subList(known, out.size())) {
                if (part instanceof HttpRequest request) {
                    encoder.requestMethod = request.method();
                }
                isBetweenRequests = part instanceof LastHttpContent;
            }
        }

        /// Charges the connection for what was read of a head, a chunk's size or trailers, and for a line that waits.
        /// So a listener exceeds its budget by what one read of one connection becomes.
        private void chargeHeadMemory(ByteBuf bytes, int start) {
            for (int at = start; at < bytes.readerIndex(); at++) {
                headBytes += "\n&/".indexOf(bytes.getByte(at)) < 0 ? BYTES_PER_BYTE : BYTES_PER_PART;
            }
            long waiting = bytes.readerIndex() == start ? bytes.readableBytes() : 0;
            peakHeadBytes = Math.max(peakHeadBytes, headBytes + BYTES_PER_BYTE * waiting);
            entry.chargeMemory(ConnectionLimits.MemoryUse.HEAD, peakHeadBytes);
        }
    }

    /// The response to HEAD has the headers of the body that it omits.
    static final class Encoder extends HttpResponseEncoder {
        private HttpMethod requestMethod = HttpMethod.GET;

        private Encoder() {}

        @Override
        public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) throws Exception {
            if (message instanceof ChunkedOutput.Encoded chunks) {
                var _ = context.write(chunks.content(), promise);
            } else {
                super.write(context, message, promise);
            }
        }

        @Override
        protected boolean isContentAlwaysEmpty(HttpResponse response) {
            return requestMethod.equals(HttpMethod.HEAD) || super.isContentAlwaysEmpty(response);
        }
    }
}
