package io.panal.containers.fence;

import io.panal.containers.plan.Container;
import io.panal.containers.plan.ContainerPlan;
import io.panal.containers.plan.ContainerState;
import io.panal.containers.plan.ContainersException;
import io.panal.containers.plan.ContainersSettings;
import io.panal.containers.plan.NetworkPlan;
import io.panal.containers.plan.Owner;
import io.panal.core.agent.AgentEvent;
import io.panal.core.agent.Assignment;
import io.panal.core.agent.NodeLeases;
import io.panal.core.fence.Fences;
import io.panal.core.fence.LeaseGrant;
import io.panal.core.fence.LeaseRequest;
import io.panal.core.model.Condition;
import io.panal.core.model.Id;
import io.panal.core.model.Task;
import io.panal.kernel.system.Interrupts;
import io.panal.kernel.system.LastingThreads;
import io.panal.kernel.system.NetworkNamespace;
import io.panal.kernel.time.Deadline;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Requests leases from the leader for this host's fenced tasks, which may run only while leased, and passes the
/// leases to the kernel and the [LeaseWatcher]. Thread-safe.
///
/// Without a fenced task, there is neither a thread nor a watcher process.
public final class TaskFences implements AutoCloseable {
    /// The directory of the lease files, below the daemon's exec root.
    static final String DIRECTORY = "fences";

    private static final System.Logger LOG = System.getLogger(TaskFences.class.getName());
    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

    private final ContainersSettings settings;
    private final Supplier<List<Container>> containers;
    private final LeaseWatcher watcher;
    private final NodeLeases leases = new NodeLeases();
    private final Map<Id<Task>, Guard> guards = new TreeMap<>();
    private Consumer<LeaseRequest> requestSender = _ -> {};
    private Duration nextRenewalAt = Duration.ZERO;
    private String lastFailure = "";
    private volatile boolean hasUnreportedLapse;
    private boolean isRunning;
    private boolean isClosed;

    /// The cgroups to kill and the network to cut when one task's lease expires, and the lease that was last
    /// applied.
    private static final class Guard {
        final Set<Path> cgroups = new TreeSet<>();
        Optional<NetworkNamespace> namespace = Optional.empty();
        Optional<NetworkLease> network = Optional.empty();
        Optional<NodeLeases.Lease> applied = Optional.empty();

        Optional<NetworkLease> openNetwork() throws IOException {
            if (network.isEmpty() && namespace.isPresent() && namespace.get().exists()) {
                network = Optional.of(new NetworkLease(namespace.get()));
            }
            return network;
        }
    }

    /// An I/O action on a task's fence, whose failure is logged instead of thrown.
    private interface Step {
        /// Performs the I/O action on the fence.
        void run() throws IOException;
    }

    /// Creates the fences of this host, and adopts a running watcher process. Call [#resume] to load existing
    /// leases.
    public TaskFences(ContainersSettings settings, Supplier<List<Container>> containers) throws IOException {
        this.settings = settings;
        this.containers = containers;
        this.watcher = new LeaseWatcher(settings.run().resolve(DIRECTORY));
    }

    /// Loads the previous daemon's leases and resumes the renewals. Call this after the containers are loaded.
    public synchronized void resume() throws IOException {
        watcher.restore(leases);
        leases.all().keySet().forEach(this::guardOf);
        wakeReconciler();
    }

    /// Sets the callback that sends lease requests to the leader. The callback must not block.
    public synchronized void sendRequestsTo(Consumer<LeaseRequest> sender) {
        requestSender = sender;
    }

    /// Updates the set of fenced tasks from the leader's orders, and requests new leases at once. Call this before
    /// the agent receives the orders.
    public synchronized void onOrders(List<Assignment> orders) {
        hasUnreportedLapse = false;
        if (leases.all().isEmpty() && orders.stream().allMatch(order -> order.fence() == 0)) {
            return;
        }
        if (leases.onOrders(orders, watcher.now())) {
            nextRenewalAt = Duration.ZERO;
        }
        wakeReconciler();
    }

    /// Records the leases that the leader has granted, and wakes the thread that applies leases.
    public synchronized void onLeaseGranted(LeaseGrant grant) {
        leases.onGrant(grant);
        wakeReconciler();
    }

    /// Returns whether this host tracks the lease of any fenced task.
    public synchronized boolean hasLeases() {
        return !leases.all().isEmpty();
    }

    /// Requests leases that outlast a planned stop of the daemon, and applies the leases to the kernel and the
    /// watcher.
    ///
    /// @return false if no leader has responded in time
    public synchronized boolean extendForStop(Deadline end) throws InterruptedException {
        leases.beginStop(watcher.now());
        while (!leases.isReadyToStop() && !end.isOver()) {
            nextRenewalAt = Duration.ZERO;
            reconcile();
            wait(POLL_INTERVAL.toMillis());
        }
        leases.all().forEach((task, lease) -> attempt(() -> apply(task, lease)));
        return leases.isReadyToStop();
    }

    private void wakeReconciler() {
        if (!isRunning && !leases.all().isEmpty()) {
            isRunning = true;
            LastingThreads.platform("fences").start(() -> Interrupts.runOrReturn(this::run));
        }
        notifyAll();
    }

    private synchronized void run() throws InterruptedException {
        while (!isClosed && !(leases.all().isEmpty() && guards.isEmpty())) {
            reconcile();
            wait(POLL_INTERVAL.toMillis());
        }
        if (leases.all().isEmpty()) {
            watcher.stop();
        }
        isRunning = false;
    }

    /// Ends abandoned tasks, lifts obsolete fences, applies changed leases, and requests renewals when due.
    private void reconcile() {
        leases.findAbandonedTasks(watcher.now()).forEach(this::onTaskEnded);
        for (Id<Task> task : List.copyOf(guards.keySet())) {
            if (!leases.all().containsKey(task)) {
                attempt(() -> liftFence(task));
            }
        }
        leases.all().forEach((task, lease) -> attempt(() -> apply(task, lease)));
        attempt(() -> {
            watcher.ensureRunning();
            Duration now = watcher.now();
            if (nextRenewalAt.compareTo(now) <= 0) {
                nextRenewalAt = now.plus(Fences.RENEWAL_INTERVAL);
                Set<Id<Task>> vanished = findVanishedTasks();
                leases.request(now, task -> isGuarded(task) && !vanished.contains(task))
                        .ifPresent(requestSender);
            }
        });
    }

    /// Returns the fenced tasks whose process is gone although containerd has reported no exit. These leases are
    /// not renewed, so the leader detects the end even if containerd hangs.
    private Set<Id<Task>> findVanishedTasks() {
        Set<Id<Task>> vanished = new TreeSet<>();
        for (Container container : containers.get()) {
            Optional<Id<Task>> task =
                    container.plan().origin().task().map(Owner.OfTask::task).filter(guards::containsKey);
            if (task.isPresent()
                    && container.state() instanceof ContainerState.Running running
                    && running.pid() > 0
                    && Files.notExists(Path.of("/proc", Integer.toString(running.pid())))) {
                vanished.add(task.get());
            }
        }
        return vanished;
    }

    /// Returns whether the watcher would kill the task no later than the current lease's expiry. A lease gets
    /// shorter after a planned stop.
    private boolean isGuarded(Id<Task> task) {
        Duration end = Objects.requireNonNull(leases.all().get(task)).end();
        return guardOf(task).applied.filter(applied -> applied.isExpired(end)).isPresent();
    }

    /// Runs a step, and logs a new kind of failure instead of throwing. The next reconciliation retries, and a
    /// renewal that is not applied only ends the lease earlier.
    private void attempt(Step step) {
        try {
            step.run();
        } catch (IOException failed) {
            if (!lastFailure.equals(failed.toString())) {
                lastFailure = failed.toString();
                LOG.log(Level.WARNING, () -> "could not keep the fence of a task reason=" + failed);
            }
        }
    }

    private Guard guardOf(Id<Task> task) {
        return guards.computeIfAbsent(task, _ -> {
            var guard = new Guard();
            for (Container container : containers.get()) {
                if (!(container.state() instanceof ContainerState.Exited)
                        && taskOf(container.plan()).equals(Optional.of(task))) {
                    addToGuard(container.plan(), guard);
                }
            }
            return guard;
        });
    }

    private Optional<Id<Task>> taskOf(ContainerPlan plan) {
        if (plan.origin().owner() instanceof Owner.PreStart hook) {
            return containers.get().stream()
                    .filter(container -> container.id().equals(hook.container()))
                    .findFirst()
                    .flatMap(container -> taskOf(container.plan()));
        }
        return plan.origin().task().map(Owner.OfTask::task);
    }

    private void addToGuard(ContainerPlan plan, Guard guard) {
        guard.cgroups.add(Freezer.of(settings.cgroup(plan)).directory());
        if (plan.host().network() instanceof NetworkPlan.Joined(String path)) {
            guard.namespace = Optional.of(new NetworkNamespace(Path.of(path)));
        }
        guard.applied = Optional.empty();
    }

    private void apply(Id<Task> task, NodeLeases.Lease lease) throws IOException {
        Guard guard = guardOf(task);
        if (guard.applied.equals(Optional.of(lease))) {
            return;
        }
        watcher.watch(task, lease, guard.cgroups);
        guard.applied = Optional.of(lease);
        Optional<NetworkLease> network = guard.openNetwork();
        if (network.isPresent()) {
            network.get().renew(lease.end().minus(watcher.now()));
        }
    }

    private void liftFence(Id<Task> task) throws IOException {
        watcher.unwatch(task);
        Guard guard = guardOf(task);
        guard.applied = Optional.empty();
        Optional<NetworkLease> network = guard.openNetwork();
        if (network.isPresent()) {
            network.get().lift();
            network.get().close();
        }
        guards.remove(task);
    }

    /// Blocks until a fenced task has a lease to start. Returns at once for a task without a fence.
    ///
    /// @throws IOException if the lease is refused
    public synchronized void awaitLease(Id<Task> task) throws IOException, InterruptedException {
        while (leases.startPermission(task, watcher.now()) == NodeLeases.Permission.AWAITED) {
            wait(POLL_INTERVAL.toMillis());
        }
        if (leases.startPermission(task, watcher.now()) == NodeLeases.Permission.REFUSED) {
            throw refusal(task);
        }
    }

    /// Applies and checks the task's lease as the last step before a container's program runs. The process already
    /// waits in the cgroup, so the watcher finds the process however long the start takes.
    ///
    /// @throws IOException if a fenced task has no lease, or the host has no cgroup freezer
    public synchronized void admit(ContainerPlan plan) throws IOException {
        Optional<Id<Task>> task = taskOf(plan);
        if (task.isEmpty()) {
            return;
        }
        NodeLeases.Lease lease = leases.all().get(task.get());
        if (lease != null) {
            if (!Files.isDirectory(Freezer.of(settings.cgroup(plan)).directory())) {
                throw ContainersException.failure("a fence needs cgroup v2, or the freezer of version 1");
            }
            addToGuard(plan, guardOf(task.get()));
            apply(task.get(), lease);
            watcher.ensureRunning();
        }
        if (!leases.mayContinueStart(task.get(), watcher.now())) {
            throw refusal(task.get());
        }
    }

    /// Marks the task's lease as lapsed, and returns the exception that rejects the start.
    private IOException refusal(Id<Task> task) throws IOException {
        watcher.markLapsed(task);
        return ContainersException.failure("the task has no lease");
    }

    /// Kills the remaining processes of a fenced task, and drops the lease. Call this before reporting the task's
    /// end, because the successor then starts.
    public synchronized void onTaskEnded(Id<Task> task) {
        NodeLeases.Lease lease = leases.all().get(task);
        if (lease == null) {
            return;
        }
        attempt(() -> {
            for (Path group : guardOf(task).cgroups) {
                LeaseWatcher.kill(group);
            }
            boolean isOrdered = !leases.findAbandonedTasks(watcher.now()).contains(task);
            leases.onTaskExited(task);
            watcher.unwatch(task);
            // The table stays, because the kernel would still send what the task has queued.
            guardOf(task).network.ifPresent(network -> attempt(network::close));
            guards.remove(task);
            // The program may have exited for lack of a network before the watcher could kill the task.
            if (lease.isExpired(watcher.now()) && isOrdered) {
                hasUnreportedLapse = true;
                watcher.markLapsed(task);
            }
        });
    }

    /// Returns whether an expired or missing lease has ended the task or prevented the start.
    public boolean hasLapsed(Id<Task> task) {
        return watcher.hasLapsed(task);
    }

    /// Returns the event that reports a task's end: `Lapsed` if an expired lease is the cause, otherwise the
    /// default event.
    public AgentEvent toEndEvent(Id<Task> task, AgentEvent defaultEvent) {
        boolean hasSucceeded = defaultEvent instanceof AgentEvent.Exited exited && exited.exitCode() == 0;
        if (hasSucceeded || !hasLapsed(task)) {
            return defaultEvent;
        }
        if (defaultEvent instanceof AgentEvent.Exited) {
            LOG.log(Level.WARNING, () -> "a fenced task has ended with its lease task=" + task);
        }
        return new AgentEvent.Lapsed(task);
    }

    /// Returns a node condition explaining that expired leases have stopped tasks, until orders from a leader
    /// arrive again; otherwise an empty list.
    public List<Condition> conditions() {
        String cause = "its fenced tasks are stopped, because it has had no leader with a quorum for %d s"
                .formatted(Fences.LEASE.toSeconds());
        return hasUnreportedLapse
                ? List.of(Condition.note(Condition.Kind.RUNTIME, cause, "a leader with a quorum starts them again")
                        .withSubject("fence"))
                : List.of();
    }

    /// Deletes all fence state of a task whose containers have been removed.
    public synchronized void onTaskRemoved(Id<Task> task) {
        onTaskEnded(task);
        leases.onTaskRemoved(task);
        attempt(() -> watcher.clearLapseMarker(task));
    }

    /// Stops renewing leases. The current leases stay in force for the next daemon.
    @Override
    public synchronized void close() {
        isClosed = true;
        guards.values().forEach(guard -> guard.network.ifPresent(network -> attempt(network::close)));
        notifyAll();
    }
}
