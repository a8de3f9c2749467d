package io.panal.consensus.log;

import io.panal.consensus.identity.NodeName;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.thirdparty.io.grpc.netty.GrpcHttp2ConnectionHandler;
import org.apache.ratis.thirdparty.io.grpc.netty.InternalProtocolNegotiator;
import org.apache.ratis.thirdparty.io.grpc.netty.InternalProtocolNegotiators;
import org.apache.ratis.thirdparty.io.netty.buffer.ByteBuf;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandler;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandlerAdapter;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandlerContext;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelInboundHandlerAdapter;
import org.apache.ratis.thirdparty.io.netty.handler.codec.http2.Http2Error;
import org.apache.ratis.thirdparty.io.netty.handler.codec.http2.Http2Exception;
import org.apache.ratis.thirdparty.io.netty.handler.codec.http2.Http2FrameListener;
import org.apache.ratis.thirdparty.io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import org.apache.ratis.thirdparty.io.netty.handler.codec.http2.Http2Headers;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContext;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslHandler;
import org.apache.ratis.thirdparty.io.netty.util.AsciiString;

/// Protects the managers' port from clients without a certificate, by limiting such clients' connections, calls,
/// time and bytes. Also terminates TLS.
///
/// gRPC's own limits are insufficient: the limits are the same for all callers, and apply only after the
/// handshake.
final class PortGuard implements InternalProtocolNegotiator.ProtocolNegotiator {
    /// Limits the lifetime of a connection without a certificate. A join request may wait 10 s for the commit.
    private static final Duration UNTRUSTED_LIFETIME_MAX = Duration.ofSeconds(20);
    /// Limits the bytes received on a connection without a certificate: enough for the handshake and one join
    /// request with many engine labels.
    private static final int UNTRUSTED_BYTES_MAX = 32 << 10;
    /// Limits the calls on a connection without a client certificate, to prevent memory exhaustion. With
    /// compressed headers, an attacker needs only 15 bytes to open a call that takes kilobytes of memory. A
    /// joining node makes just one call.
    private static final int UNTRUSTED_CALLS_MAX = 8;

    /// The standard gRPC negotiator that performs the TLS handshake.
    private final InternalProtocolNegotiator.ProtocolNegotiator tls;
    /// Limits the connections to the managers' port, by source address and by node.
    private final PortClients clients = new PortClients();

    PortGuard(SslContext context) {
        tls = InternalProtocolNegotiators.serverTls(context);
    }

    @Override
    public AsciiString scheme() {
        return tls.scheme();
    }

    @Override
    public ChannelHandler newHandler(GrpcHttp2ConnectionHandler calls) {
        ChannelHandler handshake = tls.newHandler(calls);
        var watch = new ConnectionLimiter();
        calls.decoder().frameListener(watch.new CallLimiter(calls.decoder().frameListener()));
        return new ChannelHandlerAdapter() {
            @Override
            public void handlerAdded(ChannelHandlerContext here) {
                here.pipeline().addFirst(watch);
                here.pipeline().replace(this, null, handshake);
            }
        };
    }

    @Override
    public void close() {
        tls.close();
    }

    /// Enforces the limits of one connection. Runs first in Netty's pipeline, on data that is still encrypted.
    private final class ConnectionLimiter extends ChannelInboundHandlerAdapter {
        /// This connection's registration with the port's limits; empty before activation, or if rate-limited.
        private Optional<PortClients.Client> client = Optional.empty();
        /// Indicates that the peer has not presented a node certificate yet.
        private boolean isUntrusted = true;
        /// The bytes received while the peer had presented no certificate.
        private long bytes;

        /// Limits the number of gRPC calls on a connection without a client certificate. Counts the calls
        /// before gRPC sees any, and raises a connection error above the limit, so that Netty parses no
        /// further data.
        private final class CallLimiter extends Http2FrameListenerDecorator {
            /// The gRPC calls begun on this connection without a certificate.
            private int count;

            CallLimiter(Http2FrameListener grpc) {
                super(grpc);
            }

            @Override
            public void onHeadersRead(
                    ChannelHandlerContext here,
                    int stream,
                    Http2Headers headers,
                    int parent,
                    short weight,
                    boolean isExclusive,
                    int padding,
                    boolean isLast)
                    throws Http2Exception {
                if (isUntrusted && ++count > UNTRUSTED_CALLS_MAX) {
                    throw Http2Exception.connectionError(
                            Http2Error.ENHANCE_YOUR_CALM, "too many calls without a certificate");
                }
                super.onHeadersRead(here, stream, headers, parent, weight, isExclusive, padding, isLast);
            }
        }

        @Override
        public void channelActive(ChannelHandlerContext here) {
            if (!(here.channel().remoteAddress() instanceof InetSocketAddress from)) {
                closeConnection(here);
                return;
            }
            client = clients.register(from.getAddress(), () -> closeConnection(here));
            if (client.isEmpty()) {
                closeConnection(here);
                return;
            }
            var limit = here.executor()
                    .schedule(
                            () -> closeAfterTimeLimit(here), UNTRUSTED_LIFETIME_MAX.toMillis(), TimeUnit.MILLISECONDS);
            // The timer would keep a closed connection's buffers in memory, and thousands of nodes may be trying.
            var _ = here.channel().closeFuture().addListener(_ -> limit.cancel(false));
            here.fireChannelActive();
        }

        private static void closeConnection(ChannelHandlerContext here) {
            var _ = here.close();
        }

        /// Closes the connection if the peer has still presented no node certificate.
        private void closeAfterTimeLimit(ChannelHandlerContext here) {
            if (isUntrusted) {
                closeConnection(here);
            }
        }

        @Override
        public void channelRead(ChannelHandlerContext here, Object message) {
            if (isUntrusted && message instanceof ByteBuf read) {
                if (bytes == 0) {
                    awaitCertificate(here);
                }
                bytes += read.readableBytes();
                if (bytes > UNTRUSTED_BYTES_MAX) {
                    read.release();
                    closeConnection(here);
                    return;
                }
            }
            here.fireChannelRead(message);
        }

        /// Registers a handshake listener that lifts the limits for untrusted clients once the peer has
        /// presented a node certificate.
        private void awaitCertificate(ChannelHandlerContext here) {
            SslHandler handshake = here.pipeline().get(SslHandler.class);
            var _ = handshake.handshakeFuture().addListener(done -> {
                Optional<String> node = done.isSuccess()
                        ? NodeName.of(handshake.engine().getSession()).map(NodeName::nodeId)
                        : Optional.empty();
                if (node.isPresent()) {
                    isUntrusted = false;
                    if (client.filter(registration -> registration.assignToNode(node.get()))
                            .isEmpty()) {
                        closeConnection(here);
                    }
                }
            });
        }

        @Override
        public void channelInactive(ChannelHandlerContext here) {
            client.ifPresent(PortClients.Client::unregister);
            here.fireChannelInactive();
        }
    }
}
