package io.panal.proxy.haproxy;

import static java.lang.System.Logger.Level.WARNING;

import io.panal.api.model.Dashboard;
import io.panal.api.model.Id;
import io.panal.api.model.Route;
import io.panal.api.model.Service;
import io.panal.api.reason.RouteText;
import io.panal.api.reason.RuntimeText;
import io.panal.core.agent.AddressOrder;
import io.panal.core.agent.Downward.Surroundings;
import io.panal.core.agent.NetworkOrders;
import io.panal.core.member.NodeFacts.Session;
import io.panal.kernel.system.LastingThreads;
import io.panal.kernel.time.Deadline;
import io.panal.network.dataplane.Dataplane;
import io.panal.network.dataplane.NodeListeners;
import io.panal.proxy.history.RequestHistory;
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
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Runs this node's reverse proxy: applies the routes from the leader to HAProxy, and restarts HAProxy after an
/// exit. Thread-safe.
///
/// On a node that has never had a route, no thread and no files are created for HAProxy.
public final class HttpsProxy implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(HttpsProxy.class.getName());
    /// The time between checks of HAProxy while no backend is draining.
    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);
    /// The time between checks whether removed backend servers still handle requests.
    private static final Duration DRAIN_POLL_INTERVAL = Duration.ofMillis(25);
    /// The delay before retrying a failed HAProxy update, and also the maintenance interval.
    private static final Duration RETRY_DELAY = Duration.ofSeconds(2);

    /// Limits connection draining: a task that was removed from the proxy has this long to finish open requests
    /// before the stop signal. The limit is below the 15 s for which the leader waits for a node.
    private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(10);

    /// The paths of HAProxy's configuration and sockets.
    private final HaproxyFiles files;
    private final AccessLog log;
    /// Opens ports 80 and 443 in the host firewall.
    private final NodeListeners listeners;
    /// Detects ready tasks that do not listen on a routed or published port.
    private final TaskPortChecker ports;
    /// Supplies the addresses of unreachable nodes, whose tasks the proxy avoids.
    private final Supplier<Set<InetAddress>> unresponsiveHosts;
    /// Counts the proxied requests per service, for autoscaling and statistics.
    private final RequestCounter counter;
    /// Manages this node's moving addresses.
    private final MovingAddresses addresses;
    /// Connects HAProxy to the process of the served dashboard.
    private final DashboardLink dashboard;
    /// Guards the pending desired state, the thread and the closed flag.
    private final ReentrantLock lock = new ReentrantLock();
    /// Wakes the proxy's thread when a new desired state is queued.
    private final Condition changed = lock.newCondition();
    /// The newest desired routes and addresses that the proxy's thread has not taken yet.
    private Optional<Order> pending = Optional.empty();
    /// Supervises HAProxy; empty until this node has had a route.
    private Optional<Thread> thread = Optional.empty();
    private boolean isClosed;
    /// The reason why this node does not serve all routes; empty if there is no problem.
    private volatile Optional<String> problem = Optional.empty();
    /// Indicates that the running HAProxy has failed the last liveness check.
    private volatile boolean isUnresponsive;
    /// The desired network state last received from the leader.
    private volatile NetworkOrders latestOrders = NetworkOrders.NONE;
    /// The configuration that HAProxy has loaded last.
    private volatile HaproxyLayout applied = HaproxyLayout.NONE;
    /// The [Route#checksumMaintenance] of the routes that HAProxy has loaded last.
    private volatile int appliedMaintenance;
    /// Supplies the state of this node's session with the leader, for the readiness probe.
    private volatile Supplier<Session> session = () -> Session.SEEKING;
    /// Supplies the peer nodes to probe for detecting a network partition.
    private volatile Supplier<Surroundings> surroundings = () -> Surroundings.NONE;

    /// The desired routes and addresses, queued for the proxy's thread.
    ///
    /// @param maintenance the [Route#checksumMaintenance] of the routes
    /// @param addresses the desired state of the moving addresses
    /// @param done the callback to run once the state is applied and the removed servers are drained
    private record Order(Sites sites, int maintenance, List<AddressOrder> addresses, Runnable done) {}

    /// Tracks the backend servers that a proxy update has removed, until the open requests finish.
    ///
    /// @param servers the removed servers that are still busy
    /// @param end the deadline after which the drain counts as complete
    /// @param done the callback to run when the drain is complete
    private record Drain(Set<HaproxyLayout.Server> servers, Deadline end, Runnable done) {}

    /// Creates the proxy, and resumes supervising the HAProxy that a previous daemon has left, if any.
    ///
    /// @param execRoot the daemon's exec-root, for HAProxy's files
    /// @param dataRoot the daemon's data root, for the access log
    public HttpsProxy(Path execRoot, Path dataRoot, Dataplane dataplane) throws IOException {
        this.addresses = new MovingAddresses(execRoot);
        this.files = new HaproxyFiles(execRoot.resolve("https").toAbsolutePath());
        this.log = new AccessLog(dataRoot.resolve("https").resolve("access.log").toAbsolutePath());
        this.listeners = dataplane.listeners();
        this.ports = new TaskPortChecker(dataplane);
        this.unresponsiveHosts = dataplane::unresponsiveHosts;
        this.counter = new RequestCounter(
                files, new RequestHistory(dataRoot.resolve("https").resolve("history")));
        this.dashboard = new DashboardLink(files);
        if (Files.exists(files.directory())) {
            thread = Optional.of(start());
        }
    }

    /// Starts the thread that configures and supervises HAProxy.
    private Thread start() {
        return LastingThreads.platform("https-proxy").start(this::run);
    }

    /// Queues the desired routes from the leader, without blocking. If several updates arrive while the proxy is
    /// busy, only the latest is applied next.
    ///
    /// @param done the callback for when this or a later update is applied and the removed tasks are drained; also
    ///     runs if HAProxy cannot run, because no requests are sent then
    public void submitOrders(NetworkOrders orders, Runnable done) {
        Sites sites = Sites.of(orders);
        latestOrders = orders;
        lock.lock();
        try {
            if (thread.isEmpty() && sites.routes().isEmpty()) {
                addresses.submitOrders(orders.addresses(), false);
                done.run();
            } else if (!isClosed) {
                int maintenance = Route.checksumMaintenance(
                        Sites.proxiedServices(orders).stream().flatMap(service -> service.routes().stream()));
                pending = Optional.of(new Order(sites, maintenance, orders.addresses(), done));
                thread = thread.or(() -> Optional.of(start()));
                changed.signal();
            }
        } finally {
            lock.unlock();
        }
    }

    /// Sets the sources from which the readiness probe learns whether this node has contact with the swarm. The
    /// suppliers must not block.
    public void watchSwarmContact(Supplier<Session> leaderSession, Supplier<Surroundings> currentSurroundings) {
        surroundings = currentSurroundings;
        session = leaderSession;
    }

    /// Stops HAProxy and releases the moving addresses, after this node has left the swarm. Waits up to 20 s for
    /// HAProxy to stop.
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

    /// Returns a message for the operator on why this node does not serve all routes, or empty if all routes are
    /// served.
    public Optional<String> problem() {
        String busy = RuntimeText.PROXY_TOO_BUSY.format();
        return problem.or(() -> isUnresponsive ? Optional.of(busy) : Optional.empty());
    }

    /// Returns the [Route#checksumMaintenance] of the routes that this node serves now.
    public int maintenance() {
        return appliedMaintenance;
    }

    /// Finds the routes whose backend port is closed in a ready task on this node.
    ///
    /// @return a message about such a task, by route name
    public Map<String, String> closedPorts() {
        return ports.findClosedRoutePorts(latestOrders);
    }

    /// Returns a warning per service if a ready task on this node listens on none of the service's published
    /// ports.
    public List<io.panal.api.model.Condition> closedPublishedPorts() {
        return ports.findClosedPublishedPorts(latestOrders);
    }

    /// Returns whether HAProxy holds requests for a service's port until a task is ready, as while the last task
    /// is being replaced.
    public boolean isHoldingRequests(Id<Service> service, int port) {
        String target = Sites.target(service, port);
        return applied.awaitedTargets(Instant.now()).stream()
                .anyMatch(List.of(target, target + Sites.TLS_SUFFIX)::contains);
    }

    /// Returns the controller of this node's moving addresses.
    ///
    /// The controller is updated after HAProxy, so that the node claims no address before being able to serve
    /// there.
    public MovingAddresses addresses() {
        return addresses;
    }

    /// Returns the link between HAProxy and the process of the served dashboard.
    public DashboardLink dashboard() {
        return dashboard;
    }

    /// Returns the counter of the requests that pass through this node's HAProxy.
    public RequestCounter counter() {
        return counter;
    }

    /// Returns at most the last `count` lines of the access log, oldest first.
    public List<String> tailAccessLog(int count) throws IOException {
        return log.tail(count);
    }

    /// Takes the queued desired state, waiting up to `timeout`; empty if nothing arrives.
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

    /// Configures and supervises HAProxy until interrupted, and then leaves HAProxy running.
    private void run() {
        var loop = new ReconcileLoop();
        counter.traffic().seekToEnd(log.file());
        try {
            loop.run();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } finally {
            loop.haproxy.detach();
            dashboard.detach();
            counter.traffic().history().flush();
        }
    }

    /// The loop of the proxy's thread, which applies the desired routes to HAProxy, retries after failures,
    /// completes drains and does periodic maintenance.
    private final class ReconcileLoop {
        private final Haproxy haproxy = new Haproxy(files, log, HaproxyProgram.OF_HOST, counter);
        /// Fails HAProxy's readiness probe while this node is partitioned from the swarm.
        private final IsolationMonitor contact = new IsolationMonitor(files);
        /// Reports the tasks that do not listen on a route's port.
        private final ClosedPortMonitor portMonitor = new ClosedPortMonitor(ports, counter.traffic());
        /// The applied updates whose removed backend servers may still have requests, oldest first.
        private final Deque<Drain> drains = new ArrayDeque<>();
        /// The routes, backends and certificates to serve; empty until received from the leader.
        private Optional<Sites> desired = Optional.empty();
        /// The [Route#checksumMaintenance] of `desired`.
        private int desiredMaintenance;
        /// The unreachable nodes whose tasks are left out of load balancing.
        private Set<InetAddress> avoidedHosts = Set.of();
        /// The time of the next attempt after a failed HAProxy update; otherwise empty.
        private Optional<Deadline> retry = Optional.empty();
        /// The time of the next HAProxy liveness check and log rotation.
        private Deadline nextMaintenance = Deadline.after(RETRY_DELAY);
        /// Indicates that ports 80 and 443 are open in the host firewall.
        private boolean isFirewallOpen;

        /// Applies route updates, restarts HAProxy and drains removed backend servers, until interrupted.
        void run() throws InterruptedException {
            while (true) {
                updateFirewall();
                Optional<Order> order = pollOrder(drains.isEmpty() ? POLL_INTERVAL : DRAIN_POLL_INTERVAL);
                boolean isNew = order.isPresent() && !order.map(Order::sites).equals(desired);
                // Avoid unresponsive hosts at once: the leader may have died with such a host, and new orders then
                // take seconds.
                Set<InetAddress> currentlyUnresponsive = unresponsiveHosts.get();
                isNew |= !currentlyUnresponsive.equals(avoidedHosts);
                avoidedHosts = currentlyUnresponsive;
                desired = order.map(Order::sites).or(() -> desired);
                desiredMaintenance = order.map(Order::maintenance).orElse(desiredMaintenance);
                order.ifPresent(_ -> counter.traffic().updateRoutes(Sites.proxiedServices(latestOrders)));
                boolean isDue = retry.map(Deadline::isOver).orElseGet(() -> isNeeded() && !haproxy.isRunning());
                Set<HaproxyLayout.Server> removedServers = isNew || isDue ? reconcile() : Set.of();
                updateDashboard();
                order.ifPresent(current -> addresses.submitOrders(current.addresses(), isNeeded()));
                order.ifPresent(current -> drains.add(
                        new Drain(new HashSet<>(removedServers), Deadline.after(DRAIN_TIMEOUT), current.done())));
                completeDrains();
                order.ifPresent(_ -> portMonitor.onOrders());
                portMonitor.checkIfDue(latestOrders);
                runMaintenanceIfDue();
                isUnresponsive = isFirewallOpen && haproxy.isUnresponsive();
            }
        }

        /// Keeps the dashboard's process available: as the leader has ordered, or else as HAProxy has it.
        private void updateDashboard() {
            Optional<Dashboard> served = desired.map(Sites::dashboard).orElseGet(haproxy.layout()::dashboard);
            // A worker closes the dashboard's name.
            counter.traffic()
                    .excludeHosts(
                            Stream.concat(served.map(Dashboard::route).stream(), latestOrders.https().closed().stream())
                                    .filter(route -> route.path().isEmpty())
                                    .map(Route::host)
                                    .collect(Collectors.toSet()));
            try {
                dashboard.update(served, haproxy.layout());
            } catch (IOException failed) {
                retry = retry.or(() -> Optional.of(Deadline.after(RETRY_DELAY)));
                setProblem(Optional.of(RuntimeText.DASHBOARD_NOT_SERVED.format(failed.getMessage())));
            }
        }

        /// Returns whether HAProxy should run: there are routes, or the leader has not sent the desired routes
        /// yet.
        private boolean isNeeded() {
            return desired.filter(sites -> sites.routes().isEmpty()).isEmpty();
        }

        /// Applies the desired routes to HAProxy. After a failure, records the problem and schedules a retry.
        ///
        /// @return the backend servers that were removed
        private Set<HaproxyLayout.Server> reconcile() throws InterruptedException {
            Set<HaproxyLayout.Server> gone = Set.of();
            try {
                if (desired.isPresent()) {
                    gone = haproxy.reconcile(desired.get().withoutTasksOn(avoidedHosts, latestOrders));
                } else {
                    haproxy.restartWithLastLayout();
                }
                applied = haproxy.layout();
                appliedMaintenance = desiredMaintenance;
                // Without orders and without a known layout, nothing can start.
                retry = isNeeded() && !haproxy.isRunning()
                        ? Optional.of(Deadline.after(RETRY_DELAY))
                        : Optional.empty();
                setProblem(
                        haproxy.hostsWithRejectedCertificates().isEmpty()
                                ? Optional.empty()
                                : Optional.of(RuntimeText.PROXY_REFUSES_CERTIFICATE.format(
                                        String.join(", ", haproxy.hostsWithRejectedCertificates()))));
            } catch (IOException | IllegalArgumentException failed) {
                retry = Optional.of(Deadline.after(RETRY_DELAY));
                setProblem(Optional.of(RouteText.ROUTES_NOT_SERVED.format(String.valueOf(failed.getMessage()))));
            }
            return gone;
        }

        /// Stores why this node does not serve all routes, and logs a new reason. An empty value clears the
        /// problem.
        private void setProblem(Optional<String> next) {
            if (next.isPresent() && !next.equals(problem)) {
                LOG.log(WARNING, next.get());
            }
            problem = next;
        }

        /// Keeps ports 80 and 443 open in the firewall exactly while HAProxy serves routes.
        private void updateFirewall() {
            // While HAProxy does not run, another program may own the ports, and must not be exposed.
            boolean isServing = isNeeded() && haproxy.isRunning();
            if (isServing != isFirewallOpen) {
                isFirewallOpen = isServing;
                listeners.setPort(NodeListeners.Purpose.HTTP, isServing ? Optional.of(80) : Optional.empty());
                listeners.setPort(NodeListeners.Purpose.HTTPS, isServing ? Optional.of(443) : Optional.empty());
            }
        }

        /// Signals the end of connection draining for removed HAProxy backend servers. Runs each pending
        /// callback, oldest first, once the servers are idle or the deadline has passed.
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

        /// Checks HAProxy's liveness, processes the access log and updates the readiness probe, at most every
        /// two seconds.
        private void runMaintenanceIfDue() throws InterruptedException {
            if (isFirewallOpen && isNeeded() && nextMaintenance.isOver()) {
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
                                session.get(),
                                surroundings.get(),
                                haproxy.layout().hasGuards());
                    }
                    haproxy.applyUpgrade();
                } catch (IOException failed) {
                    LOG.log(WARNING, () -> "could not look after HAProxy reason=" + failed.getMessage());
                }
            }
        }
    }

    /// Stops supervising HAProxy and the moving addresses. The HAProxy process keeps running.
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
