package io.panal.http;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;

/// Informs the connection about the first bytes of a request, before its head is complete.
final class RequestStartDetector extends ChannelInboundHandlerAdapter {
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
