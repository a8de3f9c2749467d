package io.panal.http;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;

/// Notifies the [Connection] of the first bytes of a request, before the headers are complete, so that the header
/// timeout can start.
final class RequestStartDetector extends ChannelInboundHandlerAdapter {
    /// The HTTP connection whose header timeout starts when bytes arrive.
    private final Connection connection;

    RequestStartDetector(Connection connection) {
        this.connection = connection;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        connection.startHeaderTimeout(context);
        context.fireChannelRead(message);
    }
}
