package io.panal.network.dataplane;

import io.panal.kernel.system.IcmpEcho;
import io.panal.kernel.system.LastingThreads;
import io.panal.kernel.system.NetworkNamespace;
import io.panal.kernel.system.SocketFailure;
import java.io.Closeable;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.locks.LockSupport;

/// Detects failed nodes by ICMP echo. A failed node gets no new connections after two to three seconds, even
/// before the managers detect the failure.
///
/// Each node monitors independently, because only the node's own path to a peer matters.
final class PeerMonitor implements Closeable {
    private static final System.Logger LOG = System.getLogger(PeerMonitor.class.getName());
    /// The time to wait for ping replies. After a missed reply, the next ping follows immediately.
    private static final Duration REPLY_TIMEOUT = Duration.ofMillis(300);
    /// The delay before the next ping round, after a round in which all hosts replied.
    private static final Duration ROUND_PAUSE = Duration.ofMillis(1700);
    /// The minimum duration of a ping round per host, which limits pings to a thousand per second. With many
    /// hosts, a round takes longer.
    private static final Duration TIME_PER_HOST = Duration.ofMillis(1);

    /// The network namespace from which the other nodes are pinged.
    private final NetworkNamespace host;
    /// The callback for when a node stops or resumes responding, or an IP address conflict begins or ends.
    private final Runnable onChange;
    /// Pings the other nodes in the background.
    private final Thread thread = LastingThreads.platform("peers").unstarted(this::runPingLoop);
    /// The addresses of the nodes to ping.
    private volatile Set<InetAddress> monitored = Set.of();
    /// The addresses of the nodes that have stopped replying to pings.
    private volatile Set<InetAddress> unresponsive = Set.of();
    /// Makes the ping thread exit.
    private volatile boolean closed;
    /// Counts the missed pings of each host. Confined to the monitor thread.
    private final UnresponsiveHosts missedPings = new UnresponsiveHosts();
    /// Detects by ARP whether another host uses this node's IP address.
    private final DuplicateAddressCheck duplicateAddressCheck;
    /// Creates a monitor whose thread starts once there are hosts to ping.
    ///
    /// @param onChange the callback that runs on the monitor thread when [#unresponsive] or [#problem] has changed
    PeerMonitor(NetworkNamespace host, Runnable onChange) {
        this.host = host;
        this.onChange = onChange;
        duplicateAddressCheck = new DuplicateAddressCheck(host);
    }

    /// Replaces the set of hosts to ping, and sets this node's address for duplicate address detection.
    void monitor(Set<InetAddress> hosts, InetAddress local) {
        duplicateAddressCheck.watch(local);
        monitor(hosts);
    }
    /// Replaces the set of hosts to ping, and starts the monitor thread if needed.
    void monitor(Set<InetAddress> hosts) {
        monitored = Set.copyOf(hosts);
        if (!monitored.isEmpty() && thread.getState() == Thread.State.NEW) {
            thread.start();
        }
    }
    /// Returns the monitored hosts that used to reply to pings and have stopped replying.
    Set<InetAddress> unresponsive() {
        return unresponsive;
    }

    /// Returns a message for operators if another host uses this node's IP address.
    Optional<String> problem() {
        return duplicateAddressCheck.problem();
    }

    private void runPingLoop() {
        try (IcmpEcho echoes = IcmpEcho.open(host);
                duplicateAddressCheck) {
            while (!closed) {
                Set<InetAddress> hosts = monitored;
                hosts.forEach(echoes::request);
                duplicateAddressCheck.beginRound();
                LockSupport.parkNanos(roundDuration(REPLY_TIMEOUT, hosts.size()).toNanos());
                missedPings.recordRound(hosts, echoes.replies());
                forgetHostsThatRefusePings();
                setUnresponsive(missedPings.hosts());
                if (duplicateAddressCheck.endRound()) {
                    onChange.run();
                }
                if (!missedPings.hasSuspects()) {
                    LockSupport.parkNanos(ROUND_PAUSE.toNanos());
                }
            }
        } catch (IOException failure) {
            LOG.log(
                    Level.WARNING,
                    () -> "cannot monitor other nodes; only the managers detect failures reason=" + failure);
        }
    }

    /// Clears the unresponsive state of hosts that still respond to a TCP connection attempt. Such a host has not
    /// failed, but is configured to ignore pings.
    private void forgetHostsThatRefusePings() {
        Set<InetAddress> quiet = missedPings.hosts();
        if (quiet.isEmpty()) {
            return;
        }
        Set<InetAddress> alive = ConcurrentHashMap.newKeySet();
        try (ExecutorService executor = Executors.newVirtualThreadPerTaskExecutor()) {
            for (InetAddress address : quiet) {
                executor.execute(() -> {
                    if (respondsToTcp(address)) {
                        alive.add(address);
                    }
                });
            }
        }
        alive.forEach(missedPings::forget);
    }

    /// Returns whether a host accepts or refuses a TCP connection in time; either proves that the host is alive.
    private boolean respondsToTcp(InetAddress address) {
        try (SocketChannel channel = host.enter(SocketChannel::open)) {
            channel.socket().connect(new InetSocketAddress(address, PeerProbes.PORT), (int) REPLY_TIMEOUT.toMillis());
            return true;
        } catch (ConnectException refusal) {
            return SocketFailure.of(refusal) == SocketFailure.REFUSED;
        } catch (IOException _) {
            return false;
        }
    }

    /// Returns how long to wait after pinging all hosts: `desired`, or longer if that many hosts would exceed the
    /// ping rate limit.
    private static Duration roundDuration(Duration desired, int hosts) {
        Duration needed = TIME_PER_HOST.multipliedBy(hosts);
        return needed.compareTo(desired) > 0 ? needed : desired;
    }

    /// Publishes the unresponsive hosts, and on a change logs the difference and invokes the callback.
    private void setUnresponsive(Set<InetAddress> hosts) {
        Set<InetAddress> before = unresponsive;
        if (hosts.equals(before)) {
            return;
        }
        unresponsive = Set.copyOf(hosts);
        hosts.stream()
                .filter(address -> !before.contains(address))
                .forEach(address -> LOG.log(
                        Level.WARNING,
                        () -> "node does not respond, its tasks get no new connections address="
                                + address.getHostAddress()));
        before.stream()
                .filter(address -> !hosts.contains(address))
                .forEach(address ->
                        LOG.log(Level.INFO, () -> "node responds again address=" + address.getHostAddress()));
        onChange.run();
    }

    @Override
    public void close() {
        closed = true;
        LockSupport.unpark(thread);
    }
}
