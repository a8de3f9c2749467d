package io.panal.core.agent;

import io.panal.api.model.AnonymousVolume;
import io.panal.api.model.ContainerSpec;
import io.panal.api.model.Id;
import io.panal.api.model.PortConfig;
import io.panal.api.model.Task;
import io.panal.api.model.TaskState;
import io.panal.api.model.TaskStatus;
import io.panal.api.reason.ServiceCheckText;
import io.panal.api.reason.TaskText;
import io.panal.api.text.Durations;
import io.panal.core.Actor;
import io.panal.core.SteadyTime;
import io.panal.core.fence.Fences;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/// Reconciles a node's tasks: compares the desired state from the leader with the tasks on the host, and emits the
/// next action for each task.
///
/// The agent changes nothing until the first desired state arrives, so containers survive a restart of the daemon.
/// Afterwards the agent stops and removes unassigned tasks.
public final class Agent implements Actor<AgentEvent, AgentEffect> {
    /// The exit code of a process that was killed by SIGKILL (128 + 9).
    private static final int SIGKILL_EXIT_CODE = 137;

    /// The state of each task that is assigned to this node, or still has a container here.
    private final TreeMap<Id<Task>, LocalTask> tasks = new TreeMap<>();
    /// Converts wall clock readings to a time that never runs backwards.
    private final SteadyTime time = new SteadyTime();
    /// The task status changes that have not been sent to the leader yet.
    private final PendingReports pendingReports = new PendingReports();
    /// Schedules the image pre-pulls for tasks that an update will replace.
    private final LocalPulls pulls = new LocalPulls();
    /// The requests with which the host tries tasks that have no health check.
    private final LocalProbes probes = new LocalProbes();
    /// The actions for the host, collected while handling the current event.
    private final List<AgentEffect> effects = new ArrayList<>();
    /// The anonymous volumes that tasks pass on to their successors.
    private final VolumeSuccession succession = new VolumeSuccession();
    /// The tasks that cannot go on until other tasks with the same volumes have stopped.
    private final TreeSet<Id<Task>> awaitingVolumes = new TreeSet<>();

    /// The ID of the current session with the leader; an empty string if there is none.
    private String session = "";
    /// The sequence number of the latest desired state applied in this session; 0 before the first.
    private long generation;
    /// Records that the node's desired state is known. Until then, no container is started or stopped.
    private boolean hasOrders;
    /// The latest desired network configuration, kept to detect changes.
    private NetworkOrders network = NetworkOrders.NONE;

    @Override
    public List<AgentEffect> on(AgentEvent event, Instant clock) {
        effects.clear();
        if (event instanceof AgentEvent.ClockJumped(Duration by)) {
            pendingReports.onClockJump(time.onClockJump(by));
        }
        Instant now = time.at(clock);
        switch (event) {
            case AgentEvent.Found(List<AgentEvent.FoundTask> found) -> adopt(found, now);
            case AgentEvent.SessionOpened(String opened) -> onSessionOpened(opened);
            case AgentEvent.Ordered(String eventSession, Assignments orders) -> applyOrders(eventSession, orders, now);
            case AgentEvent.Connected(String eventSession, long appliedGeneration) ->
                acknowledge(eventSession, appliedGeneration);
            case AgentEvent.Dismissed _ -> onDismissed(now);
            case AgentEvent.Prepared(
                    Id<Task> id,
                    String container,
                    List<PortConfig> ports,
                    AgentEvent.ContainerImage image,
                    boolean hasLocalData) ->
                updateIfInPhase(
                        id,
                        LocalTask.Phase.PREPARING,
                        localTask(id)
                                .withPreparedContainer(
                                        container, ports, new LocalTask.PrepareResult(image, hasLocalData)),
                        now);
            case AgentEvent.Started(Id<Task> id, long pid) ->
                updateIfInPhase(
                        id,
                        LocalTask.Phase.STARTING,
                        localTask(id)
                                .withPhase(
                                        LocalTask.Phase.RUNNING, localTask(id).containerId(), pid),
                        now);
            case AgentEvent.Warming(Id<Task> id, long pid) ->
                updateIfInPhase(
                        id,
                        LocalTask.Phase.STARTING,
                        localTask(id)
                                .withPhase(
                                        LocalTask.Phase.WARMING, localTask(id).containerId(), pid),
                        now);
            case AgentEvent.Healthy(Id<Task> id) ->
                updateIfInPhase(id, LocalTask.Phase.WARMING, localTask(id).withPhase(LocalTask.Phase.RUNNING), now);
            case AgentEvent.CheckFailed(Id<Task> id, String output) ->
                updateIfInPhase(id, LocalTask.Phase.WARMING, localTask(id).withFailedCheckStatus(output), now);
            case AgentEvent.Unhealthy(Id<Task> id, String output) -> onUnhealthy(id, output, now);
            case AgentEvent.Exited(Id<Task> id, int exitCode, boolean outOfMemory) ->
                onExited(id, exitCode, outOfMemory, now);
            case AgentEvent.Failed(Id<Task> id, TaskStatus.Reason kind, String reason) ->
                onFailed(id, kind, reason, now);
            case AgentEvent.Pulled(Id<Task> id, TaskStatus.Pull result) -> {
                if (pulls.onPullFinished(id, result, now)) {
                    localTask(id).status().ifPresent(status -> pendingReports.add(id, status));
                }
            }
            case AgentEvent.VolumesInspected(Id<Task> id, List<AnonymousVolume> volumes) -> {
                if (tasks.containsKey(id) && succession.update(id, volumes)) {
                    localTask(id).status().ifPresent(status -> pendingReports.add(id, status));
                }
            }
            case AgentEvent.Probed result -> onProbed(result, now);
            case AgentEvent.Lapsed(Id<Task> id) -> onLeaseExpired(id, now);
            case AgentEvent.Removed(Id<Task> id) -> onRemoved(id, now);
            case AgentEvent.ClockJumped _, AgentEvent.Woken _ -> {}
        }
        for (Id<Task> id : List.copyOf(awaitingVolumes)) {
            awaitingVolumes.remove(id);
            if (tasks.containsKey(id)) {
                update(id, localTask(id), now);
            }
        }
        effects.addAll(pulls.takeDue(now));
        sendDueReports(now);
        return List.copyOf(effects);
    }

    @Override
    public Optional<Instant> wakeAt() {
        return session.isEmpty()
                ? Optional.empty()
                : Stream.concat(pendingReports.dueAt().stream(), pulls.dueAt().stream())
                        .min(Instant::compareTo)
                        .map(time::clockAt);
    }

    /// Returns a task's state on this node, or a blank state for an unknown task.
    private LocalTask localTask(Id<Task> id) {
        return tasks.getOrDefault(id, LocalTask.UNKNOWN);
    }

    /// Registers the tasks that were found on the host at startup, and derives the final status of tasks that have
    /// exited.
    private void adopt(List<AgentEvent.FoundTask> found, Instant now) {
        for (AgentEvent.FoundTask foundTask : found) {
            LocalTask task = LocalTask.fromFoundTask(foundTask);
            if (foundTask.condition() == AgentEvent.FoundTask.Condition.ENDED_WITH_HOST) {
                task = task.withStatus(
                        now, TaskState.SHUTDOWN, ServiceCheckText.HOST_WENT_DOWN.format(), "", foundTask.exitCode());
            } else if (foundTask.condition() == AgentEvent.FoundTask.Condition.LAPSED) {
                task = task.withStatus(Fences.leaseExpiredStatus(now), foundTask.exitCode());
            } else if (task.phase() == LocalTask.Phase.ENDED) {
                task = withExitStatus(
                        task,
                        foundTask.exitCode(),
                        foundTask.condition() == AgentEvent.FoundTask.Condition.OUT_OF_MEMORY,
                        now);
            }
            tasks.put(foundTask.task(), task);
        }
    }

    /// Switches to a new session with the leader, and queues every task's status to be reported again.
    private void onSessionOpened(String newSession) {
        session = newSession;
        generation = 0;
        pendingReports.clear();
        tasks.forEach((id, task) -> task.status().ifPresent(status -> pendingReports.add(id, status)));
    }

    /// Reconciles this node's tasks with a new desired state from the leader. Ignores a message from an earlier
    /// session, or with an outdated sequence number.
    private void applyOrders(String ordersSession, Assignments orders, Instant now) {
        if (!ordersSession.equals(session) || orders.generation() <= generation) {
            return;
        }
        boolean isFirst = generation == 0;
        generation = orders.generation();
        hasOrders = true;
        // A new leader has not seen the acknowledgements of earlier sessions, so the first orders are always
        // acknowledged.
        if (isFirst || !orders.network().equals(network)) {
            network = orders.network();
            effects.add(new AgentEffect.Connect(session, generation, network));
        }
        TreeSet<Id<Task>> unassigned = new TreeSet<>(tasks.keySet());
        if (!orders.volumes().isEmpty()) {
            // Whether a task may start depends on the new orders of the others.
            tasks.replaceAll((_, task) -> task.withoutOrder());
            orders.tasks().forEach(order -> tasks.computeIfPresent(order.task(), (_, task) -> task.withOrder(order)));
        }
        for (Assignment order : orders.tasks()) {
            unassigned.remove(order.task());
            pulls.updateRequest(order.task(), order.pull(), now);
            update(order.task(), localTask(order.task()).withOrder(order), now);
        }
        for (Id<Task> id : unassigned) {
            update(id, localTask(id).withoutOrder(), now);
        }
    }

    /// Confirms to the leader that this node has applied the network configuration of a given version of the
    /// desired state. Does nothing if that version came from an earlier session.
    private void acknowledge(String ordersSession, long appliedGeneration) {
        if (ordersSession.equals(session)) {
            effects.add(new AgentEffect.Acknowledge(ordersSession, appliedGeneration));
        }
    }

    /// Stops the tasks whose successors have waited for this node's removal. Other tasks run on, as in Docker.
    private void onDismissed(Instant now) {
        for (Id<Task> id : List.copyOf(tasks.keySet())) {
            localTask(id)
                    .order()
                    .filter(order ->
                            order.fence() == Assignment.HELD && order.desired().compareTo(TaskState.SHUTDOWN) < 0)
                    .ifPresent(order -> update(id, localTask(id).withOrder(order.withShutdown()), now));
        }
    }

    /// Applies a task's transition only if the task is still in the expected phase. A container may exit before
    /// its start event arrives; such a late event is ignored.
    private void updateIfInPhase(Id<Task> id, LocalTask.Phase expectedPhase, LocalTask next, Instant now) {
        if (localTask(id).phase() == expectedPhase) {
            update(id, next, now);
        }
    }

    /// Records a task's final status after the container has exited, unless the task is being removed.
    private void onExited(Id<Task> id, int exitCode, boolean outOfMemory, Instant now) {
        LocalTask task = localTask(id);
        if (task.phase() != LocalTask.Phase.REMOVING && tasks.containsKey(id)) {
            update(id, withExitStatus(task, exitCode, outOfMemory, now), now);
        }
    }

    /// Ends a task that was killed or refused a start because its lease, the leader's time-limited permission to
    /// run, is not valid.
    private void onLeaseExpired(Id<Task> id, Instant now) {
        LocalTask task = localTask(id);
        if (task.hasProcess()) {
            LocalTask over = task.withPhase(LocalTask.Phase.ENDED, task.containerId(), 0);
            // A task that was stopped while it waited for its first lease has lost nothing.
            boolean isWithdrawn = task.phase() == LocalTask.Phase.STARTING && !isDesired(task);
            update(id, isWithdrawn ? over : over.withStatus(Fences.leaseExpiredStatus(now), SIGKILL_EXIT_CODE), now);
        }
    }

    /// Fails a task that had to respond and has not; otherwise reports it as ready, with the probe's result.
    private void onProbed(AgentEvent.Probed result, Instant now) {
        Id<Task> id = result.task();
        boolean wasAwaited = probes.isAwaited(id);
        probes.onResult(result);
        if (wasAwaited && result.failure().isPresent()) {
            onUnhealthy(id, result.failure().get(), now);
        } else if (localTask(id).phase() == LocalTask.Phase.RUNNING && (wasAwaited || result.hasResponded())) {
            update(id, localTask(id), now);
            localTask(id).status().ifPresent(status -> pendingReports.add(id, status));
        }
    }

    /// Marks a running task as unhealthy with the health check's output, so that the container is stopped.
    private void onUnhealthy(Id<Task> id, String output, Instant now) {
        LocalTask task = localTask(id);
        if (task.phase() == LocalTask.Phase.WARMING
                || task.phase() == LocalTask.Phase.RUNNING
                || task.phase() == LocalTask.Phase.UNHEALTHY) {
            update(id, task.withUnhealthyPhase(output), now);
        }
    }

    /// Returns the task with the final status for its container's exit: shutdown, failed or complete.
    private static LocalTask withExitStatus(LocalTask task, int exitCode, boolean outOfMemory, Instant now) {
        boolean wasStopRequested = task.phase() == LocalTask.Phase.STOPPING;
        LocalTask endedTask = task.withPhase(LocalTask.Phase.ENDED, task.containerId(), 0);
        if (wasStopRequested) {
            return endedTask.withStatus(
                    now,
                    TaskState.SHUTDOWN,
                    "shutdown",
                    exitCode == SIGKILL_EXIT_CODE ? gracePeriodError(task) : "",
                    exitCode);
        }
        if (task.phase() == LocalTask.Phase.CONDEMNED) {
            // Swarm reports success if an unhealthy container exits with 0, and then does not restart services
            // that restart on failure. Panal reports a failure.
            return endedTask.withStatus(
                    now, TaskState.FAILED, "started", unhealthyError(task.checkOutput(), exitCode), exitCode);
        }
        String exit = TaskText.EXIT.format(exitCode);
        if (exitCode != 0 && outOfMemory) {
            TaskStatus failed = TaskStatus.of(now, TaskState.FAILED, "started");
            return endedTask.withStatus(
                    failed.withError(TaskStatus.Reason.OUT_OF_MEMORY, TaskText.OUT_OF_MEMORY.format(exit)), exitCode);
        }
        return exitCode == 0
                ? endedTask.withStatus(now, TaskState.COMPLETE, "finished", "", 0)
                : endedTask.withStatus(now, TaskState.FAILED, "started", exit, exitCode);
    }

    /// Returns the error message for a task that was killed after the stop grace period; empty if the spec
    /// requests an immediate kill.
    private static String gracePeriodError(LocalTask stopped) {
        return stopped.order()
                .map(TaskRequests::container)
                .filter(spec -> spec.grace().isPositive() && !spec.stopSignal().matches("(?i)(SIG)?KILL|9"))
                .map(spec ->
                        TaskText.KILLED.format(Durations.format(spec.grace().toNanos())))
                .orElse("");
    }

    /// Builds the error message for an unhealthy task. The health check's output precedes Docker's message,
    /// because tables show only the beginning of an error.
    private static String unhealthyError(String output, int exitCode) {
        if (output.isEmpty()) {
            String unhealthy = TaskText.UNHEALTHY.format();
            return exitCode == 0 ? unhealthy : TaskText.EXIT_BECAUSE.format(exitCode, unhealthy);
        }
        return exitCode == 0
                ? TaskText.UNHEALTHY_BECAUSE.format(output)
                : TaskText.UNHEALTHY_EXIT_BECAUSE.format(output, exitCode);
    }

    /// Ends a task after a host error: as rejected during preparation, otherwise as failed.
    private void onFailed(Id<Task> id, TaskStatus.Reason kind, String reason, Instant now) {
        LocalTask task = localTask(id);
        if (!tasks.containsKey(id)) {
            return;
        }
        boolean unprepared = task.phase() == LocalTask.Phase.PREPARING;
        TaskState state = unprepared ? TaskState.REJECTED : TaskState.FAILED;
        String message = unprepared ? "preparing" : "starting";
        update(
                id,
                task.withPhase(LocalTask.Phase.ENDED)
                        .withStatus(TaskStatus.of(now, state, message).withError(kind, reason), 0),
                now);
    }

    /// Handles the removal of a task's container, and drops the task's state unless the task is still assigned.
    private void onRemoved(Id<Task> id, Instant now) {
        LocalTask task = localTask(id);
        if (task.order().isPresent()) {
            update(id, task.withPhase(LocalTask.Phase.ENDED, "", 0), now);
        } else {
            tasks.remove(id);
            pendingReports.remove(id);
            pulls.forget(id);
            probes.forget(id);
            succession.forget(id);
        }
    }

    /// Stores a task's new state, emits the next action, and queues a status report if the status changed.
    private void update(Id<Task> id, LocalTask changed, Instant now) {
        Optional<TaskStatus> before = localTask(id).status();
        if (hasOrders && changed.phase() == LocalTask.Phase.STARTING && !isDesired(changed)) {
            effects.add(new AgentEffect.Abandon(id, changed.containerId()));
        }
        LocalTask next = changed.phase().isBusy() || !hasOrders ? changed : reconcileTask(id, changed, now);
        tasks.put(id, next);
        next.status()
                .filter(status -> !before.equals(Optional.of(status)))
                .ifPresent(status -> pendingReports.add(id, status));
    }

    /// Returns whether a task is assigned to this node, and is not meant to shut down.
    private static boolean isDesired(LocalTask task) {
        return task.order()
                .filter(order -> order.desired().compareTo(TaskState.RUNNING) <= 0)
                .isPresent();
    }

    /// Emits the next action towards a task's desired state, and returns the updated task.
    private LocalTask reconcileTask(Id<Task> id, LocalTask task, Instant now) {
        if (task.order().isEmpty()) {
            return stepTowardsRemoval(id, task);
        }
        Assignment order = task.order().get();
        return order.desired().compareTo(TaskState.RUNNING) <= 0 && !task.hasTerminalStatus()
                ? stepTowardsRunning(id, task, order, now)
                : stepTowardsShutdown(id, task, order, now);
    }

    /// Advances a task that should run by one step: prepares or starts the container, or stops an unhealthy
    /// container.
    private LocalTask stepTowardsRunning(Id<Task> id, LocalTask task, Assignment order, Instant now) {
        return switch (task.phase()) {
            case NOTHING -> {
                if (succession.mustDelayCreation(order, tasks)) {
                    awaitingVolumes.add(id);
                    yield task;
                }
                effects.add(new AgentEffect.Prepare(order));
                yield task.withPhase(LocalTask.Phase.PREPARING)
                        .withStatus(now, TaskState.PREPARING, "preparing", "", 0);
            }
            case PREPARED -> {
                if (order.desired().compareTo(TaskState.RUNNING) < 0) {
                    yield task.withStatus(now, TaskState.READY, "prepared", "", 0);
                }
                if (VolumeWriterExclusion.mustWait(order, tasks.values()) || succession.mustDelayStart(id, tasks)) {
                    awaitingVolumes.add(id);
                    yield task.withStatus(now, TaskState.READY, "prepared", "", 0);
                }
                effects.add(new AgentEffect.Start(id, task.containerId()));
                yield task.withPhase(LocalTask.Phase.STARTING).withStatus(now, TaskState.STARTING, "starting", "", 0);
            }
            case RUNNING -> {
                probes.begin(order, task.containerId()).ifPresent(effects::add);
                yield probes.isAwaited(id)
                        ? task.withProcessStatus(now)
                        : task.withStatus(now, TaskState.RUNNING, "started", "", 0);
            }
            case WARMING -> task.withProcessStatus(now);
            case UNHEALTHY -> requestStop(id, task.withUnhealthyStatus(), order, LocalTask.Phase.CONDEMNED);
            case PREPARING, STARTING, STOPPING, CONDEMNED, ENDED, REMOVING -> task;
        };
    }

    /// Advances a task that should stop by one step: stops a running container, or removes an unstarted container.
    private LocalTask stepTowardsShutdown(Id<Task> id, LocalTask task, Assignment order, Instant now) {
        return switch (task.phase()) {
            case WARMING, RUNNING, UNHEALTHY -> requestStop(id, task, order, LocalTask.Phase.STOPPING);
            case NOTHING -> task.withStatus(now, TaskState.SHUTDOWN, "shutdown", "", 0);
            case PREPARED -> {
                effects.add(new AgentEffect.Remove(id, task.containerId()));
                // The task keeps its addresses until it is removed.
                yield task.withPhase(LocalTask.Phase.REMOVING);
            }
            // A task that never ran ends when it is removed.
            case ENDED -> task.withStatus(now, TaskState.SHUTDOWN, "shutdown", "", 0);
            case PREPARING, STARTING, STOPPING, CONDEMNED, REMOVING -> task;
        };
    }

    /// Requests the stop of a task's container, with the service's stop signal and grace period. Returns the task
    /// in the phase `stopping`.
    private LocalTask requestStop(Id<Task> id, LocalTask task, Assignment order, LocalTask.Phase stopping) {
        ContainerSpec container = order.spec().containerSpec().orElseThrow();
        boolean isRemoved = order.desired() == TaskState.REMOVE;
        effects.add(new AgentEffect.Stop(id, task.containerId(), container.stopSignal(), container.grace(), isRemoved));
        return task.withPhase(stopping);
    }

    /// Advances a task that is no longer assigned by one step: first stops the container, then removes the
    /// container.
    private LocalTask stepTowardsRemoval(Id<Task> id, LocalTask task) {
        return switch (task.phase()) {
            case WARMING, RUNNING, UNHEALTHY -> {
                effects.add(new AgentEffect.Stop(id, task.containerId(), "", ContainerSpec.DEFAULT_GRACE));
                yield task.withPhase(LocalTask.Phase.STOPPING);
            }
            case NOTHING, PREPARED, ENDED -> {
                effects.add(new AgentEffect.Remove(id, task.containerId()));
                yield task.withPhase(LocalTask.Phase.REMOVING);
            }
            case PREPARING, STARTING, STOPPING, CONDEMNED, REMOVING -> task;
        };
    }

    /// Emits the task status reports whose batching delay has passed, if a session with the leader is open.
    private void sendDueReports(Instant now) {
        if (session.isEmpty()) {
            return;
        }
        List<Report> reports = new ArrayList<>();
        for (Id<Task> id : pendingReports.takeDue(now)) {
            localTask(id)
                    .status()
                    .ifPresent(status -> reports.add(new Report(
                            id,
                            probes.addResult(id, status)
                                    .withPull(pulls.resultOf(id))
                                    .withAnonymousVolumes(succession.volumesOf(id)))));
        }
        Report.partition(reports).forEach(message -> effects.add(new AgentEffect.SendReports(session, message)));
    }
}
