package io.panal.manager.runtime;

import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.consensus.link.NodeConnections;
import io.panal.kernel.netlink.TcpSockets;
import io.panal.kernel.system.IcmpEcho;
import io.panal.kernel.system.LastingThreads;
import io.panal.kernel.system.NetworkNamespace;
import io.panal.kernel.time.Stopwatch;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.net.InetAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/// Detects dead hosts for the leader: while any node's host is silent, reports how long ago each host's kernel
/// last responded.
///
/// Checks the nodes' TCP connections every second. A silent host is also sent several ICMP echo requests each
/// second, so that packet loss does not look like a dead host. For hosts that block ICMP, only the connections
/// count.
final class HostLiveness implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(HostLiveness.class.getName());
    /// The time between checks of the nodes' TCP connections while all hosts respond.
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);
    /// The time without TCP traffic after which a node's host is suspected to be dead; longer than two unanswered
    /// TCP probes.
    private static final Duration SILENCE_LIMIT = Duration.ofMillis(2_500);
    /// The wait for ICMP replies after pinging the silent hosts.
    private static final Duration ECHO_WAIT = Duration.ofMillis(250);

    /// This manager's node ID, which is excluded from monitoring.
    private final Id<Node> self;
    /// The nodes' TCP connections to this manager, whose traffic shows that a host is alive.
    private final NodeConnections connections;
    /// Receives the time since each node's host last responded; must not block.
    private final Consumer<Map<Id<Node>, Duration>> listener;
    /// Monitors the nodes' hosts; started when this manager first becomes leader.
    private final Thread thread = LastingThreads.platform("kernels").unstarted(this::monitor);
    /// Indicates that this manager is the leader; otherwise the monitoring pauses.
    private volatile boolean leads;
    /// Makes the monitoring thread exit.
    private volatile boolean closed;

    /// Creates a monitor that stays idle until this manager leads.
    ///
    /// @param listener the callback for the time since each other node's host last responded; must not block
    HostLiveness(Id<Node> self, NodeConnections connections, Consumer<Map<Id<Node>, Duration>> listener) {
        this.self = self;
        this.connections = connections;
        this.listener = listener;
    }

    /// Starts or resumes monitoring the nodes' hosts.
    void onLeadershipGained() {
        leads = true;
        if (thread.getState() == Thread.State.NEW) {
            thread.start();
        }
        LockSupport.unpark(thread);
    }

    /// Pauses monitoring the nodes' hosts.
    void onLeadershipLost() {
        leads = false;
    }

    /// Checks the nodes' TCP connections every second while this manager leads, and pings silent hosts. Runs until
    /// closed.
    private void monitor() {
        try (TcpSockets sockets = TcpSockets.open(NetworkNamespace.ofProcess())) {
            while (!closed) {
                if (!leads) {
                    LockSupport.park(this);
                } else if (isAnySilent(peers(sockets))) {
                    probeSilentHosts(sockets);
                } else {
                    LockSupport.parkNanos(this, CHECK_INTERVAL.toNanos());
                }
            }
        } catch (IOException failure) {
            LOG.log(
                    Level.WARNING,
                    () -> "cannot watch the kernels of nodes' hosts, only heartbeats count reason=" + failure);
        }
    }

    /// Returns the other connected nodes, each with the time since the last TCP segment.
    private List<NodeConnections.Peer> peers(TcpSockets sockets) throws IOException {
        return connections.peers(sockets).stream()
                .filter(peer -> !peer.nodeId().equals(self.value()))
                .toList();
    }

    /// Returns whether any node's host has sent no TCP segment for 2.5 seconds.
    private static boolean isAnySilent(List<NodeConnections.Peer> peers) {
        return peers.stream().anyMatch(HostLiveness::isSilent);
    }

    /// Returns whether a node's host has sent no TCP segment for 2.5 seconds.
    private static boolean isSilent(NodeConnections.Peer peer) {
        return peer.sinceLastSegment().compareTo(SILENCE_LIMIT) >= 0;
    }

    /// Pings the nodes whose TCP connections have gone silent, to detect dead hosts. Reports each host's time
    /// since the last response to the listener. Repeats until all hosts respond over TCP again, or the connections
    /// are closed.
    private void probeSilentHosts(TcpSockets sockets) throws IOException {
        Map<InetAddress, Stopwatch> echoes = new HashMap<>();
        Map<Id<Node>, Duration> longest = new TreeMap<>();
        try (IcmpEcho icmp = IcmpEcho.open(NetworkNamespace.ofProcess())) {
            for (List<NodeConnections.Peer> peers = peers(sockets);
                    isAnySilent(peers) && leads && !closed;
                    peers = peers(sockets)) {
                for (NodeConnections.Peer peer : peers) {
                    if (isSilent(peer)) {
                        icmp.request(peer.address());
                    }
                }
                LockSupport.parkNanos(this, ECHO_WAIT.toNanos());
                icmp.replies().forEach(address -> echoes.put(address, Stopwatch.start()));
                Map<Id<Node>, Duration> silences = timeSinceResponse(peers, echoes);
                listener.accept(silences);
                silences.forEach((node, ago) -> longest.merge(node, ago, HostLiveness::max));
            }
        }
        listener.accept(timeSinceResponse(peers(sockets), echoes));
        longest.values().removeIf(ago -> ago.compareTo(SILENCE_LIMIT) < 0);
        longest.forEach((node, ago) ->
                LOG.log(Level.INFO, () -> "host does not respond node=%s for=%d ms".formatted(node, ago.toMillis())));
    }

    private static Duration max(Duration one, Duration other) {
        return one.compareTo(other) > 0 ? one : other;
    }

    /// Returns the time since each node's host last responded, by TCP or ICMP.
    private static Map<Id<Node>, Duration> timeSinceResponse(
            List<NodeConnections.Peer> peers, Map<InetAddress, Stopwatch> echoes) {
        Map<Id<Node>, Duration> silences = new TreeMap<>();
        for (NodeConnections.Peer peer : peers) {
            Stopwatch echo = echoes.get(peer.address());
            Duration silence = echo != null && echo.elapsed().compareTo(peer.sinceLastSegment()) < 0
                    ? echo.elapsed()
                    : peer.sinceLastSegment();
            silences.merge(new Id<>(peer.nodeId()), silence, (one, other) -> one.compareTo(other) < 0 ? one : other);
        }
        return silences;
    }

    @Override
    public void close() {
        closed = true;
        LockSupport.unpark(thread);
    }
}
