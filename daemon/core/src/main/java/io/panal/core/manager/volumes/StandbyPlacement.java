package io.panal.core.manager.volumes;

import io.panal.api.model.Condition;
import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.api.model.Standby;
import io.panal.api.model.Task;
import io.panal.api.model.TaskState;
import io.panal.api.model.Volume;
import io.panal.core.fence.Fences;
import io.panal.core.manager.scheduler.CopyNodes;
import io.panal.core.manager.scheduler.VolumeDestinations;
import io.panal.core.manager.turn.Turn;
import io.panal.core.store.View;
import io.panal.core.volume.StandbyGroup;
import io.panal.core.volume.UnclaimedVolumes;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// Assigns one standby (replica) to each group of volumes, on a node that could run the group's services after a
/// failover.
final class StandbyPlacement {
    /// The time for which a node may be unsuitable before a volume's standby replica is moved off that node. A
    /// reboot should not cause a new full copy.
    private static final Duration UNFIT_TIMEOUT = Duration.ofMinutes(2);

    /// The time for which a node that has refused a first copy stays the standby's node. Nodes that only seem to
    /// have room would otherwise pass the standby around without a break.
    private static final Duration REFUSAL_DELAY = Duration.ofSeconds(5);

    private StandbyPlacement() {}

    /// Returns the group's volumes with a common standby (replica on another node). Keeps the current standby,
    /// unless there is none or the node has been unsuitable too long.
    static List<Volume> assignStandby(StandbyGroup stored, Turn turn, UnclaimedVolumes disks) {
        View view = turn.view();
        // While the owner is lost, a standby may be the only copy.
        StandbyGroup group =
                Fallbacks.dropObsolete(stored.isLost(view) ? stored : withdrawForbidden(stored, view), view);
        Optional<Standby> current = group.standby();
        Optional<StandbyGroup> heir = Fallbacks.promise(group, turn, disks);
        if (heir.isPresent()) {
            return applyCommonStandby(
                    backdateOutage(heir.get(), current, turn), heir.get().standby(), turn);
        }
        if (group.isLost(view)) {
            return fallBackToPreviousStandby(group, view)
                    .orElseGet(() -> current.isEmpty() ? group.volumes() : applyCommonStandby(group, current, turn));
        }
        if (current.isPresent() && mustMakeRoom(current.get(), turn)) {
            return moveToRoom(group, turn, disks);
        }
        boolean stays = current.isPresent()
                && !isSwitchedOff(current.get().node(), view)
                && current.flatMap(Standby::unfitSince).stream()
                        .allMatch(since -> turn.adjustForClockJumps(since)
                                .plus(UNFIT_TIMEOUT)
                                .isAfter(turn.now()));
        return applyCommonStandby(
                group, stays ? current : chooseNewStandby(group, turn, disks).or(() -> current), turn);
    }

    /// Returns whether a node was drained and has then gone down, so that it is not expected back soon.
    private static boolean isSwitchedOff(Id<Node> id, View view) {
        return view.nodes()
                .find(id)
                .filter(node -> node.isDown() && node.spec().availability() == Node.Availability.DRAIN)
                .isPresent();
    }

    /// Dates the outage of an owner that is down from its beginning, for a standby that has appeared only since.
    /// The owner would otherwise get its grace period twice.
    ///
    /// @param replaced the standby that the volumes had before
    private static StandbyGroup backdateOutage(StandbyGroup group, Optional<Standby> replaced, Turn turn) {
        Optional<Node> owner = turn.view().nodes().find(group.owner()).filter(Node::isDown);
        if (owner.isEmpty()) {
            return group;
        }
        Instant since = replaced.flatMap(Standby::outage)
                .filter(outage -> outage.fault() == Standby.Fault.DOWN)
                .map(Standby.Outage::since)
                .orElse(owner.get().meta().updatedAt());
        boolean followsBlackout = group.lastWriteAt()
                .filter(at -> at.plus(Failovers.DETECTION_LAG).isBefore(since))
                .isPresent();
        var outage = new Standby.Outage(since, owner.get().isInPlannedStop(), Standby.Fault.DOWN, followsBlackout);
        Standby standby = group.standby().orElseThrow().withNodeHealth(true, Optional.of(outage), turn.now());
        return group.withVolumes(group.volumes().stream()
                .map(volume -> volume.withStandby(standby))
                .toList());
    }

    /// Returns whether a standby must leave its node now, because a round does not fit there.
    private static boolean mustMakeRoom(Standby standby, Turn turn) {
        return standby.lacksRoom()
                && (standby.copy().isPresent()
                        || !turn.adjustForClockJumps(
                                        standby.failure().orElseThrow().since())
                                .plus(REFUSAL_DELAY)
                                .isAfter(turn.now()));
    }

    /// Returns the volumes with their standby on a node that has room; the copy on the full node stays until the
    /// new one is whole. If no node has room, such an earlier copy gets the next round, which needs the least.
    private static List<Volume> moveToRoom(StandbyGroup group, Turn turn, UnclaimedVolumes disks) {
        Optional<Standby> next = chooseNewStandby(group, turn, disks);
        Optional<List<Volume>> earlier =
                next.isPresent() ? Optional.empty() : fallBackToPreviousStandby(group, turn.view());
        if (earlier.isEmpty()) {
            return applyCommonStandby(group, next.or(group::standby), turn);
        }
        return earlier.get().stream()
                .map(volume -> volume.withStandby(volume.standby().orElseThrow().withoutFailure()))
                .toList();
    }

    /// Retires the volumes' standby replicas on nodes that [CopyNodes] no longer allows. These nodes then delete
    /// the copies.
    private static StandbyGroup withdrawForbidden(StandbyGroup group, View view) {
        CopyNodes allowed = CopyNodes.of(group.volumes(), view);
        if (allowed.constraints().isEmpty()) {
            return group;
        }
        return group.withVolumes(group.volumes().stream()
                .map(volume ->
                        volume.withStandbys(volume.standbys().retire(standby -> !allowed.allows(standby.node(), view))))
                .toList());
    }

    /// Creates the record of a new standby replica on the best other node with enough disk space. Returns empty if
    /// no node is suitable, or if any node's Panal version is too old.
    private static Optional<Standby> chooseNewStandby(StandbyGroup group, Turn turn, UnclaimedVolumes disks) {
        View view = turn.view();
        if (!view.nodes().all().stream().allMatch(Fences::isSupportedBy)) {
            return Optional.empty();
        }
        Optional<Id<Node>> unfit = group.standby().map(Standby::node);
        CopyNodes allowed = CopyNodes.of(group.volumes(), view);
        return VolumeDestinations.forStandby(
                        group.group(),
                        node -> !node.equals(group.owner())
                                && !unfit.equals(Optional.of(node))
                                && allowed.allows(node, view)
                                && disks.hasRoom(node, group.sizeBytes()),
                        view)
                // A standby on a flapping node is only better than none.
                .filter(node -> unfit.isEmpty() || !node.isFlapping())
                .map(node -> Standby.create(
                        node.id(), turn.newId().value(), group.origin().name(), turn.now()));
    }

    /// Returns the volumes with an older, usable standby replica reinstated, if the owner node was lost before the
    /// current replica was complete.
    private static Optional<List<Volume>> fallBackToPreviousStandby(StandbyGroup group, View view) {
        if (group.copy().isPresent() || group.awaitsInheritance()) {
            return Optional.empty();
        }
        for (Standby previous : group.origin().standbys().previous()) {
            List<Volume> volumes = group.volumes().stream()
                    .flatMap(volume -> volume.standbys().previous().stream()
                            .filter(same -> same.id().equals(previous.id())
                                    && same.round().equals(previous.round()))
                            .map(volume::withStandby))
                    .toList();
            if (volumes.size() == group.volumes().size()
                    && Failovers.obstacle(new StandbyGroup(group.group(), volumes, group.interval()), view)
                            .isEmpty()) {
                return Optional.of(volumes);
            }
        }
        return Optional.empty();
    }

    /// Assigns the standby replica `common` to all volumes that are replicated together, and returns the updated
    /// volumes. Also records whether the replica's node is suitable, and any outage of the volumes' node. An empty
    /// `common` retires all existing replicas.
    private static List<Volume> applyCommonStandby(StandbyGroup group, Optional<Standby> common, Turn turn) {
        if (common.isEmpty()) {
            // Any existing standby belongs to a group that these volumes have left.
            return group.volumes().stream()
                    .map(volume -> volume.withStandbys(volume.standbys().retire(_ -> true)))
                    .toList();
        }
        View view = turn.view();
        Standby standby = common.get();
        boolean isFit = !standby.lacksRoom()
                && !group.awaitsInheritance()
                && view.nodes()
                        .find(standby.node())
                        .filter(node -> !node.isFlapping())
                        .filter(node -> VolumeDestinations.obstacle(group.group(), node, view)
                                .isEmpty())
                        .isPresent();
        Optional<Standby.Outage> outage = detectOwnerOutage(group, turn);
        return group.volumes().stream()
                .map(volume -> volume.withStandby(volume.standby()
                        .filter(known -> known.id().equals(standby.id()))
                        .orElseGet(standby::withoutCopy)
                        .withNodeHealth(isFit, outage, turn.now())))
                .toList();
    }

    /// Returns an outage record if the volumes' node is down or unhealthy, has a disk fault, or lacks the files;
    /// otherwise empty.
    private static Optional<Standby.Outage> detectOwnerOutage(StandbyGroup group, Turn turn) {
        View view = turn.view();
        return group.findFault(view)
                .or(() -> isImpaired(group, view) ? Optional.of(Standby.Fault.IMPAIRED) : Optional.empty())
                .map(fault -> new Standby.Outage(
                        turn.now(), Failovers.isOwnerInPlannedStop(group, view), fault, followsBlackout(group, turn)));
    }

    /// Returns whether the outage of the volumes' node looks like part of a cluster-wide power failure. The
    /// evidence is that the leader detected the outage only long after the last write, and that some writes are
    /// unreplicated.
    private static boolean followsBlackout(StandbyGroup group, Turn turn) {
        return group.copy().isPresent()
                && group.loss(turn.now()).isPositive()
                && group.lastWriteAt()
                        .filter(at -> at.plus(Failovers.DETECTION_LAG).isBefore(turn.now()))
                        .isPresent();
    }

    /// Returns whether a fault of the volumes' node keeps the tasks from working there, although the data is
    /// intact. A full disk or a broken overlay always counts, because both harm running tasks. Other faults count
    /// only while a task is waiting to start.
    private static boolean isImpaired(StandbyGroup group, View view) {
        Node owner = view.nodes().require(group.owner());
        boolean harmsRunningTasks = owner.conditions().stream()
                .filter(Condition::hindersTasks)
                .anyMatch(condition ->
                        condition.kind() == Condition.Kind.DISK || condition.kind() == Condition.Kind.PEERS);
        boolean blocksStart = group.desiredTasks(view).anyMatch(StandbyPlacement::awaitsStart)
                && (owner.isImpaired()
                        || VolumeDestinations.hostObstacle(group.group(), owner, view)
                                .isPresent());
        return harmsRunningTasks || blocksStart;
    }

    /// Returns whether a task has yet to start: the task has no process, and is neither running nor complete.
    private static boolean awaitsStart(Task task) {
        TaskState state = task.status().state();
        return state != TaskState.RUNNING
                && state != TaskState.COMPLETE
                && !task.status().hasProcess();
    }
}
