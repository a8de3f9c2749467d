package io.panal.core.manager.volumes;

import io.panal.api.model.Cluster;
import io.panal.api.model.Deployment;
import io.panal.api.model.Id;
import io.panal.api.model.Label;
import io.panal.api.model.Node;
import io.panal.api.model.Service;
import io.panal.api.model.Standby;
import io.panal.api.model.Stored;
import io.panal.api.model.Task;
import io.panal.api.model.Volume;
import io.panal.core.manager.allocator.SlotAddresses;
import io.panal.core.manager.scheduler.CopyNodes;
import io.panal.core.manager.scheduler.DisruptionBudget;
import io.panal.core.manager.turn.DeferredWork;
import io.panal.core.manager.turn.Turn;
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

/// Reconciles node-pinned volumes in each pass of the leader's loop. Examines the volumes that the pass's changes
/// affect, the volumes in a transfer, and all volumes once a minute.
public final class VolumeSteps {
    /// The extra weight of a volume change towards the batch size limit. A volume change takes about five times
    /// the work of a task change.
    static final int CHANGE_BYTES = 4 << 10;

    /// The names of the volumes that await reconciliation.
    private final NavigableSet<String> queued = new TreeSet<>();
    /// The names of the volumes whose backup or move is subject to a disruption budget.
    private final NavigableSet<String> disrupting = new TreeSet<>();

    /// The names of deployers' volumes that await reconciliation. This queue limits the CPU time that the leader
    /// spends on such volumes.
    private final DeferredWork<String> deferred = new DeferredWork<>();
    /// The CPU-throttled queue of deployers' volume moves and restores that await the next step, by transfer ID.
    private final DeferredWork<String> deferredTransfers = new DeferredWork<>();

    /// Reconciles the volumes' standby replicas: placement, replication and failover.
    private final StandbySteps standbys = new StandbySteps();

    /// The time of the next periodic examination of all volumes; [Instant#MAX] if disabled.
    private Instant nextSweepAt = Instant.EPOCH;
    /// The time at which running backups are next checked against the services' limits of unavailable replicas.
    private Instant nextBudgetCheck = Instant.EPOCH;

    /// Creates a reconciler that examines only the volumes affected by changes, and skips the periodic check of
    /// all volumes.
    public static VolumeSteps withoutSweep() {
        var steps = new VolumeSteps();
        steps.nextSweepAt = Instant.MAX;
        return steps;
    }

    /// Makes the next turn examine all volumes, for example because the last pass's changes may be lost.
    public void scheduleFullSweep() {
        nextSweepAt = Instant.EPOCH;
    }

    /// Returns when the volumes next need a turn; [Instant#EPOCH] if work is queued.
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

    /// Advances each running volume move or restore. Transfers in deployers' stacks pass through a CPU-throttled
    /// queue.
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

    /// Advances the move or restore with this ID, and queues the volumes for reconciliation once the transfer has
    /// ended.
    private void advanceTransfer(String transfer, Turn turn) {
        List<String> names = turn.view().volumesInTransfer(transfer).stream()
                .map(Volume::name)
                .toList();
        if (!names.isEmpty() && names.stream().noneMatch(turn::isVolumeSetAside)) {
            Transfers.advance(transfer, turn);
        }
        if (turn.view().volumesInTransfer(transfer).isEmpty()) {
            // A drain may find another target before the services stop its tasks.
            queued.addAll(names);
        }
    }

    /// Reconciles the queued volumes until the Raft batch is full. Volumes of deployers pass through a
    /// CPU-throttled queue.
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

    /// Reconciles a deployer's volume, and the queued volumes that are replicated together with that volume. The
    /// common standby replica is thus examined only once.
    private void examineGroup(String name, Turn turn, UnclaimedVolumes unclaimed) {
        examineUnlessQuarantined(name, turn, unclaimed);
        for (String other : findStandbyGroupNames(name, turn.view())) {
            if (!turn.isFull() && deferred.remove(other)) {
                examineUnlessQuarantined(other, turn, unclaimed);
            }
        }
        standbys.examineQueued(turn, unclaimed);
    }

    /// Returns the names of all volumes that are replicated together with this volume; empty if the volume is not
    /// replicated.
    private static Set<String> findStandbyGroupNames(String name, View view) {
        return view.volumeNamed(name)
                .flatMap(volume -> StandbyGroup.of(volume, view))
                .<Set<String>>map(group -> group.group().names())
                .orElse(Set.of());
    }

    /// Reconciles a volume, unless a service that mounts the volume is quarantined. The leader quarantines (skips)
    /// a service that has caused an exception.
    private void examineUnlessQuarantined(String name, Turn turn, UnclaimedVolumes unclaimed) {
        if (turn.tryWorkOnVolume(name)) {
            examine(name, turn, unclaimed);
            nextBudgetCheck = Instant.EPOCH;
        }
        if (needsDisruptionBudget(name, turn.view())) {
            disrupting.add(name);
        }
    }

    /// Returns the stack to which a volume belongs, but only if a deployer may change that stack. For a volume
    /// that is not in the cluster state, the first mount's labels name the stack.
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
                .filter(stack -> !view.usersDeploying(stack).isEmpty());
    }

    /// Returns whether a service's reconciliation must wait until the leader has decided on moving the service's
    /// volume off a drained node. Reconciling the service first would stop a task that should keep running while
    /// the volume is copied.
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

    /// Returns true if the volume has a running transfer or backup that must respect a service's limit of
    /// unavailable replicas.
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

    /// Approves the waiting volume backups and replications that need to pause tasks, as far as each service's
    /// limit of unavailable replicas allows.
    ///
    /// Must run after the services are reconciled, so that a series of pauses cannot block a service update
    /// forever.
    public void admitPauses(Turn turn) {
        admitBackups(turn);
        standbys.admitRounds(turn);
    }

    /// Periodically grants or revokes running backups' permission to pause tasks, according to the services'
    /// limits of unavailable replicas.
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
                if (object instanceof Node node) {
                    enqueueStandbysOn(node, before);
                }
                enqueueVolumesOf(object, object instanceof Service ? turn.view() : before);
                before.find(Kind.of(object).name(), object.id().value())
                        .ifPresent(previous -> enqueueVolumesOf(previous, before));
            }
            case Change.Delete(String kind, String id) ->
                before.find(kind, id).ifPresent(previous -> enqueueVolumesOf(previous, before));
        }
    }

    /// Queues the replicated volumes of a changed task for reconciliation. A task's end matters to these volumes,
    /// because the period of writes lost in a failover is measured up to that time.
    private void enqueueStandbyVolumes(Task task, View view) {
        Collection<Volume> volumes = view.services().find(task.serviceId()).isPresent()
                ? VolumeClaims.of(task, view)
                : task.nodeId().map(view::volumesOn).orElse(List.of());
        volumes.stream()
                .filter(volume -> volume.transfers().standbys().isPresent())
                .forEach(volume -> queued.add(volume.name()));
    }

    /// Queues the volumes whose standbys are on a node, if that node has gone down or has returned.
    private void enqueueStandbysOn(Node node, View before) {
        if (before.nodes()
                .find(node.id())
                .filter(known -> known.isDown() != node.isDown())
                .isPresent()) {
            before.volumes().all().stream()
                    .filter(volume -> volume.standby().map(Standby::node).equals(Optional.of(node.id())))
                    .forEach(volume -> queued.add(volume.name()));
        }
    }

    /// Queues the volumes of a node or service for reconciliation. Ignores other kinds of objects.
    private void enqueueVolumesOf(Stored<?> object, View view) {
        if (object instanceof Node node) {
            view.volumesOn(node.id()).forEach(volume -> queued.add(volume.name()));
        } else if (object instanceof Service service) {
            view.mounts().namesOf(service.id()).forEach(queued::add);
            SlotAddresses.volumesOf(service, view).forEach(volume -> queued.add(volume.name()));
        }
    }

    /// Binds unassigned volumes to the node on which their service's only task already runs. Examines only the
    /// services that this turn has changed.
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

    /// Pins a volume that belongs to no node yet to the node where the volume's only task already runs.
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

    /// Reconciles one named volume. Binds a new volume to a node, deletes an obsolete volume record, and refreshes
    /// labels and reserved IP addresses. Also handles backups, moves back to a previous node (failback), and moves
    /// off the current node (evacuation).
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

    /// Returns whether a volume that no node stores may be removed from the cluster state. The volume stays while
    /// services wait for a node to be chosen. The volume also stays for a minute after a failed restore, so that
    /// the client can read the error.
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
