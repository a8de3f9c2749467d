package io.panal.containers.fence;

import io.panal.api.model.Condition;
import io.panal.api.model.Id;
import io.panal.api.model.Task;
import io.panal.api.reason.RuntimeText;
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

/// Enforces fencing against split brain: a fenced task may run only while this node holds a time-limited lease
/// from the leader.
///
/// Requests the leases, and passes the deadlines to the kernel and the [LeaseWatcher]. Thread-safe. Without a
/// fenced task, there is neither a thread nor a watcher process.
public final class TaskFences implements AutoCloseable {
    /// The directory of the lease files, below the daemon's exec root.
    static final String DIRECTORY = "fences";

    private static final System.Logger LOG = System.getLogger(TaskFences.class.getName());
    /// The longest wait between two checks of the tasks' leases from the leader.
    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

    /// Provides each container's cgroup path.
    private final ContainersSettings settings;
    /// Lists this host's current containers.
    private final Supplier<List<Container>> containers;
    /// Controls the process that kills tasks with expired leases, even if the daemon is dead.
    private final LeaseWatcher watcher;
    /// Tracks the expiry of each task's lease, the leader's time-limited permission to run that prevents split
    /// brain.
    private final NodeLeases leases = new NodeLeases();
    /// The cgroups to kill and the network to cut when a task's lease from the leader expires, by task.
    private final Map<Id<Task>, Guard> guards = new TreeMap<>();
    /// Sends lease renewal requests to the leader, without blocking.
    private Consumer<LeaseRequest> requestSender = _ -> {};
    /// The host uptime at which the leader is next asked to renew the tasks' leases.
    private Duration nextRenewalAt = Duration.ZERO;
    /// The last logged I/O error, kept so that a repeated error is logged once.
    private String lastFailure = "";
    /// Indicates that an expired lease has stopped a task since the leader last sent the desired state.
    private volatile boolean hasUnreportedLapse;
    /// Indicates that the thread that renews and applies leases is active.
    private boolean isRunning;
    private boolean isClosed;

    /// The state for stopping one task when the task's lease from the leader expires: the cgroups to kill, the
    /// network to cut, and the last applied lease.
    private static final class Guard {
        /// The cgroup directories whose processes are killed when the task's lease from the leader expires.
        final Set<Path> cgroups = new TreeSet<>();
        /// The task's network namespace, which is cut off when the lease from the leader expires.
        Optional<NetworkNamespace> namespace = Optional.empty();
        /// The packet filter that cuts the task's network once the leader's permission to run expires; empty
        /// until first needed.
        Optional<NetworkLease> network = Optional.empty();
        /// The task's lease as last passed to the watcher process, which kills the task at the expiry. Empty
        /// if the lease must be passed again.
        Optional<NodeLeases.Lease> applied = Optional.empty();

        /// Returns the packet filter that cuts the task's network once the leader's permission to run expires.
        /// The handle is opened on first use; empty if the task has no network namespace.
        Optional<NetworkLease> openNetwork() throws IOException {
            if (network.isEmpty() && namespace.isPresent() && namespace.get().exists()) {
                network = Optional.of(new NetworkLease(namespace.get()));
            }
            return network;
        }
    }

    /// An I/O action that enforces a task's lease, such as writing the lease file. A failure is logged instead of
    /// thrown.
    private interface Step {
        /// Performs one I/O action that enforces a task's lease, such as writing the lease file.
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

    /// Updates, from the leader's task assignments, which tasks need a lease to run, and requests new leases at
    /// once. Call this before the agent receives the assignments.
    public synchronized void onOrders(List<Assignment> orders) {
        hasUnreportedLapse = false;
        if (leases.all().isEmpty() && orders.stream().allMatch(order -> order.fence() <= 0)) {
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

    /// Returns whether this host has any fenced task, which may run only with a lease from the leader.
    public synchronized boolean hasLeases() {
        return !leases.all().isEmpty();
    }

    /// Asks the leader for longer leases, so that the tasks that need a lease survive a planned stop of the
    /// daemon. Passes the new deadlines to the kernel and the watcher process.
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

    /// Wakes the thread that renews and applies the tasks' leases, and starts the thread if needed.
    private void wakeReconciler() {
        if (!isRunning && !leases.all().isEmpty()) {
            isRunning = true;
            LastingThreads.platform("fences").start(() -> Interrupts.runOrReturn(this::run));
        }
        notifyAll();
    }

    /// Renews and applies the tasks' leases, until closed or no task needs a lease.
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

    /// Enforces and renews the leases from the leader that protect this node's tasks against split brain. Each
    /// call ends abandoned tasks, stops enforcing obsolete leases, applies changed deadlines, and requests
    /// renewals when due.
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

    /// Finds the tasks with split-brain protection whose process has died without an exit event from containerd.
    /// This node stops renewing the leases of these tasks, so that the leader detects the exit even if containerd
    /// hangs.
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

    /// Returns whether the watcher process would kill the task in time when the task's current lease expires. The
    /// kill deadline on disk can be later than that expiry, because leases get shorter after a planned daemon
    /// stop.
    private boolean isGuarded(Id<Task> task) {
        Duration end = Objects.requireNonNull(leases.all().get(task)).end();
        return guardOf(task).applied.filter(applied -> applied.isExpired(end)).isPresent();
    }

    /// Runs an I/O action of split-brain protection, such as a lease renewal, and logs a failure instead of
    /// throwing. A repeated failure is logged once.
    ///
    /// Ignoring a failure is safe: the next pass retries, and a missed renewal only stops the task earlier.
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

    /// Returns the cgroups and network to cut off when the task's lease expires, collected from the containers on
    /// first use.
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

    /// Returns the swarm task to which a container or `pre_start` hook container belongs, if any.
    private Optional<Id<Task>> taskOf(ContainerPlan plan) {
        if (plan.origin().owner() instanceof Owner.PreStart hook) {
            return containers.get().stream()
                    .filter(container -> container.id().equals(hook.container()))
                    .findFirst()
                    .flatMap(container -> taskOf(container.plan()));
        }
        return plan.origin().task().map(Owner.OfTask::task);
    }

    /// Puts a container under its task's split-brain protection. Registers the container's cgroup and network
    /// namespace, so that the container can be killed and disconnected when the leader's permission to run
    /// expires.
    private void addToGuard(ContainerPlan plan, Guard guard) {
        guard.cgroups.add(Freezer.of(settings.cgroup(plan)).directory());
        if (plan.host().network() instanceof NetworkPlan.Joined(String path)) {
            guard.namespace = Optional.of(new NetworkNamespace(Path.of(path)));
        }
        guard.applied = Optional.empty();
    }

    /// Passes a task's lease deadline to the watcher process and the kernel's packet filter, unless unchanged.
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

    /// Removes a task's kill deadline and packet filter, so that the task runs without a lease from the leader.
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

    /// Blocks until the leader has granted the lease (time-limited permission) that a fenced task needs to start.
    /// Returns at once for other tasks.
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

    /// Enforces split-brain protection just before a container's program starts. Checks that a protected (fenced)
    /// task has a lease, the leader's time-limited permission to run, and schedules the kill for the lease's
    /// expiry.
    ///
    /// The container's process is already in the cgroup, so the watchdog can kill the process however long the
    /// start takes.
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

    /// Creates the exception that rejects a task's start for lack of a fencing lease. Also marks the task's lease
    /// as expired.
    private IOException refusal(Id<Task> task) throws IOException {
        watcher.markLapsed(task);
        return ContainersException.failure("the task has no lease");
    }

    /// Kills the remaining processes of a task that runs under a lease from the leader, and drops the lease. Call
    /// this before reporting the task's end, because the replacement task then starts.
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

    /// Returns whether a task was stopped, or not allowed to start, for lack of a valid lease (the leader's
    /// time-limited permission to run).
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

    /// Returns a health note if tasks were stopped because no leader renewed their leases; otherwise an empty
    /// list. The note ends when a leader sends the desired state again.
    public List<Condition> conditions() {
        String cause = RuntimeText.FENCED_TASKS_STOPPED.format(Fences.LEASE.toSeconds());
        return hasUnreportedLapse
                ? List.of(Condition.note(Condition.Kind.RUNTIME, cause, RuntimeText.LEADER_RESTARTS_THEM.format())
                        .withSubject("fence"))
                : List.of();
    }

    /// Deletes the lease and the marker file of a task whose containers have been removed.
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
