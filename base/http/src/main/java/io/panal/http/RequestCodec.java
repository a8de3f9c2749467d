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

/// Decodes HTTP/1.1 requests and encodes responses for one connection, one request at a time.
///
/// Bytes after a request are passed on undecoded: the bytes may be the next request, or the first raw bytes of a
/// client that did not wait for the upgrade response. Only the response decides which.
final class RequestCodec extends CombinedChannelDuplexHandler<RequestCodec.Decoder, RequestCodec.Encoder> {
    /// The inbound half of the codec, which parses HTTP requests.
    private final Decoder decoder;

    RequestCodec(HttpDecoderConfig configuration, ConnectionLimits.Entry entry) {
        var encoder = new Encoder();
        decoder = new Decoder(configuration, encoder, entry);
        init(decoder, encoder);
    }

    /// Lets the decoder parse the connection's next request. Must be called on the event loop.
    void readNext() {
        decoder.isBetweenRequests = false;
        decoder.headBytes = 0;
    }

    /// Decodes one request at a time, and charges the connection's memory budget for the headers.
    static final class Decoder extends RequestDecoder {
        /// The estimated heap cost of one byte of a request head, which is copied into buffers and strings.
        private static final int BYTES_PER_BYTE = 4;
        /// The estimated heap cost of one header, query parameter or path segment, each of which becomes
        /// several objects.
        private static final int BYTES_PER_PART = 256;

        /// The connection's response encoder, which needs each request's method to omit the body for `HEAD`.
        private final Encoder encoder;
        /// The connection's memory accounting, which is charged for request headers.
        private final ConnectionLimits.Entry entry;
        /// Indicates that a request is fully decoded, so that further bytes pass undecoded until the response
        /// is complete.
        private boolean isBetweenRequests;
        /// The estimated heap usage of the request line and headers parsed so far.
        private long headBytes;
        /// The estimated memory of the connection's largest request head so far. Netty's buffers do not shrink
        /// afterwards.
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

        /// Counts newly parsed headers, chunk sizes, trailers and any incomplete line against the listener's
        /// memory limit.
        ///
        /// The count follows the parsing, so a single socket read can exceed the limit.
        ///
        /// @param start the reader index before decoding
        private void chargeHeadMemory(ByteBuf bytes, int start) {
            for (int at = start; at < bytes.readerIndex(); at++) {
                headBytes += "\n&/".indexOf(bytes.getByte(at)) < 0 ? BYTES_PER_BYTE : BYTES_PER_PART;
            }
            long waiting = bytes.readerIndex() == start ? bytes.readableBytes() : 0;
            peakHeadBytes = Math.max(peakHeadBytes, headBytes + BYTES_PER_BYTE * waiting);
            entry.chargeMemory(ConnectionLimits.MemoryUse.HEAD, peakHeadBytes);
        }
    }

    /// Encodes HTTP responses. For a HEAD request, omits the body but keeps the body's headers.
    static final class Encoder extends HttpResponseEncoder {
        /// The method of the current request, because a response to `HEAD` must have no body.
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
