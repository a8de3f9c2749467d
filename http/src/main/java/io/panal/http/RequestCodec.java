package io.panal.http;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.CombinedChannelDuplexHandler;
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

    RequestCodec(HttpDecoderConfig configuration) {
        var encoder = new Encoder();
        decoder = new Decoder(configuration, encoder);
        init(decoder, encoder);
    }

    /// Allows the next request; call this on the event loop.
    void readNext() {
        decoder.isBetween = false;
    }

    static final class Decoder extends RequestDecoder {
        private final Encoder encoder;
        private boolean isBetween;

        private Decoder(HttpDecoderConfig configuration, Encoder encoder) {
            super(configuration);
            this.encoder = encoder;
        }

        @Override
        protected void decode(ChannelHandlerContext context, ByteBuf bytes, List<Object> out) throws Exception {
            if (isBetween) {
                out.add(bytes.readRetainedSlice(bytes.readableBytes()));
                return;
            }
            int known = out.size();
            super.decode(context, bytes, out);
            for (Object part : out.subList(known, out.size())) {
                if (part instanceof HttpRequest request) {
                    encoder.answered = request.method();
                }
                isBetween = part instanceof LastHttpContent;
            }
        }
    }

    /// The response to HEAD has the headers of the body that it omits.
    static final class Encoder extends HttpResponseEncoder {
        private HttpMethod answered = HttpMethod.GET;

        private Encoder() {}

        @Override
        protected boolean isContentAlwaysEmpty(HttpResponse answer) {
            return answered.equals(HttpMethod.HEAD) || super.isContentAlwaysEmpty(answer);
        }
    }
}
