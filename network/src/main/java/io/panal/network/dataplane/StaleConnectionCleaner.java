package io.panal.network.dataplane;

import io.panal.kernel.netfilter.Conntrack;
import io.panal.kernel.netlink.Netlink;
import io.panal.kernel.netlink.TcpSockets;
import io.panal.kernel.system.HeldLock;
import io.panal.kernel.system.KernelException;
import io.panal.kernel.system.NetworkNamespace;
import io.panal.kernel.system.TcpProbes;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;

/// Ends connections to endpoints that no longer exist, so that clients do not wait for them. It also deletes
/// conntrack entries that are older than the service they should lead to.
///
/// An endpoint that only stops getting new connections keeps its old ones. The kernel searches the table of all
/// namespaces for each request, so a separate thread handles all pending requests together.
final class StaleConnectionCleaner {
    private static final System.Logger LOG = System.getLogger(StaleConnectionCleaner.class.getName());
    /// The probes may be lost, so each is repeated.
    private static final int PROBE_ATTEMPTS = 3;
    private static final Duration PROBE_INTERVAL = Duration.ofSeconds(1);

    private final ReentrantLock lock = new ReentrantLock();
    private final Map<ConntrackTable, Predicate<InetAddress>> pendingDeadAddresses = new HashMap<>();
    private final Map<ConntrackTable, Predicate<Conntrack.Connection>> pendingMisdirected = new HashMap<>();
    private final AtomicBoolean cannotAbort = new AtomicBoolean();
    private boolean isWorkerRunning;

    /// The conntrack entries of a namespace.
    ///
    /// @param netfilter a socket for them
    /// @param isHost whether it is the host's, through which clients on other machines connect
    record ConntrackTable(Netlink netfilter, NetworkNamespace namespace, boolean isHost) {}

    /// Ends the connections to some addresses, on another thread.
    void endConnections(Map<ConntrackTable, Predicate<InetAddress>> addresses) {
        enqueue(() -> addresses.forEach((table, which) -> pendingDeadAddresses.merge(table, which, Predicate::or)));
    }

    /// Deletes conntrack entries that lead to no task, on another thread. The kernel chooses a task
    /// only for a connection's first packet. Without this, packets that began before the service existed
    /// would never reach it, and each of them would keep the entry alive.
    void deleteMisdirected(Map<ConntrackTable, Predicate<Conntrack.Connection>> connections) {
        enqueue(() -> connections.forEach((table, which) -> pendingMisdirected.merge(table, which, Predicate::or)));
    }

    private void enqueue(Runnable addition) {
        try (var _ = HeldLock.lock(lock)) {
            addition.run();
            if (!isWorkerRunning && !(pendingDeadAddresses.isEmpty() && pendingMisdirected.isEmpty())) {
                isWorkerRunning = true;
                Thread.ofVirtual().name("dead-endpoints").start(this::processPendingRequests);
            }
        }
    }

    private void processPendingRequests() {
        for (CleanupBatch next = takePending(); !next.isEmpty(); next = takePending()) {
            next.dead()
                    .forEach((table, addresses) ->
                            runLoggingFailures(() -> endConnections(table, Conntrack.listByServer(table.netfilter(), addresses))));
            next.misdirected()
                    .forEach((table, which) -> runLoggingFailures(
                            () -> Conntrack.delete(table.netfilter(), Conntrack.list(table.netfilter(), which))));
        }
    }

    /// Requests that are handled together.
    private record CleanupBatch(
            Map<ConntrackTable, Predicate<InetAddress>> dead,
            Map<ConntrackTable, Predicate<Conntrack.Connection>> misdirected) {
        boolean isEmpty() {
            return dead.isEmpty() && misdirected.isEmpty();
        }
    }

    @FunctionalInterface
    private interface CleanupStep {
        void run() throws IOException;
    }

    private static void runLoggingFailures(CleanupStep step) {
        try {
            step.run();
        } catch (IOException gone) {
            // The namespace's task has ended meanwhile.
            LOG.log(Level.DEBUG, () -> "could not end connections reason=" + gone);
        } catch (RuntimeException unexpected) {
            // Later requests must still be handled.
            LOG.log(Level.WARNING, "could not end connections", unexpected);
        }
    }

    /// Aborts the sockets of clients in the table's namespace. Clients on other machines get a probe; as the
    /// conntrack entry is deleted, their answer counts as a new connection, and is rejected with a reset.
    private void endConnections(ConntrackTable table, List<Conntrack.Connection> connections) throws IOException {
        if (connections.isEmpty()) {
            return;
        }
        List<Conntrack.Connection> remote = new ArrayList<>();
        try (TcpSockets sockets = TcpSockets.open(table.namespace())) {
            for (Conntrack.Connection connection : connections) {
                if (connection.isOpen() && !abort(sockets, connection)) {
                    remote.add(connection);
                }
            }
        }
        Conntrack.delete(table.netfilter(), connections);
        if (table.isHost() && !remote.isEmpty()) {
            Thread.ofVirtual().name("probes").start(() -> probeRemoteClients(table.namespace(), remote));
        }
    }

    private boolean abort(TcpSockets sockets, Conntrack.Connection connection) throws IOException {
        try {
            return sockets.abort(connection.client(), connection.destination());
        } catch (KernelException refused) {
            if (refused.error() != KernelException.EOPNOTSUPP) {
                throw refused;
            }
            if (!cannotAbort.getAndSet(true)) {
                LOG.log(
                        Level.WARNING,
                        "this kernel cannot abort sockets (CONFIG_INET_DIAG_DESTROY): programs on this node that only"
                                + " read from a task do not notice its end");
            }
            return false;
        }
    }

    private static void probeRemoteClients(NetworkNamespace host, List<Conntrack.Connection> connections) {
        try (TcpProbes probes = TcpProbes.open(host)) {
            for (int round = 0; round < PROBE_ATTEMPTS; round++) {
                connections.forEach(connection -> probes.send(connection.destination(), connection.client()));
                LockSupport.parkNanos(PROBE_INTERVAL.toNanos());
            }
        } catch (IOException refused) {
            LOG.log(
                    Level.WARNING,
                    () -> "could not probe clients of ended tasks; those that only read may wait reason=" + refused);
        }
    }

    /// Takes all pending requests; the thread ends if there are none.
    private CleanupBatch takePending() {
        try (var _ = HeldLock.lock(lock)) {
            CleanupBatch taken = new CleanupBatch(new HashMap<>(pendingDeadAddresses), new HashMap<>(pendingMisdirected));
            pendingDeadAddresses.clear();
            pendingMisdirected.clear();
            isWorkerRunning = !taken.isEmpty();
            return taken;
        }
    }
}
