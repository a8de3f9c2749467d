package io.panal.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.ssl.SslContext;
import java.nio.charset.StandardCharsets;
import java.util.List;

/// Inspects the first bytes on a TLS socket, and responds to a plain HTTP request with dockerd's error message.
///
/// All other data is passed to the TLS handler, which reports TLS errors.
final class PlainHttpDetector extends ByteToMessageDecoder {
    /// The five-byte prefixes that identify a plain HTTP request, as in Go's HTTP server.
    private static final List<String> HTTP_PREFIXES = List.of("GET /", "HEAD ", "POST ", "PUT /", "OPTIO", "DELET");

    /// The number of leading bytes inspected to distinguish plain HTTP from a TLS handshake.
    private static final int PREFIX_BYTES = 5;
    /// The raw 400 response for a client that sends plain HTTP to a TLS port.
    private static final String RESPONSE =
            "HTTP/1.0 400 Bad Request\r\n\r\nClient sent an HTTP request to an HTTPS server.\n";

    /// Creates the TLS handler that replaces this detector if the client does not send plain HTTP.
    private final SslContext tls;
    /// Indicates that a plain HTTP request was rejected, so that further input is discarded.
    private boolean hasResponded;

    PlainHttpDetector(SslContext tls) {
        this.tls = tls;
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf arrived, List<Object> out) {
        if (hasResponded) {
            arrived.skipBytes(arrived.readableBytes());
            return;
        }
        if (arrived.readableBytes() < PREFIX_BYTES) {
            return;
        }
        String begin = arrived.toString(arrived.readerIndex(), PREFIX_BYTES, StandardCharsets.US_ASCII);
        if (HTTP_PREFIXES.contains(begin)) {
            refuse(context, arrived);
        } else {
            // The bytes that have arrived go to the handler that replaces this one.
            context.pipeline().replace(this, "tls", tls.newHandler(context.alloc()));
        }
    }

    /// Responds with 400 to a plain HTTP request on the TLS port, and closes the connection.
    private void refuse(ChannelHandlerContext context, ByteBuf arrived) {
        hasResponded = true;
        arrived.skipBytes(arrived.readableBytes());
        context.writeAndFlush(Unpooled.copiedBuffer(RESPONSE, StandardCharsets.US_ASCII))
                .addListener(ChannelFutureListener.CLOSE);
    }
}
