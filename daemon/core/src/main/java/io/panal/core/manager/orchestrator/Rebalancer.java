package io.panal.core.manager.orchestrator;

import io.panal.api.model.Id;
import io.panal.api.model.Meta;
import io.panal.api.model.Node;
import io.panal.api.model.Rebalance;
import io.panal.api.model.Service;
import io.panal.api.model.ServiceSpec;
import io.panal.api.model.ServiceSpec.UpdateConfig;
import io.panal.api.model.Task;
import io.panal.api.model.TaskState;
import io.panal.api.model.Volume;
import io.panal.api.model.VolumeSettings;
import io.panal.api.model.VolumeUse;
import io.panal.api.reason.ServiceCheckText;
import io.panal.api.volume.SystemPaths;
import io.panal.core.decision.Decision;
import io.panal.core.fence.Fences;
import io.panal.core.manager.scheduler.DisruptionBudget;
import io.panal.core.manager.scheduler.RebalancePlanner;
import io.panal.core.manager.scheduler.Scheduler;
import io.panal.core.manager.turn.Plan;
import io.panal.core.manager.turn.Turn;
import io.panal.core.manager.volumes.Transfers;
import io.panal.core.store.View;
import io.panal.core.volume.AnonymousVolumes;
import io.panal.core.volume.LocalData;
import io.panal.core.volume.VolumeClaims;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Moves a service's tasks to other nodes as planned in a [Rebalance], following the service's update config.
///
/// The rebalancer keeps no state between turns, and never changes the spec. If moved tasks fail, the failure
/// actions `pause` and `rollback` both end the rebalance, and the remaining tasks stay in place.
public final class Rebalancer {
    /// The delay before an automatic rebalance retries a target node after a failed move, unless the node has
    /// changed.
    private static final Duration RETRY_DELAY = Duration.ofMinutes(10);

    /// The service whose tasks are being moved.
    private final Service service;
    /// The stored record of the running rebalance, with the planned moves and the start time.
    private final Rebalance rebalance;
    /// The snapshot of the cluster state at the start of this step.
    private final View view;
    /// The current turn, which supplies the time and new IDs.
    private final Turn turn;
    /// Collects the cluster state changes that this turn of the rebalance plans.
    private final Plan.Builder plan;
    /// Replaces the moved tasks by the rules of a rolling update.
    private final Updater updater;
    /// The planned task moves, by slot number.
    private final Map<Integer, Rebalance.Move> moves = new TreeMap<>();
    /// The original tasks that the rebalance replaces with tasks on other nodes.
    private final NavigableSet<Id<Task>> tasksToMove = new TreeSet<>();

    /// The preview of a rebalance: the task moves that would happen.
    ///
    /// @param staying the reason, per service, why tasks cannot move, whether or not the tasks are well placed
    public record Proposal(RebalancePlanner.Moves moves, NavigableMap<Id<Service>, String> staying) {}

    private Rebalancer(Service service, Rebalance rebalance, Turn turn) {
        this.service = service;
        this.rebalance = rebalance;
        this.view = turn.view();
        this.turn = turn;
        this.plan = turn.newPlan();
        for (Rebalance.Move move : rebalance.moves()) {
            moves.put(move.slot(), move);
            tasksToMove.add(move.task());
        }
        this.updater = new Updater(service, turn, new OutdatedTasks(view, service, tasksToMove), plan);
    }

    /// Computes which tasks a rebalance would move, without changing the state.
    ///
    /// @param serviceIds the services whose tasks may move; empty for all
    public static Proposal propose(List<Id<Service>> serviceIds, View view) {
        NavigableMap<Id<Service>, List<Task>> movable = new TreeMap<>();
        NavigableMap<Id<Service>, String> staying = new TreeMap<>();
        for (Service service : view.services().all()) {
            boolean isReplicated = service.spec().mode() instanceof ServiceSpec.Mode.Replicated;
            if (serviceIds.isEmpty() ? !isReplicated : !serviceIds.contains(service.id())) {
                continue;
            }
            Optional<String> obstacle = isReplicated
                    ? findBlocker(service, view)
                    : Optional.of(ServiceCheckText.ONLY_REPLICATED_MOVES.format());
            if (obstacle.isPresent()) {
                staying.put(service.id(), obstacle.get());
                continue;
            }
            Map<Boolean, List<Task>> byPin =
                    steadyTasks(service, view).collect(Collectors.partitioningBy(task -> isPinned(task, view)));
            movable.put(service.id(), byPin.getOrDefault(false, List.of()));
            if (!byPin.getOrDefault(true, List.of()).isEmpty()) {
                staying.put(
                        service.id(),
                        byPin.getOrDefault(true, List.of()).stream()
                                        .allMatch(task -> AnonymousVolumes.hasData(task, view))
                                ? ServiceCheckText.ANONYMOUS_FILES_WOULD_STAY.format()
                                : ServiceCheckText.PINNED_TO_VOLUMES.format());
            }
        }
        return new Proposal(RebalancePlanner.plan(movable, view), staying);
    }

    /// Returns the service's running tasks that are not being replaced.
    private static Stream<Task> steadyTasks(Service service, View view) {
        return Slot.of(view.tasksOf(service.id())).values().stream()
                .filter(slot -> slot.desired().size() == 1 && slot.isRunning())
                .map(slot -> slot.desired().getFirst());
    }

    /// Returns true if node-local volumes prevent moving the task to another node.
    ///
    /// Volumes do not prevent the move if they can move with the task. For that, the service must have a
    /// disruption budget, no other task may need the volumes, and no files may stay behind.
    private static boolean isPinned(Task task, View view) {
        if (LocalData.of(task, view).isPresent() || AnonymousVolumes.hasData(task, view)) {
            return true;
        }
        List<Volume> volumes = VolumeClaims.of(task, view);
        if (volumes.isEmpty()
                || view.services()
                        .require(task.serviceId())
                        .spec()
                        .maxUnavailable()
                        .isEmpty()) {
            return !volumes.isEmpty();
        }
        VolumeClaims.Group group = VolumeClaims.group(volumes.getFirst().name(), view);
        return group.services().size() > 1
                || !VolumeClaims.pinningUses(task, view).stream().allMatch(VolumeUse::isOfSlot)
                || Transfers.checkWritableBindMounts(group, volumes.getFirst(), view)
                        .isPresent();
    }

    /// Automatically moves apart replicas that needlessly share a node. Applies only to a service with a
    /// disruption budget, and only while all replicas are healthy. Moves only volumes that a node drain may move
    /// too.
    static Plan spreadMembers(Service service, Turn turn) {
        View view = turn.view();
        if (service.spec().maxUnavailable().isEmpty()
                || view.countOf(service.id()).running() < service.spec().replicas()
                || view.loads().shares(service.id()).size() >= service.spec().replicas()
                || findBlocker(service, view).isPresent()) {
            return Plan.NOTHING;
        }
        List<Task> tasks = steadyTasks(service, view).toList();
        List<Task> movable =
                tasks.stream().filter(task -> canMoveAutomatically(task, view)).toList();
        List<Rebalance.Move> moves = RebalancePlanner.planSpread(service, movable, view).stream()
                .filter(move -> !isInRetryDelay(move.to(), service, turn))
                .toList();
        if (moves.isEmpty() || tasks.stream().anyMatch(task -> hasVolumeInTransfer(task, view))) {
            return Plan.NOTHING;
        }
        Plan.Builder plan = turn.newPlan();
        if (DisruptionBudget.of(service, turn).areAllAvailable() && plan.hasRoom()) {
            plan.put(service.withRebalance(Rebalance.start(moves, turn.now())));
            turn.decide(new Decision.RebalanceStart(service, moves.size(), Decision.Initiator.LEADER));
        }
        plan.recheckAt(DisruptionBudget.retryAt(turn));
        return plan.build();
    }

    /// Returns true if all data that the task writes would move with the task. An unpinned volume or a bind mount
    /// would be empty on another node.
    private static boolean canMoveAutomatically(Task task, View view) {
        List<Volume> volumes = VolumeClaims.of(task, view);
        long written = view.revisionOf(task).spec().mounts().stream()
                .filter(mount ->
                        !mount.readOnly() && !mount.source().isEmpty() && !SystemPaths.isSystemPath(mount.source()))
                .count();
        return !isPinned(task, view)
                && written <= VolumeClaims.pinningUses(task, view).size()
                && volumes.stream().allMatch(volume -> VolumeSettings.of(volume).movesAtDrain());
    }

    /// Returns true if a volume of the task is being moved or restored.
    private static boolean hasVolumeInTransfer(Task task, View view) {
        return VolumeClaims.of(task, view).stream()
                .anyMatch(volume -> volume.transfer().isPresent());
    }

    /// Returns whether an automatic rebalance must wait before moving a task to the target node. The wait applies
    /// if a recent rebalance caused a task failure, or already tried this node and the node has not changed since.
    private static boolean isInRetryDelay(Id<Node> target, Service service, Turn turn) {
        Meta changed = turn.view().nodes().require(target).meta();
        return service.rebalance()
                .filter(last -> turn.adjustForClockJumps(last.startedAt())
                        .plus(RETRY_DELAY)
                        .isAfter(turn.now()))
                .filter(last -> causedTaskFailure(last, service, turn.view())
                        || (changed.updatedAt().isBefore(last.startedAt())
                                && last.moves().stream()
                                        .anyMatch(move -> move.to().equals(target))))
                .isPresent();
    }

    /// Returns whether the last rebalance appears to have made a task fail: the rebalance was aborted, and a task
    /// created since the rebalance began has failed.
    ///
    /// The next rebalance is then delayed for all target nodes. Otherwise a failing replica would move back and
    /// forth between two nodes without a pause.
    private static boolean causedTaskFailure(Rebalance last, Service service, View view) {
        return !last.message().isEmpty()
                && view.failuresOf(service.revision()).stream().anyMatch(last::isCreatedSinceStart);
    }

    /// Returns why the service cannot be rebalanced now; empty if a rebalance may start.
    private static Optional<String> findBlocker(Service service, View view) {
        if (service.rebalanceUnderWay().isPresent()) {
            return Optional.of(ServiceCheckText.EARLIER_REBALANCE_RUNS.format());
        }
        if (service.updateStatus()
                .filter(status -> status.completedAt().isEmpty())
                .isPresent()) {
            return Optional.of(ServiceCheckText.UPDATE_NOT_COMPLETED.format());
        }
        return Dependencies.findUnmet(service, view)
                .map(Dependencies.UnmetDependency::sentence)
                .map(reason -> ServiceCheckText.NEW_TASKS_WOULD_NOT_START.format(reason));
    }

    /// Starts a user's rebalance, with the moves that [#propose] computes.
    ///
    /// @param serviceIds the services whose tasks may move; empty for all
    public static void begin(List<Id<Service>> serviceIds, Turn turn) {
        propose(serviceIds, turn.view()).moves().byService().forEach((id, moves) -> {
            Service service = turn.view().services().require(id);
            turn.put(service.withRebalance(Rebalance.start(moves, turn.now())));
            turn.decide(new Decision.RebalanceStart(service, moves.size(), Decision.Initiator.USER));
        });
    }

    /// Plans the next moves of the service's running rebalance, or ends the rebalance if an update has begun.
    ///
    /// @param slots all slots of the service
    static Plan reconcile(Service service, Collection<Slot> slots, Turn turn) {
        if (service.rebalanceUnderWay().isEmpty()) {
            return Plan.NOTHING;
        }
        var rebalancer = new Rebalancer(service, service.rebalanceUnderWay().get(), turn);
        List<Slot> moving = slots.stream()
                .filter(slot -> rebalancer.moves.containsKey(slot.key().number()))
                .toList();
        if (Updater.isUnderWay(service) || Updater.isDue(service, slots, turn)) {
            rebalancer.end(moving, ServiceCheckText.UPDATE_HAS_BEGUN.format());
        } else {
            rebalancer.advance(moving);
        }
        return rebalancer.plan.build();
    }

    /// Starts as many moves as the update parallelism allows, or ends the rebalance after a failure or the last
    /// move.
    private void advance(List<Slot> slots) {
        UpdateConfig rules = service.spec().updateConfig().orElse(ServiceSpec.DEFAULT_UPDATE);
        Duration monitor = Updater.monitorPeriod(rules);
        List<Updater.SlotProgress> tried = new ArrayList<>();
        List<Slot> remaining = new ArrayList<>();
        for (Slot slot : slots) {
            Updater.SlotProgress progress = updater.progressOf(slot, rebalance.startedAt());
            if (progress.attempt().isPresent()) {
                tried.add(progress);
            } else if (canMove(slot)) {
                remaining.add(slot);
            }
        }
        Optional<Task> failed = updater.decisiveFailure(rules, tried, moves.size());
        failed.ifPresent(this::returnVolumes);
        Optional<String> failure = failed.map(task -> ServiceCheckText.TASK_FAILED_ON_NEW_NODE.format(
                        task.id(),
                        task.status().err().isEmpty()
                                ? task.status().message()
                                : task.status().err()))
                .or(() -> slots.stream().flatMap(this::volumeMoveErrors).findFirst())
                .or(() -> remaining.isEmpty()
                        ? Optional.empty()
                        : Dependencies.findUnmet(service, view).map(Dependencies.UnmetDependency::sentence));
        if (failure.isPresent() || (remaining.isEmpty() && updater.countBusySlots(tried, monitor) == 0)) {
            end(
                    slots,
                    failure.orElse(
                            tried.size() < slots.size() ? ServiceCheckText.REBALANCE_PLAN_OUTDATED.format() : ""));
            return;
        }
        slots.stream().filter(slot -> slot.desired().size() > 1).forEach(this::finishStartFirst);
        long atOnce = rules.parallelism() == 0 ? Long.MAX_VALUE : rules.parallelism();
        long free = atOnce - updater.countBusySlots(tried, rules.delay().orElse(Duration.ZERO));
        if (remaining.stream()
                .anyMatch(slot -> !VolumeClaims.of(slot.newest(), view).isEmpty())) {
            // A transfer would outlive a failed rebalance, so the previous member must first prove itself.
            free = Math.min(free, 1 - updater.countBusySlots(tried, monitor));
        }
        for (int i = 0; i < remaining.size() && i < free && plan.hasRoom(); i++) {
            move(remaining.get(i), rules.order());
        }
    }

    /// Starts moving one replica: replaces the task directly, or transfers the task's volumes so that the task
    /// follows.
    private void move(Slot slot, ServiceSpec.Order order) {
        List<Volume> volumes = VolumeClaims.of(slot.desired().getFirst(), view);
        if (volumes.isEmpty()) {
            if (updater.replace(slot, order)) {
                // The next turn shows whether the new task has got a node.
                plan.recheckAt(turn.now());
            }
        } else if (canTransfer(volumes)) {
            transfer(
                    volumes,
                    Objects.requireNonNull(moves.get(slot.key().number())).to());
        } else {
            plan.recheckAt(DisruptionBudget.retryAt(turn));
        }
    }

    /// Moves a failed task's volumes back to the original node. Otherwise the volumes would permanently tie the
    /// replica to the node on which the replica fails.
    private void returnVolumes(Task failed) {
        Rebalance.Move move = Objects.requireNonNull(moves.get(failed.origin().slot()));
        List<Volume> volumes = VolumeClaims.of(failed, view);
        if (volumes.stream().allMatch(volume -> volume.isOwnedBy(move.to()))
                && canTransfer(volumes)
                && fitsOn(move.from())
                && plan.hasRoom()) {
            transfer(volumes, move.from());
        }
    }

    /// Returns true if the list is not empty, and every volume can start moving to another node now.
    private boolean canTransfer(List<Volume> volumes) {
        return !volumes.isEmpty()
                && volumes.stream()
                        .allMatch(volume -> Transfers.obstacle(volume, view).isEmpty());
    }

    /// Plans one joint move of the volumes to the target node.
    private void transfer(List<Volume> volumes, Id<Node> target) {
        var transfer = Volume.Transfer.start(turn.newId().value(), target, Optional.empty());
        volumes.forEach(volume -> plan.put(volume.withTransfer(transfer)));
    }

    /// Returns an error message for each of the slot's volumes that has failed to move during this rebalance.
    private Stream<String> volumeMoveErrors(Slot slot) {
        return VolumeClaims.of(slot.newest(), view).stream()
                .flatMap(volume -> volume
                        .transfers()
                        .last()
                        .filter(last -> !last.isGood() && last.at().isAfter(rebalance.startedAt()))
                        .map(last -> ServiceCheckText.VOLUME_DID_NOT_MOVE.format(volume.name(), last.error()))
                        .stream());
    }

    /// Returns true if the task in the slot's planned move is still running and movable, and the target node still
    /// has room.
    private boolean canMove(Slot slot) {
        Rebalance.Move move = Objects.requireNonNull(moves.get(slot.key().number()));
        return slot.isRunning()
                && slot.desired().stream().allMatch(task -> task.id().equals(move.task()) && !isPinned(task, view))
                && fitsOn(move.to());
    }

    /// Returns true if the scheduler could place another task of the service on the node.
    private boolean fitsOn(Id<Node> node) {
        return Scheduler.fitsOn(
                view.nodes().find(node).stream().toList(), view.revisions().require(service.revision()), view);
    }

    /// Completes a start-first move: stops the old task once the new task runs, or stops the new task if no node
    /// accepts the new task.
    private void finishStartFirst(Slot slot) {
        Task fresh = slot.desired().getLast();
        boolean isRefused = fresh.status().state() == TaskState.PENDING
                && (!fresh.status().err().isEmpty()
                        || service.spec().isFenced()
                        || Fences.predecessor(fresh, view).isPresent());
        if ((isRefused || fresh.status().state() == TaskState.RUNNING) && plan.hasRoom()) {
            stopSpareTask(slot);
        }
    }

    /// Stops the surplus task of a replica that has two tasks during a move between nodes: the old task if the new
    /// task is ready, and otherwise the new task.
    private void stopSpareTask(Slot slot) {
        Task fresh = slot.desired().getLast();
        Task spare = fresh.status().isReady() ? slot.desired().getFirst() : fresh;
        plan.put(spare.withDesiredState(TaskState.SHUTDOWN));
    }

    /// Ends the rebalance, leaving one task in each slot.
    ///
    /// @param reason the cause of an early end; empty on success
    private void end(List<Slot> slots, String reason) {
        for (Slot slot : slots) {
            if (slot.desired().size() > 1
                    && tasksToMove.contains(slot.desired().getFirst().id())
                    && plan.hasRoom()) {
                stopSpareTask(slot);
            }
        }
        if (plan.hasRoom()) {
            plan.put(service.withRebalance(rebalance.finish(reason)));
        }
    }
}
