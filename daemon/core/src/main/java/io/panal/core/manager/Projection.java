package io.panal.core.manager;

import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.api.model.Service;
import io.panal.api.model.Task;
import io.panal.api.model.TaskState;
import io.panal.api.model.TaskStatus;
import io.panal.api.model.Volume;
import io.panal.api.model.VolumeUse;
import io.panal.core.ClockJumps;
import io.panal.core.fence.Fences;
import io.panal.core.manager.dispatcher.Dispatcher;
import io.panal.core.manager.dispatcher.LeaseGrants;
import io.panal.core.manager.orchestrator.ReleaseVerdicts;
import io.panal.core.manager.orchestrator.Rollouts;
import io.panal.core.manager.scheduler.DisruptionBudget;
import io.panal.core.manager.scheduler.NodeSuitability;
import io.panal.core.manager.turn.Agenda;
import io.panal.core.manager.turn.IdGenerator;
import io.panal.core.manager.turn.Limits;
import io.panal.core.manager.turn.Moment;
import io.panal.core.manager.turn.Turn;
import io.panal.core.manager.volumes.VolumeSteps;
import io.panal.core.store.View;
import io.panal.core.volume.VolumeClaims;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// Simulates the failure or drain of a node, to predict where the node's tasks and volumes would move. Runs the
/// leader's real steps on a state that is never committed.
///
/// Only the nodes are simulated: each task starts or stops as ordered, and each volume copy succeeds.
public final class Projection {
    /// Limits the turns of a simulated drain. A drain needs a few passes for each replica of a clustered service,
    /// and for each phase of a volume move.
    private static final int TURNS_MAX = 64;

    /// The leader's default limits with a practically unbounded batch size, because simulated changes need not fit
    /// in a Raft log entry.
    private static final Limits LIMITS = Limits.DEFAULT.withBatchChanges(1 << 24);

    /// The node whose failure or drain is simulated.
    private final Node node;
    /// The time at which the simulated failure or drain starts.
    private final Instant begin;
    /// The node's live tasks before the simulated failure or drain.
    private final List<Task> tasks;
    /// The services with tasks or volumes on the node; the simulation reconciles only these services.
    private final Set<Id<Service>> services = new LinkedHashSet<>();
    /// Generates deterministic IDs for the tasks that the simulation creates.
    private final IdGenerator names = new IdGenerator(0);
    /// The simulated leader's in-memory state between turns.
    private final TurnSteps.LeaderState memory;
    /// The hypothetical cluster state in which a node's failure or drain is simulated. The state is never
    /// committed.
    private View view;
    /// The simulated time since the node's failure or drain began.
    private Duration elapsed = Duration.ZERO;

    private Projection(Node node, View view, Instant now) {
        this.node = node;
        this.view = view;
        begin = now;
        tasks = tasksOn(node, view);
        memory = new TurnSteps.LeaderState(
                new Agenda(),
                new Rollouts(),
                new Dispatcher(LIMITS, now),
                VolumeSteps.withoutSweep(),
                new MemberReconciler(),
                ReleaseVerdicts.withoutPolling());
        Map<String, Volume.Content> shared = new TreeMap<>();
        for (Task task : tasks) {
            services.add(task.serviceId());
            VolumeClaims.uses(task, view).stream()
                    .filter(use -> isShared(use, view))
                    .forEach(use -> shared.put(use.name(), Volume.Content.SHARED));
        }
        memory.dispatcher().unclaimed().recordVolumes(node.id(), shared);
        for (Volume volume : view.volumesOn(node.id())) {
            view.mounts().usersOf(volume.name()).forEach(user -> services.add(user.service()));
        }
    }

    /// Returns the tasks that a node is running or starting, except tasks of removed services.
    public static List<Task> tasksOn(Node node, View view) {
        return view.tasksOn(node.id()).stream()
                .filter(task -> task.isLive()
                        && task.isAssigned()
                        && view.services().find(task.serviceId()).isPresent())
                .toList();
    }

    /// Returns whether a scheduled task's volume is on shared storage, such as a manually created NFS volume.
    ///
    /// Nodes report this fact only to the leader. The result is therefore inferred from the cluster state: the
    /// leader would have bound any other volume to the task's node.
    public static boolean isShared(VolumeUse use, View view) {
        return use.isPinned() && view.volumeNamed(use.name()).isEmpty();
    }

    /// Returns all tasks that have the same service, slot and job iteration as `task`.
    public static Stream<Task> tasksInSameSlot(Task task, View view) {
        return view.tasksIn(task.serviceId(), task.origin().slot(), task.isGlobal() ? task.slotName() : "").stream()
                .filter(other -> other.origin().jobIteration() == task.origin().jobIteration());
    }

    /// Predicts the cluster state after a node's failure. The prediction is for the time when the node is marked
    /// as down, and tasks with split-brain protection may be replaced.
    public static View ofDeath(Node node, View view, Instant now) {
        return new Projection(node, view, now).simulateNodeFailure();
    }

    /// Predicts the cluster state after a drain of the node has progressed as far as possible.
    public static View ofDrain(Node node, View view, Instant now) {
        return new Projection(node, view, now).simulateDrain();
    }

    /// Simulates marking the node as down and waiting out the split-brain protection, and returns the resulting
    /// cluster state.
    private View simulateNodeFailure() {
        elapsed = LIMITS.kernelTimeout();
        runTurn(turn -> turn.put(node.withState(Node.State.DOWN, "").withStopAnnouncedAt(Optional.empty())));
        List<Task> leased = view.tasksOn(node.id()).stream()
                .filter(task -> task.isLeased() && !task.isEnded())
                .toList();
        if (!leased.isEmpty() || !view.volumesOn(node.id()).isEmpty()) {
            elapsed = Fences.LEASE.plus(Fences.MARGIN);
            Instant expiry = begin.plus(Fences.LEASE);
            runTurn(turn -> leased.forEach(task -> LeaseGrants.endExpiredTask(
                    task.withFence(task.fence().map(fence -> fence.withLeaseExpired(expiry))), view, turn)));
        }
        return view;
    }

    /// Simulates draining the node until nothing changes any more, and returns the resulting cluster state.
    private View simulateDrain() {
        Node.NodeSpec spec = node.spec();
        runTurn(turn -> turn.put(
                node.withSpec(new Node.NodeSpec(spec.name(), spec.labels(), spec.role(), Node.Availability.DRAIN))));
        Duration pause = servicesWithDisruptionBudget()
                .map(DisruptionBudget::monitorPeriod)
                .max(Comparator.naturalOrder())
                .orElse(Duration.ZERO)
                .plusSeconds(1);
        long version = -1;
        for (int turns = 0; turns < TURNS_MAX && version != view.version(); turns++) {
            version = view.version();
            elapsed = elapsed.plus(pause);
            runTurn(this::simulateNodeReports);
        }
        return view;
    }

    /// Returns the simulated services that limit how many replicas may be unavailable at once.
    private Stream<Service> servicesWithDisruptionBudget() {
        return services.stream()
                .map(view.services()::require)
                .filter(service -> service.spec().maxUnavailable().isPresent());
    }

    /// Simulates reports from working nodes: tasks reach the desired state, and running backups, replications and
    /// volume transfers end.
    private void simulateNodeReports(Turn turn) {
        for (Task task :
                tasks.stream().flatMap(first -> tasksInSameSlot(first, view)).toList()) {
            TaskState goal = task.isDesired() ? TaskState.RUNNING : TaskState.SHUTDOWN;
            boolean isNodeUp = task.nodeId()
                    .flatMap(view.nodes()::find)
                    .filter(host -> !host.isDown())
                    .isPresent();
            if (isNodeUp
                    && task.isAssigned()
                    && !task.isEnded()
                    && task.desiredState() != TaskState.READY
                    && task.status().state() != goal
                    && !(task.isDesired()
                            && NodeSuitability.expectedRejection(task, view).isPresent())) {
                TaskStatus status = TaskStatus.of(turn.now(), goal, "");
                turn.put(task.withReportedStatus(task.status()
                        .containerStatus()
                        .map(status::withContainer)
                        .orElse(status)));
            }
        }
        // Another member that is paused also delays a drain.
        Set<Volume> volumes = new LinkedHashSet<>(view.volumesOn(node.id()));
        servicesWithDisruptionBudget()
                .flatMap(service -> view.mounts().namesOf(service.id()))
                .flatMap(name -> view.volumeNamed(name).stream())
                .forEach(volumes::add);
        for (Volume volume : volumes) {
            Optional<Volume.Run> backup = volume.backups().current();
            if (backup.isPresent()) {
                turn.put(volume.withBackups(volume.backups()
                        .withRunEnded(Volume.Outcome.ofCancellation(backup.get().id(), turn.now(), ""))));
            } else if (volume.runningRound().isPresent()) {
                turn.put(volume.withStandby(volume.standby()
                        .orElseThrow()
                        .withRoundSucceeded(Duration.ZERO, Duration.ZERO, "", turn.now())));
            } else {
                volume.transfer()
                        .filter(transfer -> !transfer.progress().isDone())
                        .ifPresent(transfer ->
                                turn.put(volume.withTransfer(transfer.withProgress(new Volume.Progress(0, 0, true)))));
            }
        }
    }

    /// Applies simulated changes, and runs one turn. Timeouts elapse, but the time of day is frozen, so that no
    /// schedule fires.
    private void runTurn(Consumer<Turn> simulatedChanges) {
        var turn = new Turn(view, new Moment(begin.plus(elapsed), ClockJumps.NONE, elapsed), names, LIMITS);
        turn.restrictToServices(services::contains);
        simulatedChanges.accept(turn);
        memory.agenda().advanceTo(turn.now());
        Instant _ = TurnSteps.decide(turn, memory);
        view = turn.view();
    }
}
