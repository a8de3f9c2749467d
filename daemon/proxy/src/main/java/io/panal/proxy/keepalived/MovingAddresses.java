package io.panal.proxy.keepalived;

import static java.lang.System.Logger.Level.WARNING;

import io.panal.api.model.AddressReport;
import io.panal.core.agent.AddressOrder;
import io.panal.core.agent.Downward.Surroundings;
import io.panal.kernel.netlink.Netlink;
import io.panal.kernel.netlink.Routes;
import io.panal.kernel.system.FileTrees;
import io.panal.kernel.system.Interrupts;
import io.panal.kernel.system.LastingThreads;
import io.panal.kernel.time.Deadline;
import io.panal.network.dataplane.HostAddresses;
import io.panal.network.plan.Cidr;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// Runs a keepalived for each moving address that this node may hold, and reports the state of
/// these addresses and of the host's interfaces. Thread-safe.
public final class MovingAddresses implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(MovingAddresses.class.getName());
    /// The time between two checks of the running keepalived processes.
    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

    /// The poll interval while this node runs no keepalived, and only the host's interfaces are watched.
    private static final Duration IDLE_INTERVAL = Duration.ofSeconds(3);

    /// The longest wait for all keepalived processes to release the moving addresses and stop.
    private static final Duration CLEAR_TIMEOUT = Duration.ofSeconds(8);

    /// Holds a subdirectory with keepalived's files for each moving address.
    private final Path directory;
    /// The keepalived controllers, by moving address.
    private final Map<String, Keepalived> running = new ConcurrentSkipListMap<>();
    /// Wakes the background thread when the desired addresses change.
    private final Semaphore wakeUps = new Semaphore(0);
    /// The background thread that starts, stops and polls the keepalived processes.
    private final Thread thread = LastingThreads.platform("addresses").unstarted(this::run);

    /// The moving addresses that the leader last assigned to this node; empty until this daemon has received an
    /// assignment.
    private volatile Optional<Orders> orders = Optional.empty();

    /// Records whether the host is shutting down, and must therefore hold no moving address.
    private volatile boolean isHostStopping;
    /// The latest status for the leader: the host's interfaces, and the state of each moving address.
    private volatile AddressReport report;
    /// Returns whether this node is in contact with the swarm's leader. While in contact, a node that holds a
    /// moving address gets a higher VRRP priority.
    private volatile BooleanSupplier hasLeader = () -> false;
    /// Supplies the neighbouring nodes, which are pinged to detect a partition.
    private volatile Supplier<Surroundings> surroundings = () -> Surroundings.NONE;
    /// Runs when the status of the host's interfaces or moving addresses has changed.
    private volatile Runnable reportListener = () -> {};

    /// The host's IP addresses from which the last report was built. Only the background thread uses this field.
    private List<Routes.LinkAddress> lastHostAddresses = List.of();

    /// The moving addresses for which this node should run keepalived.
    ///
    /// @param hasRoutes whether the swarm has routes, which this node's proxy must serve
    private record Orders(List<AddressOrder> addresses, boolean hasRoutes) {}

    /// Adopts the keepalived processes that a previous daemon has left, and deletes the files from earlier boots.
    ///
    /// @param execRoot the daemon's exec-root
    public MovingAddresses(Path execRoot) throws IOException {
        directory = execRoot.resolve("addresses").toAbsolutePath();
        try (Stream<Path> directories = Files.isDirectory(directory) ? Files.list(directory) : Stream.empty()) {
            for (KeepalivedFiles files : directories.map(KeepalivedFiles::new).toList()) {
                Optional<KeepalivedFiles.StoredOrder> stored = files.load();
                if (stored.isPresent()) {
                    running.put(stored.get().order().address(), new Keepalived(files, stored.get()));
                } else {
                    FileTrees.delete(files.directory());
                }
            }
        }
        // If the session's first report listed no interfaces, the leader would drop this node as a candidate.
        try (Netlink route = Netlink.routeHere()) {
            report = new AddressReport(listInterfaceAddresses(route), List.of());
        }
    }

    /// Starts the background thread that configures this node's moving addresses and polls keepalived.
    ///
    /// @param leaderContact whether this node currently has a leader
    /// @param currentSurroundings the source of the neighbouring nodes, which are pinged to detect a partition
    /// @param reportChanged the callback to run when [#report] has changed
    public void start(
            BooleanSupplier leaderContact, Supplier<Surroundings> currentSurroundings, Runnable reportChanged) {
        surroundings = currentSurroundings;
        hasLeader = leaderContact;
        reportListener = reportChanged;
        thread.start();
    }

    /// Sets the moving addresses that this node may hold, without blocking. Call this method only after the
    /// kernel's network state and the proxy match the same desired state.
    public void submitOrders(List<AddressOrder> addresses, boolean hasRoutes) {
        var next = Optional.of(new Orders(addresses, hasRoutes));
        if (!next.equals(orders)) {
            orders = next;
            wakeUps.release();
        }
    }

    /// Releases all moving addresses, and waits up to 8 s until keepalived has stopped.
    public void clear() throws InterruptedException {
        submitOrders(List.of(), false);
        for (Deadline end = Deadline.after(CLEAR_TIMEOUT); !running.isEmpty() && !end.isOver(); ) {
            Thread.sleep(20);
        }
    }

    /// Releases all moving addresses as [#clear] does, and ignores later assignments from the leader, because the
    /// host is shutting down.
    public void clearForShutdown() throws InterruptedException {
        isHostStopping = true;
        clear();
    }

    /// Returns the latest report for the leader: this host's interface addresses, and the state of each moving
    /// address.
    public AddressReport report() {
        return report;
    }

    /// Reconciles the keepalived processes and updates the status report in a loop, until the thread is
    /// interrupted.
    private void run() {
        try {
            while (true) {
                wakeUps.drainPermits();
                try (Netlink route = Netlink.routeHere()) {
                    applyOrders();
                    reconcileAndReport(route);
                } catch (IOException failed) {
                    LOG.log(WARNING, () -> "could not look after the moving addresses reason=" + failed.getMessage());
                }
                boolean _ = wakeUps.tryAcquire(
                        (running.isEmpty() ? IDLE_INTERVAL : POLL_INTERVAL).toMillis(), TimeUnit.MILLISECONDS);
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /// Creates, updates and removes [Keepalived] instances to match the moving addresses that the leader has
    /// assigned.
    private void applyOrders() throws IOException {
        Optional<Orders> currentOrders = orders;
        if (currentOrders.isEmpty()) {
            return;
        }
        List<AddressOrder> desired =
                isHostStopping ? List.of() : currentOrders.get().addresses();
        try (var scope = Executors.newVirtualThreadPerTaskExecutor()) {
            for (var entry : running.entrySet()) {
                if (desired.stream().noneMatch(entry.getValue()::canReloadTo)) {
                    scope.execute(() -> {
                        Interrupts.runOrReturn(entry.getValue()::remove);
                        running.remove(entry.getKey());
                    });
                }
            }
        }
        for (AddressOrder order : desired) {
            var initialState =
                    new KeepalivedFiles.StoredOrder(KeepalivedFiles.readBootIdentity(), order, List.of(), false);
            running.computeIfAbsent(
                            order.address(),
                            name -> new Keepalived(new KeepalivedFiles(directory.resolve(name)), initialState))
                    .updateOrder(order, currentOrders.get().hasRoutes());
        }
    }

    /// Reconciles the keepalived process of each moving address. Publishes a new status report if these addresses
    /// or the host's interfaces have changed.
    private void reconcileAndReport(Netlink route) throws IOException, InterruptedException {
        List<Routes.LinkAddress> present = Routes.addresses(route).stream()
                .filter(held -> !held.address().isLinkLocalAddress())
                .toList();
        List<AddressReport.State> states = new ArrayList<>();
        for (Keepalived keepalived : running.values()) {
            states.add(keepalived.reconcile(present, hasLeader.getAsBoolean(), surroundings.get()));
        }
        var next = new AddressReport(
                present.equals(lastHostAddresses) ? report.interfaces() : listInterfaceAddresses(route), states);
        lastHostAddresses = present;
        if (!next.equals(report)) {
            report = next;
            reportListener.run();
        }
    }

    /// Returns this host's external addresses in CIDR notation, IPv4 before IPv6.
    ///
    /// In each family the oldest address comes first, so that a temporary address does not become the VRRP source.
    /// The kernel lists IPv6 addresses newest first.
    private static List<String> listInterfaceAddresses(Netlink route) throws IOException {
        List<Cidr> all = HostAddresses.externalAddresses(route).stream()
                .filter(held -> !held.address().isLoopbackAddress())
                .map(held -> new Cidr(held.address(), held.prefix()))
                .toList();
        return Stream.concat(
                        all.stream().filter(cidr -> !cidr.isIpv6()),
                        all.reversed().stream().filter(Cidr::isIpv6))
                .map(Cidr::toString)
                .toList();
    }

    /// Stops the background thread. The keepalived processes keep running.
    @Override
    public void close() {
        thread.interrupt();
    }
}
