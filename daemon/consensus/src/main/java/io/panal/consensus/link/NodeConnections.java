package io.panal.consensus.link;

import io.panal.consensus.identity.NodeName;
import io.panal.kernel.netlink.TcpSockets;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.ratis.thirdparty.io.grpc.Attributes;
import org.apache.ratis.thirdparty.io.grpc.Grpc;
import org.apache.ratis.thirdparty.io.grpc.ServerTransportFilter;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelOption;
import org.apache.ratis.thirdparty.io.netty.channel.epoll.EpollChannelOption;

/// Tracks the nodes' TCP connections to a manager's port, and when each node's kernel last responded.
///
/// This host's kernel probes an idle connection every second and the node's kernel responds, without waking a
/// process on either side (TCP keep-alive, RFC 9293, section 3.8.4).
public final class NodeConnections extends ServerTransportFilter {
    /// The idle time before the first TCP keep-alive probe, and the interval between probes.
    private static final int TCP_KEEPALIVE_SECONDS = 1;
    /// The time after which the kernel drops a node's unresponsive connection. Longer than the heartbeat timeout,
    /// so that heartbeats, not TCP, decide when a node is down.
    private static final int TCP_USER_TIMEOUT_MILLIS = 20_000;

    private final Map<InetSocketAddress, Connection> connectionsByRemoteAddress = new ConcurrentHashMap<>();

    /// An open TCP connection of an authenticated node, with the manager's socket address.
    private record Connection(String nodeId, InetSocketAddress localAddress) {}

    /// The node at the remote end of one TCP connection.
    ///
    /// @param sinceLastSegment the time since the node's kernel last responded
    public record Peer(String nodeId, InetAddress address, Duration sinceLastSegment) {}

    NodeConnections() {}

    /// Enables TCP keep-alive on the server's connections, and registers this tracker.
    void addTo(NettyServerBuilder builder) {
        builder.withChildOption(ChannelOption.SO_KEEPALIVE, true);
        builder.withChildOption(EpollChannelOption.TCP_KEEPIDLE, TCP_KEEPALIVE_SECONDS);
        builder.withChildOption(EpollChannelOption.TCP_KEEPINTVL, TCP_KEEPALIVE_SECONDS);
        builder.withChildOption(EpollChannelOption.TCP_USER_TIMEOUT, TCP_USER_TIMEOUT_MILLIS);
        builder.addTransportFilter(this);
    }

    @Override
    public Attributes transportReady(Attributes attributes) {
        NodeName.of(attributes.get(Grpc.TRANSPORT_ATTR_SSL_SESSION)).ifPresent(peer -> {
            if (attributes.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR) instanceof InetSocketAddress other
                    && attributes.get(Grpc.TRANSPORT_ATTR_LOCAL_ADDR) instanceof InetSocketAddress localAddress) {
                connectionsByRemoteAddress.put(other, new Connection(peer.nodeId(), localAddress));
            }
        });
        return attributes;
    }

    @Override
    public void transportTerminated(Attributes attributes) {
        if (attributes != null && attributes.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR) instanceof InetSocketAddress other) {
            connectionsByRemoteAddress.remove(other);
        }
    }

    /// Returns the remote node and the idle time of each open connection; a node may have several connections.
    ///
    /// @param sockets the sockets of this process's network namespace
    /// @throws IOException if the kernel cannot be queried
    public List<Peer> peers(TcpSockets sockets) throws IOException {
        List<Peer> peers = new ArrayList<>();
        for (var entry : connectionsByRemoteAddress.entrySet()) {
            InetSocketAddress other = entry.getKey();
            Connection connection = entry.getValue();
            sockets.sinceLastSegment(connection.localAddress(), other)
                    .ifPresent(idleTime -> peers.add(new Peer(connection.nodeId(), other.getAddress(), idleTime)));
        }
        return peers;
    }
}
