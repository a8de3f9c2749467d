package io.panal.proxy.keepalived;

import static java.lang.System.Logger.Level.WARNING;

import io.panal.core.agent.AddressOrder;
import io.panal.core.agent.Downward.Surroundings;
import io.panal.core.model.AddressReport;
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

/// This node's part in the swarm's moving addresses. Safe for concurrent use.
public final class MovingAddresses implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(MovingAddresses.class.getName());
    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

    /// Without an address, only the host's interfaces are watched.
    private static final Duration IDLE_INTERVAL = Duration.ofSeconds(3);

    private static final Duration CLEAR_TIMEOUT = Duration.ofSeconds(8);

    private final Path directory;
    private final Map<String, Keepalived> running = new ConcurrentSkipListMap<>();
    private final Semaphore wakeUps = new Semaphore(0);
    private final Thread thread = LastingThreads.platform("addresses").unstarted(this::run);

    /// Empty until a leader has spoken to this daemon.
    private volatile Optional<Orders> orders = Optional.empty();

    private volatile boolean isHostStopping;
    private volatile AddressReport report;
    private volatile BooleanSupplier hasLeader = () -> false;
    private volatile Supplier<Surroundings> surroundings = () -> Surroundings.NONE;
    private volatile Runnable reportListener = () -> {};

    /// What the last report was made from; only for the thread.
    private List<Routes.LinkAddress> lastHostAddresses = List.of();

    private record Orders(List<AddressOrder> addresses, boolean hasRoutes) {}

    /// Goes on with what an earlier daemon has left.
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
        // A greeting without interfaces would end this node's candidacy.
        try (Netlink route = Netlink.routeHere()) {
            report = new AddressReport(listInterfaceAddresses(route), List.of());
        }
    }

    /// @param reportChanged called when [#report] has changed
    public void start(BooleanSupplier leaderContact, Supplier<Surroundings> currentSurroundings, Runnable reportChanged) {
        surroundings = currentSurroundings;
        hasLeader = leaderContact;
        reportListener = reportChanged;
        thread.start();
    }

    /// Does not wait. Call it only when the kernel and the proxy match the same orders.
    public void submitOrders(List<AddressOrder> addresses, boolean hasRoutes) {
        var next = Optional.of(new Orders(addresses, hasRoutes));
        if (!next.equals(orders)) {
            orders = next;
            wakeUps.release();
        }
    }

    /// Gives all addresses up, and waits for that.
    public void clear() throws InterruptedException {
        submitOrders(List.of(), false);
        for (Deadline end = Deadline.after(CLEAR_TIMEOUT); !running.isEmpty() && !end.isOver(); ) {
            Thread.sleep(20);
        }
    }

    /// As [#clear], and later orders do not count.
    public void clearForShutdown() throws InterruptedException {
        isHostStopping = true;
        clear();
    }

    public AddressReport report() {
        return report;
    }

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

    private void applyOrders() throws IOException {
        Optional<Orders> currentOrders = orders;
        if (currentOrders.isEmpty()) {
            return;
        }
        List<AddressOrder> desired = isHostStopping ? List.of() : currentOrders.get().addresses();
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
            var initialState = new KeepalivedFiles.StoredOrder(KeepalivedFiles.readBootIdentity(), order, List.of(), false);
            running.computeIfAbsent(
                            order.address(),
                            name -> new Keepalived(new KeepalivedFiles(directory.resolve(name)), initialState))
                    .updateOrder(order, currentOrders.get().hasRoutes());
        }
    }

    private void reconcileAndReport(Netlink route) throws IOException, InterruptedException {
        List<Routes.LinkAddress> present = Routes.addresses(route).stream()
                .filter(held -> !held.address().isLinkLocalAddress())
                .toList();
        List<AddressReport.State> states = new ArrayList<>();
        for (Keepalived keepalived : running.values()) {
            states.add(keepalived.reconcile(
                    present,
                    hasLeader.getAsBoolean(),
                    surroundings.get().peers().stream()
                            .map(Surroundings.Peer::address)
                            .toList()));
        }
        var next = new AddressReport(present.equals(lastHostAddresses) ? report.interfaces() : listInterfaceAddresses(route), states);
        lastHostAddresses = present;
        if (!next.equals(report)) {
            report = next;
            reportListener.run();
        }
    }

    /// The oldest of each family first, so that a temporary address does not become the source of VRRP. The kernel
    /// lists those of IPv6 the other way round.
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

    /// keepalived goes on.
    @Override
    public void close() {
        thread.interrupt();
    }
}
