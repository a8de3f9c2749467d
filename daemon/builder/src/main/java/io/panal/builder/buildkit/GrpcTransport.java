package io.panal.builder.buildkit;

import io.grpc.BindableService;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.ServerInterceptor;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.local.LocalAddress;
import io.netty.channel.local.LocalChannel;
import io.netty.channel.local.LocalIoHandler;
import io.netty.channel.local.LocalServerChannel;
import io.panal.http.Duplex;
import java.io.Closeable;
import java.io.IOException;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;

/// Runs gRPC over connections that were upgraded from HTTP/1.1.
///
/// The gRPC library cannot adopt an existing connection. The library therefore uses in-process channels, and
/// [ChannelPump] copies the bytes from and to the client's connection.
final class GrpcTransport implements Closeable {
    private static final int LARGEST_MESSAGE_BYTES = 16 << 20;
    /// A practically infinite idle timeout. gRPC closes connections without calls, and a long build step makes no
    /// calls.
    private static final long IDLE_TIMEOUT_DAYS = 365;

    /// The single Netty thread that serves all in-process gRPC channels.
    private final EventLoopGroup loop = new MultiThreadIoEventLoopGroup(
            1, Thread.ofPlatform().daemon().name("buildkit").factory(), LocalIoHandler.newFactory());
    /// The in-process Netty address on which the gRPC server listens.
    private final LocalAddress address = new LocalAddress("buildkit-" + UUID.randomUUID());
    /// The in-process gRPC server to which client connections are relayed.
    private final Server server;

    /// Starts an in-process gRPC server.
    ///
    /// @param services the services to offer, which must not block the calling thread
    GrpcTransport(List<BindableService> services, ServerInterceptor interceptor) throws IOException {
        NettyServerBuilder builder = NettyServerBuilder.forAddress(address)
                .bossEventLoopGroup(loop)
                .workerEventLoopGroup(loop)
                .channelType(LocalServerChannel.class)
                // gRPC sets this option by default, and a channel that is no socket warns about it.
                .withChildOption(ChannelOption.SO_KEEPALIVE, null)
                .maxInboundMessageSize(LARGEST_MESSAGE_BYTES)
                .directExecutor()
                .intercept(interceptor);
        services.forEach(builder::addService);
        server = builder.build().start();
    }

    /// Serves a client's gRPC calls until the connection ends.
    void serve(Duplex client) throws IOException {
        ChannelPump pump = new ChannelPump();
        var _ = new Bootstrap()
                .group(loop)
                .channel(LocalChannel.class)
                .handler(pump)
                .connect(address);
        pump.run(client);
    }

    /// A callback that receives the gRPC channel of a new client session.
    interface ChannelListener {
        /// Receives the channel for calls to the client. Must not block.
        void onOpen(ManagedChannel client);
    }

    /// Opens a gRPC channel for calls to the client, passes the channel to the callback, and blocks until the
    /// connection ends.
    void runReverseChannel(Duplex client, ChannelListener listener) throws IOException {
        LocalAddress address = new LocalAddress("session-" + UUID.randomUUID());
        ChannelPump pump = new ChannelPump();
        Channel accepting = new ServerBootstrap()
                .group(loop)
                .channel(LocalServerChannel.class)
                .childHandler(pump)
                .bind(address)
                .syncUninterruptibly()
                .channel();
        ManagedChannel channel = NettyChannelBuilder.forAddress(address)
                .eventLoopGroup(loop)
                .channelType(LocalChannel.class, LocalAddress.class)
                .overrideAuthority("localhost")
                .withOption(ChannelOption.SO_KEEPALIVE, null)
                .maxInboundMessageSize(LARGEST_MESSAGE_BYTES)
                .idleTimeout(IDLE_TIMEOUT_DAYS, TimeUnit.DAYS)
                .directExecutor()
                .usePlaintext()
                .build();
        try {
            var _ = channel.getState(true);
            listener.onOpen(channel);
            pump.run(client);
        } finally {
            var _ = channel.shutdownNow();
            var _ = accepting.close();
        }
    }

    @Override
    public void close() {
        var _ = server.shutdownNow();
        var _ = loop.shutdownGracefully(0, 1, TimeUnit.SECONDS);
    }
}
