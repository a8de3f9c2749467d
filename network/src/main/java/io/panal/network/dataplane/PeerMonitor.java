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

/// Monitors the hosts of other nodes by ICMP echo. A host that fails gets no new connections after two to three
/// seconds, even if the managers do not know yet.
///
/// Each node monitors for itself, because only its own connection to a host matters.
final class PeerMonitor implements Closeable {
    private static final System.Logger LOG = System.getLogger(PeerMonitor.class.getName());
    /// The time for replies. A host that has not replied gets the next request at once.
    private static final Duration REPLY_TIMEOUT = Duration.ofMillis(300);
    /// Between a round with all replies and the next one.
    private static final Duration ROUND_PAUSE = Duration.ofMillis(1700);
    /// Limits requests to a thousand per second; with many hosts a round takes longer.
    private static final Duration TIME_PER_HOST = Duration.ofMillis(1);

    private final NetworkNamespace host;
    private final Runnable onChange;
    private final Thread thread = LastingThreads.platform("peers").unstarted(this::runPingLoop);
    private volatile Set<InetAddress> monitored = Set.of();
    private volatile Set<InetAddress> unresponsive = Set.of();
    private volatile boolean closed;
    /// Used only by the thread.
    private final UnresponsiveHosts missedPings = new UnresponsiveHosts();
    private final DuplicateAddressCheck duplicateAddressCheck;
    /// @param onChange called on the monitor's thread when [#unresponsive] or [#problem] has changed
    PeerMonitor(NetworkNamespace host, Runnable onChange) {
        this.host = host;
        this.onChange = onChange;
        duplicateAddressCheck = new DuplicateAddressCheck(host);
    }

    /// Sets the hosts to monitor, and this node's own address.
    void monitor(Set<InetAddress> hosts, InetAddress local) {
        duplicateAddressCheck.watch(local);
        monitor(hosts);
    }
    /// Sets the hosts to monitor.
    void monitor(Set<InetAddress> hosts) {
        monitored = Set.copyOf(hosts);
        if (!monitored.isEmpty() && thread.getState() == Thread.State.NEW) {
            thread.start();
        }
    }
    /// The monitored hosts that replied before and have stopped replying.
    Set<InetAddress> unresponsive() {
        return unresponsive;
    }

    /// Describes a problem with this node's own address for operators.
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

    /// A host may have been configured to ignore pings. If it still answers a TCP connection, it has not
    /// failed.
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

    private static Duration roundDuration(Duration desired, int hosts) {
        Duration needed = TIME_PER_HOST.multipliedBy(hosts);
        return needed.compareTo(desired) > 0 ? needed : desired;
    }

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
                .forEach(address -> LOG.log(Level.INFO, () -> "node responds again address=" + address.getHostAddress()));
        onChange.run();
    }

    @Override
    public void close() {
        closed = true;
        LockSupport.unpark(thread);
    }
}
