package io.panal.core.manager.volumes;

import io.panal.core.manager.allocator.SlotAddresses;
import io.panal.core.manager.scheduler.CopyNodes;
import io.panal.core.manager.scheduler.DisruptionBudget;
import io.panal.core.manager.turn.DeferredWork;
import io.panal.core.manager.turn.Turn;
import io.panal.core.model.Cluster;
import io.panal.core.model.Deployment;
import io.panal.core.model.Id;
import io.panal.core.model.Label;
import io.panal.core.model.Node;
import io.panal.core.model.Service;
import io.panal.core.model.Stored;
import io.panal.core.model.Task;
import io.panal.core.model.Volume;
import io.panal.core.store.Change;
import io.panal.core.store.Kind;
import io.panal.core.store.Mounts;
import io.panal.core.store.View;
import io.panal.core.volume.StandbyGroup;
import io.panal.core.volume.UnclaimedVolumes;
import io.panal.core.volume.VolumeClaims;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/// Reconciles pinned volumes in each turn of the leader. Examines the volumes that the turn's changes affect, the
/// volumes in a transfer, and all volumes once a minute.
public final class VolumeSteps {
    /// The extra weight of a volume change towards the batch size limit. A volume change takes about five times
    /// the work of a task change.
    static final int CHANGE_BYTES = 4 << 10;

    /// The names of the volumes that must be examined.
    private final NavigableSet<String> queued = new TreeSet<>();
    /// The names of the volumes whose backup or move is subject to a disruption budget.
    private final NavigableSet<String> disrupting = new TreeSet<>();

    /// The CPU-throttled queue of deployers' volumes that await examination.
    private final DeferredWork<String> deferred = new DeferredWork<>();
    /// The CPU-throttled queue of deployers' transfers that await the next step.
    private final DeferredWork<String> deferredTransfers = new DeferredWork<>();

    private final StandbySteps standbys = new StandbySteps();

    private Instant nextSweepAt = Instant.EPOCH;
    private Instant nextBudgetCheck = Instant.EPOCH;

    /// Creates an instance without the periodic sweep, which examines only the volumes that changes affect.
    public static VolumeSteps withoutSweep() {
        var steps = new VolumeSteps();
        steps.nextSweepAt = Instant.MAX;
        return steps;
    }

    /// Makes the next turn examine all volumes, for example because the last turn's changes may be lost.
    public void scheduleFullSweep() {
        nextSweepAt = Instant.EPOCH;
    }

    /// Returns when the volumes next need a turn; the epoch if work is queued.
    public Instant wakeAt() {
        if (!queued.isEmpty()) {
            return Instant.EPOCH;
        }
        return Collections.min(List.of(
                nextSweepAt,
                deferred.wakeAt(),
                deferredTransfers.wakeAt(),
                standbys.wakeAt(),
                disrupting.isEmpty() ? nextSweepAt : nextBudgetCheck));
    }

    /// Advances the running transfers, and examines the volumes that have changed or are due.
    ///
    /// Must run before the services are reconciled, so that a task on a drained node keeps running while the
    /// volume is copied.
    public void reconcile(Turn turn, UnclaimedVolumes unclaimed) {
        if (!nextSweepAt.isAfter(turn.now())) {
            turn.view().volumes().all().forEach(volume -> queued.add(volume.name()));
            turn.view().volumesMounted().forEach(queued::add);
            nextSweepAt = turn.wakeTimeFor(
                    turn.wallTime().truncatedTo(ChronoUnit.MINUTES).plus(Duration.ofMinutes(1)));
        }
        queued.addAll(standbys.takeDue(turn.now()));
        if (queued.isEmpty()
                && standbys.wakeAt().isAfter(turn.now())
                && deferred.isEmpty()
                && deferredTransfers.isEmpty()
                && turn.view().volumes().size() == 0
                && turn.view().volumesMounted().findAny().isEmpty()) {
            return;
        }
        for (Change change : turn.draft().changes()) {
            enqueueAffected(change, turn);
        }
        advanceTransfers(turn);
        examineQueued(turn, unclaimed);
        // A schedule also begins the backups of other volumes than the examined one.
        for (Change change : turn.draft().changes()) {
            if (change instanceof Change.Put(Volume volume) && needsDisruptionBudget(volume.name(), turn.view())) {
                disrupting.add(volume.name());
            }
        }
    }

    private void advanceTransfers(Turn turn) {
        boolean shouldEnqueue = !turn.draft().isEmpty() || deferredTransfers.isEmpty();
        for (String transfer : turn.view().transfers().toList()) {
            Optional<String> stack = turn.view().volumesInTransfer(transfer).stream()
                    .findFirst()
                    .flatMap(volume -> findDeployersStack(volume.name(), turn.view()));
            if (stack.isEmpty() && !turn.isFull()) {
                advanceTransfer(transfer, turn);
            } else if (stack.isPresent() && shouldEnqueue) {
                deferredTransfers.add(stack.get(), transfer);
            }
        }
        deferredTransfers.run(turn, transfer -> advanceTransfer(transfer, turn));
    }

    private void advanceTransfer(String transfer, Turn turn) {
        List<String> names = turn.view().volumesInTransfer(transfer).stream()
                .map(Volume::name)
                .toList();
        if (!names.isEmpty()) {
            Transfers.advance(transfer, turn);
        }
        if (turn.view().volumesInTransfer(transfer).isEmpty()) {
            // A drain may find another target before the services stop its tasks.
            queued.addAll(names);
        }
    }

    private void examineQueued(Turn turn, UnclaimedVolumes unclaimed) {

        while (!queued.isEmpty() && !turn.isFull()) {
            String name = queued.removeFirst();
            if (!deferred.contains(name)) {
                findDeployersStack(name, turn.view())
                        .ifPresentOrElse(
                                stack -> deferred.add(stack, name),
                                () -> examineUnlessQuarantined(name, turn, unclaimed));
            }
        }
        standbys.examineQueued(turn, unclaimed);
        deferred.run(turn, name -> examineGroup(name, turn, unclaimed));
    }

    /// Examines a deployer's volume together with the queued volumes of the same group, so that the common standby
    /// is examined only once.
    private void examineGroup(String name, Turn turn, UnclaimedVolumes unclaimed) {
        examineUnlessQuarantined(name, turn, unclaimed);
        for (String other : findStandbyGroupNames(name, turn.view())) {
            if (!turn.isFull() && deferred.remove(other)) {
                examineUnlessQuarantined(other, turn, unclaimed);
            }
        }
        standbys.examineQueued(turn, unclaimed);
    }

    private static Set<String> findStandbyGroupNames(String name, View view) {
        return view.volumeNamed(name)
                .flatMap(volume -> StandbyGroup.of(volume, view))
                .<Set<String>>map(group -> group.group().names())
                .orElse(Set.of());
    }

    private void examineUnlessQuarantined(String name, Turn turn, UnclaimedVolumes unclaimed) {
        turn.clearSuspect();
        if (turn.view().mounts().usersOf(name).stream().allMatch(user -> turn.tryWorkOn(user.service()))) {
            examine(name, turn, unclaimed);
            nextBudgetCheck = Instant.EPOCH;
        }
        if (needsDisruptionBudget(name, turn.view())) {
            disrupting.add(name);
        }
    }

    /// Returns the stack of a volume, or of the volume's first mount, if a deployer (non-admin user) may change
    /// that stack.
    private static Optional<String> findDeployersStack(String name, View view) {
        if (view.users().size() == 0) {
            return Optional.empty();
        }
        return view.volumeNamed(name)
                .map(Volume::labels)
                .or(() -> view.mounts().usersOf(name).stream()
                        .findFirst()
                        .map(user -> user.uses().getFirst().labels()))
                .map(labels -> labels.get(Deployment.STACK))
                .filter(stack -> !view.inStack(Kind.USER, stack).isEmpty());
    }

    /// Returns true if a volume of the service is on a drained node and is still queued for examination.
    /// Reconciling the service first would stop a task that should keep running while the volume is copied.
    public boolean awaitsEvacuation(Id<Service> service, View view) {
        return !deferred.isEmpty()
                && view.mounts()
                        .namesOf(service)
                        .filter(deferred::contains)
                        .flatMap(name -> view
                                .volumeNamed(name)
                                .filter(volume -> volume.transfer().isEmpty())
                                .flatMap(Volume::owner)
                                .flatMap(view.nodes()::find)
                                .stream())
                        .anyMatch(node -> node.spec().availability() == Node.Availability.DRAIN);
    }

    private static boolean needsDisruptionBudget(String name, View view) {
        return view.volumeNamed(name)
                .filter(volume -> volume.transfer().isPresent()
                        || volume.backups().current().isPresent())
                .filter(volume -> VolumeDisruptions.hasBudget(volume, view)
                        || volume.backups()
                                .current()
                                .filter(Volume.Run::awaitsBudget)
                                .isPresent())
                .isPresent();
    }

    /// Lets backups and replication rounds pause tasks, within the disruption budgets.
    ///
    /// Must run after the services are reconciled, so that a series of pauses cannot block an update forever.
    public void admitPauses(Turn turn) {
        admitBackups(turn);
        standbys.admitRounds(turn);
    }

    private void admitBackups(Turn turn) {
        if (disrupting.isEmpty() || nextBudgetCheck.isAfter(turn.now())) {
            return;
        }
        turn.clearSuspect();
        nextBudgetCheck = DisruptionBudget.retryAt(turn);
        View view = turn.view();
        disrupting.removeIf(name -> !needsDisruptionBudget(name, view));
        new VolumeDisruptions(turn)
                .admitBackupPauses(disrupting.stream()
                        .flatMap(name -> view.volumeNamed(name).stream())
                        .filter(volume -> volume.backups().current().isPresent())
                        .toList());
    }

    /// Queues the volumes that a state change affects, and aborts the rest of a transfer that has failed for one
    /// volume.
    private void enqueueAffected(Change change, Turn turn) {
        View before = turn.draft().base();
        switch (change) {
            case Change.Put(Volume volume) -> {
                queued.add(volume.name());
                // The volumes that moved together with one that has failed.
                volume.transfers().last().filter(last -> !last.isGood()).ifPresent(last -> Transfers.abort(last, turn));
            }
            case Change.Put(Task task) -> {
                if (!before.mounts().bySlot(task.serviceId()).isEmpty()
                        || task.fence().isPresent()) {
                    enqueueStandbyVolumes(task, turn.view());
                }
            }
            case Change.Put(Cluster _) -> {
                if (!CopyNodes.of(List.of(), before).equals(CopyNodes.of(List.of(), turn.view()))) {
                    scheduleFullSweep();
                }
            }
            case Change.Put(Stored<?> object) -> {
                enqueueVolumesOf(object, object instanceof Service ? turn.view() : before);
                before.find(Kind.of(object).name(), object.id().value())
                        .ifPresent(previous -> enqueueVolumesOf(previous, before));
            }
            case Change.Delete(String kind, String id) ->
                before.find(kind, id).ifPresent(previous -> enqueueVolumesOf(previous, before));
        }
    }

    /// Queues a changed task's volumes that have standbys, because lost writes are counted up to the task's end.
    private void enqueueStandbyVolumes(Task task, View view) {
        Collection<Volume> volumes = view.services().find(task.serviceId()).isPresent()
                ? VolumeClaims.of(task, view)
                : task.nodeId().map(view::volumesOn).orElse(List.of());
        volumes.stream()
                .filter(volume -> volume.transfers().standbys().isPresent())
                .forEach(volume -> queued.add(volume.name()));
    }

    private void enqueueVolumesOf(Stored<?> object, View view) {
        if (object instanceof Node node) {
            view.volumesOn(node.id()).forEach(volume -> queued.add(volume.name()));
        } else if (object instanceof Service service) {
            view.mounts().namesOf(service.id()).forEach(queued::add);
            SlotAddresses.volumesOf(service, view).forEach(volume -> queued.add(volume.name()));
        }
    }

    /// Pins the unpinned volumes of changed services to the node on which the single task is already running.
    ///
    /// Must run after the services are reconciled, so that a service scaled down to one replica has lost the other
    /// tasks.
    public void pinRunning(Turn turn, UnclaimedVolumes unclaimed) {
        if (turn.view().volumesMounted().findAny().isPresent()) {
            for (Change change : turn.draft().changes()) {
                if (change instanceof Change.Put(Service service) && turn.tryWorkOn(service.id())) {
                    turn.view().mounts().namesOf(service.id()).distinct().forEach(name -> pin(name, turn, unclaimed));
                }
            }
        }
    }

    /// Pins an unpinned volume to the node on which the volume's only task is already running.
    private static void pin(String name, Turn turn, UnclaimedVolumes unclaimed) {
        View view = turn.view();
        if (view.volumeNamed(name).isPresent() || turn.isFull()) {
            return;
        }
        for (Mounts.User user : view.mounts().usersOf(name)) {
            if (view.countOf(user.service()).live() == 0) {
                continue;
            }
            List<Task> live = VolumeClaims.pinnedTo(name, user, view).stream()
                    .filter(task -> task.isLive() && task.isAssigned())
                    .toList();
            Optional<Node> node =
                    live.size() == 1 ? live.getFirst().nodeId().flatMap(view.nodes()::find) : Optional.empty();
            if (node.isPresent() && !unclaimed.isShared(name, view)) {
                turn.put(Volume.create(turn.newId(), name, VolumeClaims.labels(name, view))
                        .pinnedTo(node.get()));
                return;
            }
        }
    }

    /// Reconciles one volume: pins or deletes the record, refreshes labels and reserved addresses, and handles
    /// backups, failback and evacuation.
    private void examine(String name, Turn turn, UnclaimedVolumes unclaimed) {
        View view = turn.view();
        Optional<Volume> found = view.volumeNamed(name);
        if (found.isEmpty()) {
            pin(name, turn, unclaimed);
            return;
        }
        Volume next = found.get();
        for (Volume.PreviousOwner previous : next.home().former()) {
            next = view.nodes().find(previous.node()).isEmpty() ? next.withoutPreviousOwner(previous.node()) : next;
        }
        if (next.transfers().standbys().isPresent()) {
            next = next.withStandbys(next.standbys()
                    .without(standby -> view.nodes().find(standby.node()).isEmpty()));
        }
        boolean isUsed = !view.mounts().usersOf(name).isEmpty();
        if (next.nodes().isEmpty() && canDeleteRecord(next, turn, unclaimed)) {
            turn.delete(Kind.VOLUME, next.id());
            return;
        }
        Map<String, String> labels = isUsed ? VolumeClaims.labels(name, view) : next.labels();
        next = labels.equals(next.labels()) ? next : next.withLabels(labels);
        next = SlotAddresses.reconcile(next, view);

        if (!next.equals(found.get())) {
            turn.put(next);
        }
        if (next.backups().current().isPresent()
                || next.backups().settledUntil().isPresent()
                || next.labels().containsKey(Label.BACKUP_TO.key())) {
            BackupRuns.reconcile(next, turn);
            next = turn.view().volumes().require(next.id());
        }
        Failbacks.reconcile(next, turn);
        Transfers.evacuate(turn.view().volumes().require(next.id()), turn);
        if (next.transfers().standbys().isPresent() || next.labels().containsKey(Label.VOLUME_STANDBY.key())) {
            standbys.enqueue(name);
        }
    }

    /// Returns true if the record of a volume without an owner may be deleted. The record stays while services
    /// wait for an owner, and for a minute after a failed restore, so that the client can read the error.
    private static boolean canDeleteRecord(Volume volume, Turn turn, UnclaimedVolumes unclaimed) {
        boolean hasJustFailed = volume.transfers()
                .last()
                .filter(last -> !last.isGood()
                        && turn.adjustForClockJumps(last.at())
                                .plus(Duration.ofMinutes(1))
                                .isAfter(turn.now()))
                .isPresent();
        return unclaimed.isShared(volume.name(), turn.view())
                || (VolumeClaims.users(volume.name(), turn.view()).isEmpty() && !hasJustFailed);
    }
}
