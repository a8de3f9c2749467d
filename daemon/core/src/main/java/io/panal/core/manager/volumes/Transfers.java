package io.panal.core.manager.volumes;

import io.panal.api.model.ContainerSpec;
import io.panal.api.model.Handover;
import io.panal.api.model.Id;
import io.panal.api.model.Label;
import io.panal.api.model.Node;
import io.panal.api.model.NodeStorage;
import io.panal.api.model.Service;
import io.panal.api.model.Task;
import io.panal.api.model.Volume;
import io.panal.api.model.VolumeSettings;
import io.panal.api.reason.VolumeCommandText;
import io.panal.api.volume.SystemPaths;
import io.panal.core.access.Stacks;
import io.panal.core.manager.scheduler.CopyNodes;
import io.panal.core.manager.scheduler.Members;
import io.panal.core.manager.scheduler.VolumeDestinations;
import io.panal.core.manager.turn.Turn;
import io.panal.core.store.View;
import io.panal.core.volume.AffectedVolumes;
import io.panal.core.volume.SoleWrite;
import io.panal.core.volume.StandbyGroup;
import io.panal.core.volume.VolumeClaims;
import io.panal.core.volume.VolumeWaits;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Starts volume moves and restores, and advances each transfer through the phases of copying, stopping the tasks,
/// and finishing.
public final class Transfers {
    /// The delay before a drain retries a failed volume move.
    private static final Duration RETRY_DELAY = Duration.ofSeconds(50);

    private Transfers() {}

    /// Returns the volumes that are not on the target node yet, out of a set of volumes that must stay together.
    public static List<Volume> volumesToMove(VolumeClaims.Group group, Id<Node> target, View view) {
        return AffectedVolumes.ofMove(group).volumes(view).stream()
                .filter(volume -> volume.owner().isPresent() && !volume.isOwnedBy(target))
                .toList();
    }

    /// Returns why a volume cannot leave the owner node now; empty if a move can start.
    public static Optional<String> obstacle(Volume volume, View view) {
        if (volume.transfer().isPresent()) {
            return Optional.of(VolumeCommandText.AWAIT_OR_END_TRANSFER.format(
                    VolumeWaits.describeTransfer(volume, view), volume.name()));
        }
        return VolumeWaits.explainUnreachable(volume, view)
                .or(() -> explainNotReady(volume))
                .or(() -> VolumeClaims.tasksMounting(volume, view).stream()
                        .filter(task -> task.isDesired() && !VolumeClaims.claims(task, volume, view))
                        .findFirst()
                        .map(task -> VolumeCommandText.SERVICE_WOULD_NOT_FOLLOW.format(
                                view.services().require(task.serviceId()).spec().name(),
                                volume.name(),
                                volume.home().hostname())));
    }

    /// Returns an error message if the owner's copy of the volume is not complete and ready; otherwise empty.
    public static Optional<String> explainNotReady(Volume volume) {
        Volume.Condition condition = volume.condition();
        String node = volume.home().hostname();
        if (!condition.notice().isEmpty()) {
            return Optional.of(
                    VolumeCommandText.VOLUME_NOT_READY_YET_BECAUSE.format(volume.name(), node, condition.notice()));
        }
        return condition.state() == Volume.State.PRESENT
                ? Optional.empty()
                : Optional.of(VolumeCommandText.VOLUME_NOT_READY_YET.format(volume.name(), node));
    }

    /// Starts moving a volume off a drained node, or records why the volume cannot move. A volume with automatic
    /// failover also leaves a failed disk this way, if the standby replica cannot take over.
    static void evacuate(Volume volume, Turn turn) {
        View view = turn.view();
        boolean isDrained = volume.owner()
                .flatMap(view.nodes()::find)
                .filter(node -> node.spec().availability() == Node.Availability.DRAIN
                        && node.status().state() == Node.State.READY
                        && !node.isInPlannedStop())
                .isPresent();
        boolean hasFailedDisk = VolumeWaits.findDiskFault(volume, view).equals(Optional.of(Volume.DiskFault.FAILED));
        if (!(isDrained || hasFailedDisk)
                || volume.transfer().isPresent()
                || explainNotReady(volume).isPresent()) {
            return;
        }
        Optional<StandbyGroup> standby = StandbyGroup.of(volume, view);
        boolean isAutomatic = standby.filter(StandbyGroup::isAutomatic).isPresent();
        boolean canHandOver =
                standby.filter(group -> Failovers.canHandOver(group, view)).isPresent();
        boolean mustLeaveDisk = hasFailedDisk && isAutomatic;
        boolean isRescuedByStandby = mustLeaveDisk && canHandOver;
        if (isRescuedByStandby || !(mustLeaveDisk || (isDrained && movesAtDrain(volume, view)))) {
            return;
        }
        Optional<Volume.Outcome> failed = volume.transfers().last().filter(last -> !last.isGood());
        if (failed.filter(last -> retryAt(volume, last, turn).isAfter(turn.now()))
                .isPresent()) {
            return;
        }
        VolumeClaims.Group group = VolumeClaims.group(volume.name(), view);
        String avoided = failed.map(Volume.Outcome::result).orElse("");
        Optional<Node> standbyNode = standby.flatMap(StandbyGroup::standby)
                .filter(known -> canHandOver
                        && !hasFailedDisk
                        && (known.failure().isEmpty() || !known.node().value().equals(avoided)))
                .flatMap(known -> view.nodes().find(known.node()))
                .filter(CopyNodes.of(group.volumes(view), view)::allows);
        Optional<Node> target = standbyNode
                .or(() -> VolumeDestinations.forEvacuation(group, avoided, view))
                .filter(node -> !volume.isOwnedBy(node.id()));
        if (isBetterLeft(group, target, view)) {
            return;
        }
        List<Volume> moving =
                target.map(node -> volumesToMove(group, node.id(), view)).orElse(List.of());
        Optional<String> refusal = target.isEmpty()
                ? Optional.of(explainNoTarget(volume, group, view))
                : moving.stream()
                        .flatMap(member -> obstacle(member, view)
                                .or(() -> standby.isPresent()
                                        ? Optional.empty()
                                        : checkCompanionMovesAtDrain(member, volume))
                                .stream())
                        .findFirst()
                        // The label that allows a failover has accepted that bind mounts stay behind.
                        .or(() -> isAutomatic ? Optional.empty() : checkWritableBindMounts(group, volume, view));
        if (refusal.isEmpty() && standbyNode.isPresent()) {
            Handovers.begin(standby.orElseThrow(), turn.newId().value(), Handover.Cause.DRAIN, turn);
        } else if (refusal.isEmpty()) {
            begin(
                    moving,
                    Volume.Transfer.start(
                            turn.newId().value(), target.orElseThrow().id(), Optional.empty()),
                    turn);
        } else if (!failed.map(Volume.Outcome::error).equals(refusal)) {
            turn.put(volume.withTransferEnded(new Volume.Outcome(turn.newId().value(), turn.now(), refusal.get(), "")));
        }
    }

    /// Returns the error message, with a remedy, for a volume that must leave a node but has no suitable
    /// destination.
    private static String explainNoTarget(Volume volume, VolumeClaims.Group group, View view) {
        return VolumeDestinations.forGroup(group, "", view)
                        .filter(node -> !volume.isOwnedBy(node.id()))
                        .isPresent()
                ? VolumeCommandText.NO_ALLOWED_NODE_SUITS.format(Label.VOLUME_COPY_NODES, volume.name())
                : VolumeCommandText.NO_OTHER_NODE_SUITS.format(volume.name());
    }

    /// Returns when the automatic move of a volume off its node (evacuation) may be retried after a failed or
    /// cancelled attempt. The volume's tasks stay stopped until then.
    private static Instant retryAt(Volume volume, Volume.Outcome last, Turn turn) {
        View view = turn.view();
        Instant end = turn.adjustForClockJumps(last.at());
        if (last.result().isEmpty()) {
            return end;
        }
        if (volume.transfers().standbys().isEmpty() || !last.isFailed()) {
            return end.plus(RETRY_DELAY);
        }
        boolean hasJustReturned =
                VolumeClaims.tasksMounting(volume, view).stream().anyMatch(Task::hasExtendedLease);
        boolean targetIsUnfit = view.nodes().find(new Id<>(last.result())).stream()
                .allMatch(target -> VolumeDestinations.obstacle(VolumeClaims.group(volume.name(), view), target, view)
                        .isPresent());
        return hasJustReturned || targetIsUnfit ? end : end.plus(Failovers.HANDOVER_RETRY_DELAY);
    }

    /// Returns whether a volume moves to another node when the owner node is drained. The result depends on the
    /// volume's label and standby replica.
    public static boolean movesAtDrain(Volume volume, View view) {
        return StandbyGroup.of(volume, view)
                .map(StandbyGroup::movesAtDrain)
                .orElseGet(() -> VolumeSettings.of(volume).movesAtDrain());
    }

    /// Returns true if a clustered service's volumes should stay on the drained node, because there is no target
    /// or the target would get too many replicas.
    ///
    /// A cluster is safer with one member down than with two members on one node, and needs no copy when the node
    /// returns.
    private static boolean isBetterLeft(VolumeClaims.Group group, Optional<Node> target, View view) {
        return group.services().stream()
                .filter(service -> service.spec().maxUnavailable().isPresent()
                        && service.spec().replicas() > 1)
                .anyMatch(service -> target.isEmpty() || Members.wouldCrowd(service, target.get(), view));
    }

    /// Returns an error message if `companion` must move together with `volume`, but is not labelled to move when
    /// the node is drained.
    private static Optional<String> checkCompanionMovesAtDrain(Volume companion, Volume volume) {
        return VolumeSettings.of(companion).movesAtDrain()
                ? Optional.empty()
                : Optional.of(VolumeCommandText.COMPANION_LACKS_LABEL.format(
                        companion.name(), volume.name(), Label.VOLUME_MOVE));
    }

    /// Starts the same transfer for all these volumes. The caller must have validated the transfer.
    public static void begin(List<Volume> volumes, Volume.Transfer transfer, Turn turn) {
        volumes.forEach(volume -> turn.put(volume.withTransfer(transfer)));
    }

    /// Sets the phase of each volume's running move or restore.
    static void enterPhase(List<Volume> volumes, Volume.Phase phase, Turn turn) {
        volumes.forEach(volume ->
                turn.put(volume.withTransfer(volume.transfer().orElseThrow().withPhase(phase))));
    }

    /// Returns an error message if a service of the group writes to a host directory that a move would leave
    /// behind; otherwise empty.
    public static Optional<String> checkWritableBindMounts(VolumeClaims.Group group, Volume volume, View view) {
        NodeStorage owner =
                volume.owner().flatMap(view.nodes()::find).map(Node::storage).orElse(NodeStorage.NONE);
        return group.services().stream()
                .flatMap(service -> Stream.concat(writtenPaths(service), volumesOnDisk(service, owner))
                        .map(path -> VolumeCommandText.BIND_WOULD_STAY.format(
                                service.spec().name(), path, volume.home().hostname(), volume.name())))
                .findFirst();
    }

    /// Returns the names of a service's volumes whose driver options name a directory or disk of this node.
    private static Stream<String> volumesOnDisk(Service service, NodeStorage node) {
        return SoleWrite.of(service, service.spec().taskTemplate(), 1).stream()
                .filter(write -> write.staysOn(node, service.spec()))
                .map(SoleWrite::source);
    }

    /// Returns the host directories in which a service may keep data: the sources of writable bind mounts, except
    /// system paths.
    public static Stream<String> writtenPaths(Service service) {
        return service.spec().mounts().stream()
                .filter(mount -> mount.isBind() && !mount.readOnly() && !SystemPaths.isSystemPath(mount.source()))
                .map(ContainerSpec.Mount::source);
    }

    /// Aborts a transfer for all affected volumes. The owners stay the same, and the tasks restart on the owner
    /// nodes.
    public static void abort(Volume.Outcome outcome, Turn turn) {
        for (Volume volume : List.copyOf(turn.view().volumesInTransfer(outcome.id()))) {
            // A last round relies on stopped tasks, so it ends with its handover.
            Volume ended = volume.handover().isPresent() && volume.standby().isPresent()
                    ? volume.withStandby(volume.standby().get().withRoundCancelled())
                    : volume;
            turn.put(ended.withTransferEnded(outcome));
        }
    }

    /// Advances a transfer to the next phase if the current phase is complete, or aborts the transfer after a
    /// failure.
    static void advance(String id, Turn turn) {
        View view = turn.view();
        List<Volume> volumes = List.copyOf(view.volumesInTransfer(id));
        if (volumes.isEmpty()) {
            return;
        }
        Volume.Transfer transfer = volumes.getFirst().transfer().orElseThrow();
        if (transfer.isFailback()) {
            Failbacks.advance(volumes, turn);
            return;
        }
        if (transfer.handover().isPresent()) {
            Handovers.advance(volumes, turn);
            return;
        }
        List<String> together = jointlyRestoredNames(transfer);
        List<Volume> all = together.isEmpty()
                ? volumes
                : together.stream()
                        .flatMap(name -> view.volumeNamed(name).stream())
                        .toList();
        Optional<Volume> droppedOut = all.stream()
                .filter(volume -> volume.transfer()
                        .filter(other -> jointlyRestoredNames(other).equals(together))
                        .isEmpty())
                .findFirst();
        if (droppedOut.isPresent() || all.size() < together.size()) {
            abort(outcomeAfterCompanionEnded(droppedOut, transfer, turn), turn);
            return;
        }
        boolean isDone = all.stream()
                .allMatch(volume -> volume.transfer().orElseThrow().progress().isDone());
        Optional<String> failure = all.stream()
                .flatMap(volume -> findNodeFailure(volume, view).stream())
                .findFirst()
                .or(() -> isDone ? revalidateMove(volumes, transfer, view) : Optional.empty());
        if (failure.isPresent()) {
            abort(
                    new Volume.Outcome(
                            id, turn.now(), failure.get(), transfer.target().value()),
                    turn);
            return;
        }
        switch (transfer.phase()) {
            case COPYING -> {
                if (isDone
                        && all.stream()
                                .allMatch(volume -> volume.backups().current().isEmpty())
                        // A restore must work when the other members are lost.
                        && (transfer.backup().isPresent() || new VolumeDisruptions(turn).tryDisrupt(all))) {
                    enterPhase(all, Volume.Phase.STOPPING, turn);
                    advance(id, turn);
                }
            }
            case STOPPING -> {
                if (all.stream().allMatch(volume -> isStopped(volume, view))) {
                    onTasksStopped(all, transfer, turn);
                }
            }
            case FINISHING -> {
                if (isDone) {
                    commit(volumes, turn);
                }
            }
        }
    }

    /// Returns the names of the volumes in the same all-or-nothing restore; empty for any other transfer.
    private static List<String> jointlyRestoredNames(Volume.Transfer transfer) {
        return transfer.backup().map(Volume.RestoreSource::together).orElse(List.of());
    }

    /// Returns the outcome for a restore that must end because another volume of the same joint restore has failed
    /// or was cancelled.
    private static Volume.Outcome outcomeAfterCompanionEnded(
            Optional<Volume> droppedOut, Volume.Transfer transfer, Turn turn) {
        Optional<Volume.Outcome> cause =
                droppedOut.flatMap(volume -> volume.transfers().last());
        String target = transfer.target().value();
        if (cause.filter(last -> last.ending() == Volume.Ending.CANCELLED).isPresent()) {
            return Volume.Outcome.ofCancellation(transfer.id(), turn.now(), target);
        }
        String error = VolumeCommandText.COMPANION_NOT_RESTORED.format(
                droppedOut.map(Volume::name).orElse(VolumeCommandText.ANOTHER_VOLUME.format()),
                cause.filter(Volume.Outcome::isFailed)
                        .map(Volume.Outcome::error)
                        .orElse(VolumeCommandText.TRY_AGAIN.format()));
        return new Volume.Outcome(transfer.id(), turn.now(), error, target);
    }

    /// Returns whether a volume move or restore has finished waiting for the volume's tasks to stop. Also true if
    /// the owner node is down: a restore does not wait for a lost node, because the user has given up that node's
    /// data.
    static boolean isStopped(Volume volume, View view) {
        return !isUp(volume.owner(), view)
                || VolumeClaims.tasksMounting(volume, view).stream()
                        .noneMatch(task -> VolumeClaims.claims(task, volume, view));
    }

    /// Completes a restore, or starts the final copy of a move, once the volumes' tasks have stopped.
    private static void onTasksStopped(List<Volume> volumes, Volume.Transfer transfer, Turn turn) {
        if (transfer.backup().isPresent()) {
            commit(volumes, turn);
        } else {
            enterPhase(volumes, Volume.Phase.FINISHING, turn);
        }
    }

    /// Makes the transfer's target node the owner of each volume, and records the move.
    private static void commit(List<Volume> volumes, Turn turn) {
        View view = turn.view();
        for (Volume volume : volumes) {
            Volume.Transfer transfer = volume.transfer().orElseThrow();
            Volume next = volume.completeTransfer(view.nodes().require(transfer.target()), turn.now());
            turn.put(transfer.backup().isEmpty() ? Fallbacks.record(volume, next, view, turn) : next);
            MoveDecisions.explain(volume, view).ifPresent(turn::decide);
        }
    }

    /// Returns true if the ID is present, and the node exists and is not down.
    static boolean isUp(Optional<Id<Node>> node, View view) {
        return node.flatMap(view.nodes()::find).filter(found -> !found.isDown()).isPresent();
    }

    /// Returns an error message if a transfer's target node is down, or if a move's source is down or has lost the
    /// volume.
    private static Optional<String> findNodeFailure(Volume volume, View view) {
        Volume.Transfer transfer = volume.transfer().orElseThrow();
        if (!isUp(Optional.of(transfer.target()), view)) {
            return Optional.of(
                    VolumeCommandText.TARGET_WENT_DOWN.format(VolumeWaits.hostname(transfer.target(), view)));
        }
        return transfer.backup().isPresent()
                        || (isUp(volume.owner(), view) && volume.condition().state() == Volume.State.PRESENT)
                ? Optional.empty()
                : Optional.of(VolumeCommandText.SOURCE_WENT_DOWN_OR_LOST.format(
                        volume.home().hostname(), volume.name()));
    }

    /// Returns an error message if a change since the start of the move would keep the volumes' services from
    /// running on the target node.
    static Optional<String> revalidateMove(List<Volume> volumes, Volume.Transfer transfer, View view) {
        if (transfer.backup().isPresent()) {
            return Optional.empty();
        }
        Node target = view.nodes().require(transfer.target());
        Set<Id<Volume>> moving = volumes.stream().map(Volume::id).collect(Collectors.toCollection(TreeSet::new));
        Set<String> checked = new TreeSet<>();
        for (Volume volume : volumes) {
            if (checked.contains(volume.name())) {
                continue;
            }
            VolumeClaims.Group group = VolumeClaims.group(volume.name(), view);
            checked.addAll(group.names());
            Optional<String> reason = volumesToMove(group, target.id(), view).stream()
                    .filter(other -> !moving.contains(other.id()))
                    .findFirst()
                    // The viewers of this volume may not see another stack's names.
                    .map(other -> Stacks.of(other, view).equals(Stacks.of(volume, view))
                            ? "volume " + other.name()
                            : VolumeCommandText.HIDDEN_VOLUME.format())
                    .map(other -> VolumeCommandText.NEW_COMPANION.format(other, volume.name()))
                    .or(() -> VolumeDestinations.validateTarget(group, target, view));
            if (reason.isPresent()) {
                return reason;
            }
        }
        return Optional.empty();
    }
}
