package io.panal.consensus.link;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ConnectivityState;
import io.grpc.Grpc;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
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
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.X509ExtendedTrustManager;

/// Opens gRPC channels to managers, and makes calls whose messages are plain bytes.
final class LinkClient {
    // Allows for one lost packet; a machine that is down never responds.
    private static final int CONNECT_TIMEOUT_MILLIS = 2500;
    /// The idle time after which TCP keep-alive probes the manager every second. The manager's kernel responds
    /// even if the processes are busy.
    private static final int TCP_KEEPALIVE_IDLE_SECONDS = 2;
    /// The time without a TCP acknowledgement after which the connection is dropped. Such a manager has lost power
    /// or network, and another manager may lead by now.
    private static final int TCP_USER_TIMEOUT_MILLIS = 4000;

    /// The permanent Netty event loops of all channels.
    ///
    /// gRPC's default loops stop soon after the last channel. A slow reader of a broken stream still needs the
    /// loops to detect the break, and would otherwise get an unchecked exception or block forever.
    private static final EventLoopGroup EVENT_LOOPS =
            new MultiThreadIoEventLoopGroup(new DefaultThreadFactory("link", true), EpollIoHandler.newFactory());

    private LinkClient() {}

    /// The outcome of waiting for a gRPC channel to connect.
    enum Connected {
        /// The channel is connected and ready for calls.
        YES,
        /// The connection is still being opened.
        NOT_YET,
        /// The connection has failed, and nothing was sent.
        NO
    }

    /// Blocks until the channel has connected, has failed, or the timeout has expired.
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

    /// Returns whether a call has failed because no TCP connection came about.
    static boolean isUnreachable(IOException failure) {
        Throwable cause = Status.fromThrowable(failure).getCause();
        return cause instanceof ConnectException || cause instanceof NoRouteToHostException;
    }

    /// Opens a mutual TLS channel that presents this node's certificate and accepts only managers of the same
    /// swarm.
    static ManagedChannel channel(String address, Identity identity) {
        return channel(
                address,
                GrpcSslContexts.forClient()
                        .keyManager(identity.keyManager())
                        .trustManager(identity.trustManagersOnly()));
    }

    /// Opens a TLS channel without a client certificate, for a node that has not joined yet.
    static ManagedChannel channel(String address, X509ExtendedTrustManager trust) {
        return channel(address, GrpcSslContexts.forClient().trustManager(trust));
    }

    /// Opens a TLS 1.3 gRPC channel to `host:port`, with keep-alive, and without proxies or automatic retries.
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

    /// Returns the gRPC target URI for an address. The brackets of an IPv6 host must be escaped in a path (RFC
    /// 3986, 3.3).
    ///
    /// @param address the `host:port` to connect to
    private static String target(String address) {
        return "dns:///" + address.replace("[", "%5B").replace("]", "%5D");
    }

    /// The response to a unary gRPC call, with the identity of the responding server. The identity is the name in
    /// the server's certificate, because an address proves nothing.
    static final class Response {
        /// The node name in the server's TLS certificate; empty if the certificate names no node.
        private final Optional<NodeName> serverName;
        /// The serialized body of the gRPC response.
        private final byte[] content;

        Response(Optional<NodeName> serverName, byte[] content) {
            this.serverName = serverName;
            this.content = content;
        }

        /// Returns the node name in the server's TLS certificate; empty if the certificate names no node.
        Optional<NodeName> serverName() {
            return serverName;
        }

        /// Returns the serialized body of the gRPC response.
        byte[] content() {
            return content;
        }
    }

    /// Makes a blocking unary call to the gRPC method `name`, with `limit` as the timeout, and returns the
    /// response.
    static byte[] call(Channel channel, String name, byte[] request, Duration limit) throws IOException {
        return callWithServerName(channel, name, request, limit).content();
    }

    /// Makes a blocking unary call, and returns the response together with the name in the server's certificate.
    static Response callWithServerName(Channel channel, String name, byte[] request, Duration limit)
            throws IOException {
        var options = CallOptions.DEFAULT.withDeadlineAfter(limit.toMillis(), TimeUnit.MILLISECONDS);
        ClientCall<byte[], byte[]> call = channel.newCall(method(name, MethodDescriptor.MethodType.UNARY), options);
        try {
            byte[] content = ClientCalls.blockingUnaryCall(call, request);
            return new Response(NodeName.of(call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION)), content);
        } catch (StatusRuntimeException e) {
            throw ClientStream.toIoException(e.getStatus());
        }
    }

    /// Starts a bidirectional call to the gRPC method `name`.
    static ClientStream openStream(Channel channel, String name) {
        return new ClientStream(ClientCalls.blockingBidiStreamingCall(
                channel, method(name, MethodDescriptor.MethodType.BIDI_STREAMING), CallOptions.DEFAULT));
    }

    /// Returns the descriptor of a `panal.Link` gRPC method whose messages are plain bytes.
    static MethodDescriptor<byte[], byte[]> method(String name, MethodDescriptor.MethodType type) {
        return MethodDescriptor.<byte[], byte[]>newBuilder()
                .setType(type)
                .setFullMethodName(MethodDescriptor.generateFullMethodName(LinkProtocol.SERVICE, name))
                .setRequestMarshaller(new BytesMarshaller())
                .setResponseMarshaller(new BytesMarshaller())
                .build();
    }

    /// Unwraps the response to a forwarded request. Returns empty if the called manager is not the leader.
    static Optional<byte[]> decodeForwardResponse(byte[] response) {
        return response.length == 0 ? Optional.empty() : Optional.of(LinkProtocol.frameContent(response));
    }
}
