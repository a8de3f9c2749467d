package io.panal.proxy.haproxy;

import static java.lang.System.Logger.Level.WARNING;

import io.panal.core.agent.AddressOrder;
import io.panal.core.agent.Downward.Surroundings;
import io.panal.core.agent.NetworkOrders;
import io.panal.core.member.NodeFacts.Session;
import io.panal.core.model.Id;
import io.panal.core.model.Service;
import io.panal.kernel.system.LastingThreads;
import io.panal.kernel.time.Deadline;
import io.panal.network.dataplane.Dataplane;
import io.panal.network.dataplane.NodeListeners;
import io.panal.proxy.keepalived.MovingAddresses;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;

/// This node's proxy for routes. It follows the orders, and starts HAProxy again if it ends. Safe for concurrent use.
///
/// On a node that has never had a route HAProxy has no thread, and no files.
public final class HttpsProxy implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(HttpsProxy.class.getName());
    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);
    private static final Duration DRAIN_POLL_INTERVAL = Duration.ofMillis(25);
    private static final Duration RETRY_DELAY = Duration.ofSeconds(2);

    /// How long a task may finish its requests before it gets its stop signal. The leader waits 15 s for a node.
    private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(10);

    private final HaproxyFiles files;
    private final AccessLog log;
    private final NodeListeners listeners;
    private final TaskPortChecker ports;
    private final Supplier<Set<InetAddress>> unresponsiveHosts;
    private final RequestCounter counter;
    private final MovingAddresses addresses;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();
    private Optional<Order> pending = Optional.empty();
    private Optional<Thread> thread = Optional.empty();
    private boolean isClosed;
    private volatile String problem = "";
    private volatile boolean isUnresponsive;
    private volatile NetworkOrders latestOrders = NetworkOrders.NONE;
    private volatile HaproxyLayout applied = HaproxyLayout.NONE;
    private volatile Supplier<Session> session = () -> Session.SEEKING;
    private volatile Supplier<Surroundings> surroundings = () -> Surroundings.NONE;

    private record Order(Sites sites, List<AddressOrder> addresses, Runnable done) {}

    /// An order that is applied, and whose former servers may still be answering.
    private record Drain(Set<HaproxyLayout.Server> servers, Deadline end, Runnable done) {}

    /// Goes on with the HAProxy that an earlier daemon has left.
    ///
    /// @param execRoot the daemon's exec-root
    /// @param dataRoot its data root, for the access log
    public HttpsProxy(Path execRoot, Path dataRoot, Dataplane dataplane) throws IOException {
        this.addresses = new MovingAddresses(execRoot);
        this.files = new HaproxyFiles(execRoot.resolve("https").toAbsolutePath());
        this.log = new AccessLog(dataRoot.resolve("https").resolve("access.log").toAbsolutePath());
        this.listeners = dataplane.listeners();
        this.ports = new TaskPortChecker(dataplane);
        this.unresponsiveHosts = dataplane::unresponsiveHosts;
        this.counter = new RequestCounter(files);
        if (Files.exists(files.directory())) {
            thread = Optional.of(start());
        }
    }

    private Thread start() {
        return LastingThreads.platform("https-proxy").start(this::run);
    }

    /// Does not wait. If several orders arrive while another is being applied, only the last is.
    ///
    /// @param done called when the tasks that these orders, or later ones, take out have finished their requests;
    ///     also if HAProxy cannot run, because it sends no requests then
    public void submitOrders(NetworkOrders orders, Runnable done) {
        Sites sites = Sites.of(orders);
        latestOrders = orders;
        lock.lock();
        try {
            if (thread.isEmpty() && sites.routes().isEmpty()) {
                addresses.submitOrders(orders.addresses(), false);
                done.run();
            } else if (!isClosed) {
                pending = Optional.of(new Order(sites, orders.addresses(), done));
                thread = thread.or(() -> Optional.of(start()));
                changed.signal();
            }
        } finally {
            lock.unlock();
        }
    }

    /// Lets the readiness probe follow this node's contact with the swarm. The suppliers must not block.
    public void watchSwarmContact(Supplier<Session> leaderSession, Supplier<Surroundings> currentSurroundings) {
        surroundings = currentSurroundings;
        session = leaderSession;
    }

    /// Ends HAProxy, because this node has left its swarm. Waits for that.
    public void clear() throws InterruptedIOException {
        var done = new CountDownLatch(1);
        try {
            addresses.clear();
            submitOrders(NetworkOrders.NONE, done::countDown);
            boolean _ = done.await(2 * DRAIN_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while HAProxy stopped");
        }
    }

    /// Why this node does not serve all routes, for an operator; empty if it does.
    public Optional<String> problem() {
        String busy = "HAProxy is too busy to respond to the daemon: `panal route logs` shows its clients";
        return Optional.of(problem)
                .filter(text -> !text.isEmpty())
                .or(() -> isUnresponsive ? Optional.of(busy) : Optional.empty());
    }

    /// By the name of a route, a sentence about a ready task of this node that does not listen on the route's port.
    public Map<String, String> closedPorts() {
        return ports.findClosedRoutePorts(latestOrders);
    }

    /// The services with a ready task on this node that listens on none of its published ports.
    public List<io.panal.core.model.Condition> closedPublishedPorts() {
        return ports.findClosedPublishedPorts(latestOrders);
    }

    /// Whether requests wait for a task of a service, because its last one is being replaced.
    public boolean isHoldingRequests(Id<Service> service, int port) {
        String target = Sites.target(service, port);
        return applied.awaitedTargets(Instant.now()).stream().anyMatch(List.of(target, target + Sites.TLS_SUFFIX)::contains);
    }

    /// They get each order after the proxy, so that a node takes no address before it can serve there.
    public MovingAddresses addresses() {
        return addresses;
    }

    public RequestCounter counter() {
        return counter;
    }

    /// The last lines of the access log, oldest first.
    public List<String> tailAccessLog(int count) throws IOException {
        return log.tail(count);
    }

    private Optional<Order> pollOrder(Duration timeout) throws InterruptedException {
        lock.lockInterruptibly();
        try {
            long left = timeout.toNanos();
            while (pending.isEmpty() && left > 0) {
                left = changed.awaitNanos(left);
            }
            Optional<Order> taken = pending;
            pending = Optional.empty();
            return taken;
        } finally {
            lock.unlock();
        }
    }

    private void run() {
        var loop = new ReconcileLoop();
        counter.traffic().seekToEnd(log.file());
        try {
            loop.run();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } finally {
            loop.haproxy.detach();
        }
    }

    private final class ReconcileLoop {
        private final Haproxy haproxy = new Haproxy(files, log, HaproxyProgram.OF_HOST, counter);
        private final IsolationMonitor contact = new IsolationMonitor(files);
        private final Deque<Drain> drains = new ArrayDeque<>();
        private Optional<Sites> desired = Optional.empty();
        private Set<InetAddress> avoidedHosts = Set.of();
        private Optional<Deadline> retry = Optional.empty();
        private Deadline nextMaintenance = Deadline.after(RETRY_DELAY);
        private boolean isFirewallOpen;

        void run() throws InterruptedException {
            while (true) {
                updateFirewall();
                Optional<Order> order = pollOrder(drains.isEmpty() ? POLL_INTERVAL : DRAIN_POLL_INTERVAL);
                boolean isNew = order.isPresent() && !order.map(Order::sites).equals(desired);
                // The leader may have died with the host, so its orders come seconds later.
                Set<InetAddress> currentlyUnresponsive = unresponsiveHosts.get();
                isNew |= !currentlyUnresponsive.equals(avoidedHosts);
                avoidedHosts = currentlyUnresponsive;
                desired = order.map(Order::sites).or(() -> desired);
                order.ifPresent(_ -> counter.traffic().updateRoutes(Sites.proxiedServices(latestOrders)));
                boolean isDue = retry.map(Deadline::isOver).orElseGet(() -> isNeeded() && !haproxy.isRunning());
                Set<HaproxyLayout.Server> removedServers = isNew || isDue ? reconcile() : Set.of();
                order.ifPresent(current -> addresses.submitOrders(current.addresses(), isNeeded()));
                order.ifPresent(current ->
                        drains.add(new Drain(new HashSet<>(removedServers), Deadline.after(DRAIN_TIMEOUT), current.done())));
                completeDrains();
                runMaintenanceIfDue();
                isUnresponsive = isFirewallOpen && haproxy.isUnresponsive();
            }
        }

        private boolean isNeeded() {
            return desired.filter(sites -> sites.routes().isEmpty()).isEmpty();
        }

        private Set<HaproxyLayout.Server> reconcile() throws InterruptedException {
            Set<HaproxyLayout.Server> gone = Set.of();
            try {
                if (desired.isPresent()) {
                    gone = haproxy.reconcile(desired.get().withoutTasksOn(avoidedHosts, latestOrders));
                } else {
                    haproxy.restartWithLastLayout();
                }
                applied = haproxy.layout();
                // Without orders and without a known layout, nothing can start.
                retry = isNeeded() && !haproxy.isRunning()
                        ? Optional.of(Deadline.after(RETRY_DELAY))
                        : Optional.empty();
                setProblem(
                        haproxy.hostsWithRejectedCertificates().isEmpty()
                                ? ""
                                : "HAProxy cannot load the certificate of %s: the daemon's log says why"
                                        .formatted(String.join(", ", haproxy.hostsWithRejectedCertificates())));
            } catch (IOException | IllegalArgumentException failed) {
                retry = Optional.of(Deadline.after(RETRY_DELAY));
                setProblem("this node does not serve its routes: " + failed.getMessage());
            }
            return gone;
        }

        private void setProblem(String next) {
            if (!next.isEmpty() && !next.equals(problem)) {
                LOG.log(WARNING, next);
            }
            problem = next;
        }

        private void updateFirewall() {
            // Another program's ports must not be opened for it.
            boolean isServing = isNeeded() && haproxy.isRunning();
            if (isServing != isFirewallOpen) {
                isFirewallOpen = isServing;
                listeners.setPort(NodeListeners.Purpose.HTTP, isServing ? Optional.of(80) : Optional.empty());
                listeners.setPort(NodeListeners.Purpose.HTTPS, isServing ? Optional.of(443) : Optional.empty());
            }
        }

        private void completeDrains() {
            while (!drains.isEmpty()) {
                Drain first = drains.getFirst();
                first.servers().removeIf(server -> first.end().isOver() || !haproxy.isBusy(server));
                if (!first.servers().isEmpty()) {
                    return;
                }
                drains.removeFirst().done().run();
            }
        }

        private void runMaintenanceIfDue() {
            if (isFirewallOpen && nextMaintenance.isOver()) {
                nextMaintenance = Deadline.after(RETRY_DELAY);
                try {
                    haproxy.runMaintenance();
                    counter.traffic().read(log.file());
                    if (log.rotate()) {
                        counter.traffic().seekToEnd(log.file());
                    }
                    // Without a layout, HAProxy may have the configuration of another release.
                    if (!haproxy.layout().equals(HaproxyLayout.NONE)) {
                        contact.updateReadiness(
                                session.get(), surroundings.get(), haproxy.layout().hasGuards());
                    }
                } catch (IOException failed) {
                    LOG.log(WARNING, () -> "could not look after HAProxy reason=" + failed.getMessage());
                }
            }
        }
    }

    /// HAProxy goes on.
    @Override
    public void close() {
        addresses.close();
        lock.lock();
        try {
            isClosed = true;
            thread.ifPresent(Thread::interrupt);
        } finally {
            lock.unlock();
        }
    }
}
