package io.panal.consensus.link;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ConnectivityState;
import io.grpc.Grpc;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.panal.consensus.identity.Identity;
import io.panal.consensus.identity.NodeName;
import io.panal.kernel.time.Deadline;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.X509ExtendedTrustManager;

/// The client's end of links: gRPC channels and calls with plain bytes.
final class LinkClient {
    // Enough for one lost packet; a machine that is down never answers.
    private static final int CONNECT_TIMEOUT_MILLIS = 2500;
    /// After two silent seconds the manager's kernel is probed every second; it answers even if its processes are
    /// busy.
    private static final int TCP_KEEPALIVE_IDLE_SECONDS = 2;
    /// A manager whose kernel is silent for so long has lost power or network, and another may lead by now.
    private static final int TCP_USER_TIMEOUT_MILLIS = 4000;

    /// gRPC's own loops end soon after the last channel. A slow reader of a broken stream still needs them to
    /// learn of the break: without them it gets an unchecked exception, or may wait for ever.
    private static final EventLoopGroup EVENT_LOOPS =
            new MultiThreadIoEventLoopGroup(new DefaultThreadFactory("link", true), EpollIoHandler.newFactory());

    private LinkClient() {}

    /// The state of a connection.
    enum Connected {
        YES,
        /// It is being opened.
        NOT_YET,
        /// It failed, and nothing was sent.
        NO
    }

    /// Waits until the connection is open or has failed.
    static Connected awaitConnection(ManagedChannel channel, Duration timeout) throws InterruptedException {
        Deadline deadline = Deadline.after(timeout);
        ConnectivityState state = channel.getState(true);
        while (state == ConnectivityState.IDLE || state == ConnectivityState.CONNECTING) {
            var changed = new CountDownLatch(1);
            channel.notifyWhenStateChanged(state, changed::countDown);
            if (!changed.await(deadline.remaining().toNanos(), TimeUnit.NANOSECONDS)) {
                return Connected.NOT_YET;
            }
            state = channel.getState(true);
        }
        return state == ConnectivityState.READY ? Connected.YES : Connected.NO;
    }

    /// Opens a channel with this node's certificate that accepts only managers of its swarm.
    static ManagedChannel channel(String address, Identity identity) {
        return channel(
                address, GrpcSslContexts.forClient().keyManager(identity.keyManager()).trustManager(identity.trustManagersOnly()));
    }

    /// Opens a channel for a node without a certificate.
    static ManagedChannel channel(String address, X509ExtendedTrustManager trust) {
        return channel(address, GrpcSslContexts.forClient().trustManager(trust));
    }

    private static ManagedChannel channel(String address, SslContextBuilder context) {
        try {
            return NettyChannelBuilder.forTarget(target(address))
                    .eventLoopGroup(EVENT_LOOPS)
                    .channelType(EpollSocketChannel.class)
                    .sslContext(GrpcSslContexts.configure(context, SslProvider.JDK)
                            .protocols("TLSv1.3")
                            .build())
                    .withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_TIMEOUT_MILLIS)
                    .withOption(EpollChannelOption.TCP_KEEPIDLE, TCP_KEEPALIVE_IDLE_SECONDS)
                    .withOption(EpollChannelOption.TCP_KEEPINTVL, 1)
                    .withOption(EpollChannelOption.TCP_USER_TIMEOUT, TCP_USER_TIMEOUT_MILLIS)
                    .overrideAuthority("swarm-manager")
                    .proxyDetector(_ -> null)
                    .disableRetry()
                    .maxInboundMessageSize(LinkProtocol.MESSAGE_BYTES_MAX)
                    .keepAliveTime(LinkProtocol.KEEP_ALIVE_INTERVAL.toSeconds(), TimeUnit.SECONDS)
                    .keepAliveTimeout(LinkProtocol.KEEP_ALIVE_TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                    .build();
        } catch (IOException e) {
            throw new IllegalStateException("TLS cannot be set up", e);
        }
    }

    /// @param address `host:port`; the brackets of an IPv6 host must be escaped in a path (RFC 3986, 3.3)
    private static String target(String address) {
        return "dns:///" + address.replace("[", "%5B").replace("]", "%5D");
    }

    /// A response with the name in the server's certificate, because the address does not prove the identity.
    static final class Response {
        private final Optional<NodeName> serverName;
        private final byte[] content;

        Response(Optional<NodeName> serverName, byte[] content) {
            this.serverName = serverName;
            this.content = content;
        }

        Optional<NodeName> serverName() {
            return serverName;
        }

        byte[] content() {
            return content;
        }
    }

    static byte[] call(Channel channel, String name, byte[] request, Duration limit) throws IOException {
        return callWithServerName(channel, name, request, limit).content();
    }

    static Response callWithServerName(Channel channel, String name, byte[] request, Duration limit) throws IOException {
        var options = CallOptions.DEFAULT.withDeadlineAfter(limit.toMillis(), TimeUnit.MILLISECONDS);
        ClientCall<byte[], byte[]> call = channel.newCall(method(name, MethodDescriptor.MethodType.UNARY), options);
        try {
            byte[] content = ClientCalls.blockingUnaryCall(call, request);
            return new Response(NodeName.of(call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION)), content);
        } catch (StatusRuntimeException e) {
            throw ClientStream.toIoException(e.getStatus());
        }
    }

    static ClientStream openStream(Channel channel, String name) {
        return new ClientStream(ClientCalls.blockingBidiStreamingCall(
                channel, method(name, MethodDescriptor.MethodType.BIDI_STREAMING), CallOptions.DEFAULT));
    }

    static MethodDescriptor<byte[], byte[]> method(String name, MethodDescriptor.MethodType type) {
        return MethodDescriptor.<byte[], byte[]>newBuilder()
                .setType(type)
                .setFullMethodName(MethodDescriptor.generateFullMethodName(LinkProtocol.SERVICE, name))
                .setRequestMarshaller(new BytesMarshaller())
                .setResponseMarshaller(new BytesMarshaller())
                .build();
    }

    /// Reads the response to a forwarded request; empty if that manager does not lead.
    static Optional<byte[]> decodeForwardResponse(byte[] response) {
        return response.length == 0 ? Optional.empty() : Optional.of(LinkProtocol.frameContent(response));
    }
}
