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

/// Terminates connections to endpoints that no longer exist, so that clients do not hang. Also deletes conntrack
/// entries that predate the target service.
///
/// An endpoint that merely stops receiving new connections keeps the established connections. Each cleanup makes
/// the kernel scan the conntrack entries of all namespaces, so a background thread handles pending cleanups in
/// batches.
final class StaleConnectionCleaner {
    private static final System.Logger LOG = System.getLogger(StaleConnectionCleaner.class.getName());
    /// The number of TCP probes sent to each remote client of a removed endpoint, because a probe may be lost.
    private static final int PROBE_ATTEMPTS = 3;
    /// The pause between the TCP segments that make remote clients notice a dead connection.
    private static final Duration PROBE_INTERVAL = Duration.ofSeconds(1);

    /// Guards the pending cleanup requests and the worker thread's state.
    private final ReentrantLock lock = new ReentrantLock();
    /// Matches the IP addresses of removed tasks whose connections must still be ended, by conntrack table.
    private final Map<ConntrackTable, Predicate<InetAddress>> pendingDeadAddresses = new HashMap<>();
    /// The pending requests of [#deleteMisdirected]: the entries to delete from each conntrack table.
    private final Map<ConntrackTable, Predicate<Conntrack.Connection>> pendingMisdirected = new HashMap<>();
    /// Records that the warning about a kernel that cannot abort sockets has been logged.
    private final AtomicBoolean cannotAbort = new AtomicBoolean();
    /// Indicates that a background thread is already processing the cleanup requests.
    private boolean isWorkerRunning;

    /// A handle for the conntrack table of a network namespace.
    ///
    /// @param netfilter a netfilter socket in the namespace
    /// @param isHost whether this is the host's namespace, through which clients on other machines connect
    record ConntrackTable(Netlink netfilter, NetworkNamespace namespace, boolean isHost) {}

    /// Asynchronously terminates, in each conntrack table, the connections whose server address matches the
    /// predicate.
    void endConnections(Map<ConntrackTable, Predicate<InetAddress>> addresses) {
        enqueue(() -> addresses.forEach((table, which) -> pendingDeadAddresses.merge(table, which, Predicate::or)));
    }

    /// Asynchronously deletes conntrack entries that lead to no task.
    ///
    /// The kernel selects a task only for a connection's first packet. A flow that began before the service
    /// existed would otherwise never reach the service, and each packet would keep the stale entry alive.
    void deleteMisdirected(Map<ConntrackTable, Predicate<Conntrack.Connection>> connections) {
        enqueue(() -> connections.forEach((table, which) -> pendingMisdirected.merge(table, which, Predicate::or)));
    }

    /// Queues a cleanup of stale connections, and starts the background thread if needed.
    ///
    /// @param addition the action that adds the cleanup request; runs under the lock
    private void enqueue(Runnable addition) {
        try (var _ = HeldLock.lock(lock)) {
            addition.run();
            if (!isWorkerRunning && !(pendingDeadAddresses.isEmpty() && pendingMisdirected.isEmpty())) {
                isWorkerRunning = true;
                Thread.ofVirtual().name("dead-endpoints").start(this::processPendingRequests);
            }
        }
    }

    /// Ends dead connections and deletes stale conntrack entries, until no request is left.
    private void processPendingRequests() {
        for (CleanupBatch next = takePending(); !next.isEmpty(); next = takePending()) {
            next.dead()
                    .forEach((table, addresses) -> runLoggingFailures(
                            () -> endConnections(table, Conntrack.listByServer(table.netfilter(), addresses))));
            next.misdirected()
                    .forEach((table, which) -> runLoggingFailures(
                            () -> Conntrack.delete(table.netfilter(), Conntrack.list(table.netfilter(), which))));
        }
    }

    /// A batch of requests to delete stale conntrack entries, which the worker thread processes together.
    ///
    /// @param dead the addresses of removed endpoints, by conntrack table
    /// @param misdirected the entries that lead to no task, by conntrack table
    private record CleanupBatch(
            Map<ConntrackTable, Predicate<InetAddress>> dead,
            Map<ConntrackTable, Predicate<Conntrack.Connection>> misdirected) {
        boolean isEmpty() {
            return dead.isEmpty() && misdirected.isEmpty();
        }
    }

    /// A cleanup of a single conntrack table, whose failure must not stop the worker thread.
    @FunctionalInterface
    private interface CleanupStep {
        /// Removes the stale connections from the conntrack table.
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

    /// Terminates connections by aborting local client sockets and deleting the conntrack entries.
    ///
    /// A client on another machine receives a TCP probe. With the conntrack entry deleted, the client's reply
    /// counts as a new connection, and is rejected with a reset.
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

    /// Aborts the client socket of a connection. Returns false if the socket is not local, or the kernel cannot
    /// abort sockets.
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

    /// Keeps remote clients from hanging on connections to tasks that have ended. Sends each client TCP probes,
    /// and the client's reply makes the kernel reset the connection.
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

    /// Takes all queued connection cleanups for the background thread. If the queue is empty, marks that thread as
    /// stopped.
    private CleanupBatch takePending() {
        try (var _ = HeldLock.lock(lock)) {
            CleanupBatch taken =
                    new CleanupBatch(new HashMap<>(pendingDeadAddresses), new HashMap<>(pendingMisdirected));
            pendingDeadAddresses.clear();
            pendingMisdirected.clear();
            isWorkerRunning = !taken.isEmpty();
            return taken;
        }
    }
}
