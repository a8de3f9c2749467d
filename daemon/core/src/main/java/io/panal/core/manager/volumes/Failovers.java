package io.panal.core.manager.volumes;

import io.panal.api.model.Handover;
import io.panal.api.model.Label;
import io.panal.api.model.Node;
import io.panal.api.model.Standby;
import io.panal.api.model.Standbys;
import io.panal.api.model.Task;
import io.panal.api.model.TaskState;
import io.panal.api.model.TaskStatus;
import io.panal.api.model.Volume;
import io.panal.api.reason.StandbyText;
import io.panal.api.reason.VolumeCommandText;
import io.panal.api.text.Durations;
import io.panal.core.decision.Decision;
import io.panal.core.decision.VolumeReason;
import io.panal.core.fence.Fences;
import io.panal.core.manager.scheduler.CopyNodes;
import io.panal.core.manager.scheduler.VolumeDestinations;
import io.panal.core.manager.turn.Turn;
import io.panal.core.store.View;
import io.panal.core.volume.AwaitedNodes;
import io.panal.core.volume.BackupDependency;
import io.panal.core.volume.StandbyGroup;
import io.panal.core.volume.VolumeWaits;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Optional;

/// Decides when a volume fails over to the standby (the replica on another node), and performs the failover. The
/// table in `docs/reference/standby.md` lists the cases.
public final class Failovers {
    /// The delay before a failover after a cluster-wide power failure. Servers that regain power together differ
    /// by about this much in boot time.
    private static final Duration BLACKOUT_GRACE = Duration.ofMinutes(1);

    /// The delay before volumes fail over from a node that is unhealthy or has a stalled disk. The delay outlasts
    /// a load spike, or a disk freeze for a snapshot.
    private static final Duration IMPAIRMENT_GRACE = Duration.ofSeconds(30);

    /// The longest time that a new leader is expected to need to mark a lost node as down. Counted from the expiry
    /// of the node's task leases (permissions to run).
    static final Duration DETECTION_LAG = Duration.ofSeconds(12);

    /// The delay before retrying a failed switchover of volumes to the standby replica.
    static final Duration HANDOVER_RETRY_DELAY = Duration.ofSeconds(10);

    /// The delay between attempts to move volumes off an impaired node, because each attempt stops services that
    /// may partly work.
    private static final Duration EVACUATION_RETRY_DELAY = Duration.ofMinutes(10);

    /// The time after a flapping node's return in which a handover may begin. A later one would more likely be cut
    /// off by the next outage.
    private static final Duration FRESH_RETURN = Duration.ofSeconds(8);

    /// The delay between attempts to leave a flapping node, so that they do not take all the time in which the
    /// service could work. A node that has been up for this long is left at any moment.
    private static final Duration FLAPPING_RETRY_DELAY = Duration.ofMinutes(1);

    private Failovers() {}

    /// Returns why the volumes could not fail over to the standby replica if the owner node were lost; empty if a
    /// failover is possible.
    public static Optional<String> obstacle(StandbyGroup group, View view) {
        Optional<Node> node = group.standby().map(Standby::node).flatMap(view.nodes()::find);
        if (node.isEmpty()) {
            return Optional.of(StandbyText.NO_NODE_HAS_STANDBY.format());
        }
        if (group.copy().isEmpty()) {
            return Optional.of(StandbyText.COPY_NOT_WHOLE.format(node.get().hostname()));
        }
        return obstacleOn(node.get(), group, view);
    }

    /// Returns why a whole copy on `node` could not bring the volumes' services back; empty if it could.
    public static Optional<String> obstacleOn(Node node, StandbyGroup group, View view) {
        return AwaitedNodes.explain(group.origin(), view)
                .or(() -> VolumeDestinations.obstacle(group.group(), findTasksNode(node, group, view), view));
    }

    /// Returns the node that would run the tasks after a failover to `node`. That is `node` itself, unless it is
    /// drained: then it takes over without a task, and its drain moves the volumes on.
    private static Node findTasksNode(Node node, StandbyGroup group, View view) {
        boolean passesOn = node.spec().availability() == Node.Availability.DRAIN
                && node.status().state() == Node.State.READY
                && !node.isInPlannedStop()
                && node.diskFault().isEmpty()
                && group.movesAtDrain()
                && (group.isAutomatic()
                        || Transfers.checkWritableBindMounts(group.group(), group.origin(), view)
                                .isEmpty());
        if (!passesOn) {
            return node;
        }
        CopyNodes allowed = CopyNodes.of(group.volumes(), view);
        return VolumeDestinations.forStandby(
                        group.group(), other -> !other.equals(group.owner()) && allowed.allows(other, view), view)
                .orElse(node);
    }

    /// Returns why the volume would not fail over automatically if the owner node were lost at `now`; empty if
    /// nothing prevents the failover.
    public static Optional<String> obstacleToAuto(Volume volume, View view, Instant now) {
        Optional<StandbyGroup> group = StandbyGroup.of(volume, view);
        return group.isEmpty()
                ? Optional.of(StandbyText.HAS_NO_STANDBY.format())
                : obstacleToAuto(group.get(), view, now);
    }

    /// Returns why the volumes would not fail over automatically, such as a missing label, a writer without
    /// split-brain protection, or too much data loss. Returns empty if nothing prevents the failover.
    public static Optional<String> obstacleToAuto(StandbyGroup group, View view, Instant now) {
        if (!group.isAutomatic()) {
            return Optional.of(StandbyText.LACKS_FAILOVER_LABEL.format(Label.VOLUME_FAILOVER));
        }
        return obstacle(group, view)
                .or(() -> findUnfencedWriter(group, view))
                .or(() -> findImagePullFailure(group))
                .or(() -> VolumeDestinations.pendingCheck(
                        group.group(),
                        findTasksNode(
                                view.nodes()
                                        .require(group.standby().orElseThrow().node()),
                                group,
                                view),
                        view))
                .or(() -> explainExcessiveLoss(group, now));
    }

    /// Returns the error if the node with the volumes' standby replica could not pull the services' images.
    ///
    /// A failover would then lose data, and the service would not start even when the previous node returns. A
    /// user may still force a failover: the error may be stale, because only replication updates the error.
    private static Optional<String> findImagePullFailure(StandbyGroup group) {
        return group.copy().flatMap(Standby.Copy::imagePullFailure).map(notice -> notice.replace("`", ""));
    }

    /// Describes a service that writes to the volumes without split-brain protection (a fence), and so would keep
    /// writing on a node that is merely partitioned.
    public static Optional<String> findUnfencedWriter(StandbyGroup group, View view) {
        return group.writers(view).stream()
                .filter(task -> !task.isLeased())
                .flatMap(task -> view.services().find(task.serviceId()).stream())
                .findFirst()
                .map(service ->
                        StandbyText.UNFENCED_WRITER.format(service.spec().name()));
    }

    /// Returns a message if a failover now would lose more writes than [Label#VOLUME_FAILOVER_LOSS] allows;
    /// otherwise empty.
    private static Optional<String> explainExcessiveLoss(StandbyGroup group, Instant now) {
        Duration loss = group.loss(now);
        if (loss.compareTo(group.acceptedLoss()) <= 0) {
            return Optional.empty();
        }
        return Optional.of(StandbyText.LOSS_TOO_LARGE.format(
                Standby.describeLoss(loss),
                Label.VOLUME_FAILOVER_LOSS,
                Durations.format(group.acceptedLoss().toNanos())));
    }

    /// Returns true if the volumes' owner node has announced a stop and is within the grace period, which suspends
    /// automatic failover.
    public static boolean isOwnerInPlannedStop(StandbyGroup group, View view) {
        return view.nodes().find(group.owner()).filter(Node::isInPlannedStop).isPresent();
    }

    /// Returns whether a lossless switchover of the volumes to the standby replica is possible. Assumes that the
    /// current node can still replicate the last changes.
    static boolean canHandOver(StandbyGroup group, View view) {
        return obstacleToHandover(group, view)
                        .or(() -> findImagePullFailure(group))
                        .isEmpty()
                && VolumeDestinations.pendingCheck(
                                group.group(),
                                view.nodes()
                                        .require(group.standby().orElseThrow().node()),
                                view)
                        .isEmpty();
    }

    /// Returns why the standby's own node could not run the volumes' services now; empty if it could.
    static Optional<String> obstacleToHandover(StandbyGroup group, View view) {
        return obstacle(group, view)
                .or(() -> VolumeDestinations.obstacle(
                        group.group(),
                        view.nodes().require(group.standby().orElseThrow().node()),
                        view));
    }

    /// Switches volumes to the standby replica, losslessly if possible, when an outage of the owner node requires
    /// that now. Applies only to volumes with automatic failover.
    ///
    /// @return whether the volumes have changed
    static boolean reconcile(StandbyGroup group, Turn turn) {
        View view = turn.view();
        Optional<Standby.Outage> outage = group.standby().flatMap(Standby::outage);
        boolean noTransferRuns =
                group.volumes().stream().allMatch(volume -> volume.transfer().isEmpty());
        if (!group.isAutomatic() || !noTransferRuns) {
            return false;
        }
        if (shouldLeaveFlappingOwner(group, turn)) {
            Handovers.begin(group, turn.newId().value(), Handover.Cause.IMPAIRMENT, turn);
            return true;
        }
        if (outage.isEmpty()) {
            return false;
        }
        Standby.Fault fault = outage.get().fault();
        boolean mayAct = isGraceOver(group, outage.get(), turn)
                && turn.isReachable(group.standby().orElseThrow().node());
        if (mayAct && isRescueDue(group, fault, turn)) {
            Handovers.begin(
                    group,
                    turn.newId().value(),
                    fault == Standby.Fault.IMPAIRED ? Handover.Cause.IMPAIRMENT : Handover.Cause.DISK,
                    turn);
            return true;
        }
        boolean canSendRound = fault != Standby.Fault.DOWN
                && fault != Standby.Fault.FILES_MISSING
                && !isUnreadableBesideDrainedStandby(group, outage.get(), turn);
        if (mayAct && !canSendRound && mayDiscardWrites(group, turn)) {
            commit(group, "", group.loss(turn.now()), turn);
            return true;
        }
        if (group.isLost(view) && isNeededByTask(group, view)) {
            recordPostponement(group, turn);
        }
        return false;
    }

    /// Returns whether the owner's failed disk has been unreadable for some time while the standby's node is
    /// drained. No handover finds that out, because none goes to a drained node.
    private static boolean isUnreadableBesideDrainedStandby(StandbyGroup group, Standby.Outage outage, Turn turn) {
        return outage.fault() == Standby.Fault.DISK_FAILED
                && !turn.adjustForClockJumps(outage.since())
                        .plus(IMPAIRMENT_GRACE)
                        .isAfter(turn.now())
                && group.volumes().stream()
                        .anyMatch(volume -> Transfers.explainNotReady(volume).isPresent())
                && turn.view()
                        .nodes()
                        .find(group.standby().orElseThrow().node())
                        .filter(node -> node.spec().availability() == Node.Availability.DRAIN)
                        .isPresent();
    }

    /// Returns whether the volumes should now be handed over, because their node flaps and the standby's does not.
    private static boolean shouldLeaveFlappingOwner(StandbyGroup group, Turn turn) {
        View view = turn.view();
        Optional<Node> owner = view.nodes().find(group.owner()).filter(Node::isFlapping);
        if (owner.isEmpty() || group.isLost(view) || owner.get().isInPlannedStop() || !canHandOver(group, view)) {
            return false;
        }
        Node target = view.nodes().require(group.standby().orElseThrow().node());
        Duration uptime = Duration.between(
                turn.adjustForClockJumps(owner.get().status().returns().getLast()), turn.now());
        boolean mayStayUp = uptime.compareTo(FRESH_RETURN) < 0 || uptime.compareTo(FLAPPING_RETRY_DELAY) > 0;
        // The last term takes from the disruption budget.
        return mayStayUp
                && target.status().returns().size() < Node.FLAPPING_OUTAGES - 1
                && !target.isImpaired()
                && turn.isReachable(target.id())
                && turn.isReachable(group.owner())
                && isNeededByTask(group, view)
                && group.volumes().stream()
                        .allMatch(volume -> Transfers.obstacle(volume, view).isEmpty())
                && !hasTransferFailedWithin(FLAPPING_RETRY_DELAY, group, turn)
                && new VolumeDisruptions(turn).tryDisrupt(group.volumes());
    }

    /// Records in the decision history why a needed failover is not happening.
    private static void recordPostponement(StandbyGroup group, Turn turn) {
        View view = turn.view();
        // While a fenced task may write, the loss grows with each turn.
        Optional<String> obstacle = group.lastWriteAt().isPresent()
                ? obstacleToAuto(group, view, turn.now())
                : obstacle(group, view).or(() -> findUnfencedWriter(group, view));
        Optional<String> reason =
                isOwnerInPlannedStop(group, view) ? Optional.of(StandbyText.STOP_ANNOUNCED.format()) : obstacle;
        reason.ifPresent(sentence -> turn.decide(new Decision.FailoverPostponed(
                group.origin(), group.origin().home().hostname(), sentence)));
    }

    /// Returns how long the outage of a volume's node must last before the standby replica takes over. The grace
    /// period of a planned stop applies separately.
    public static Duration graceOf(Standby.Outage outage) {
        return switch (outage.fault()) {
            case DOWN -> outage.followsBlackout() ? BLACKOUT_GRACE : Fences.LEASE;
            case DISK_FAILED -> Duration.ZERO;
            case DISK_STALLED, IMPAIRED -> IMPAIRMENT_GRACE;
            // A disk that is mounted late brings all writes back.
            case FILES_MISSING -> Fences.PLANNED_STOP_GRACE;
        };
    }

    /// Returns true if the outage of the volumes' node has lasted long enough for a failover, and is not a planned
    /// stop.
    private static boolean isGraceOver(StandbyGroup group, Standby.Outage outage, Turn turn) {
        boolean hasLasted =
                !turn.adjustForClockJumps(outage.since()).plus(graceOf(outage)).isAfter(turn.now());
        // A lease counts from the last contact, so its end shows a long silence before the outage's age does.
        boolean leaseHasExpired = outage.fault() == Standby.Fault.DOWN
                && !outage.followsBlackout()
                && turn.view().tasksOn(group.owner()).stream()
                        .anyMatch(task -> task.status().hasReason(TaskStatus.Reason.LEASE_ENDED)
                                && !task.status()
                                        .timestamp()
                                        .isBefore(outage.since().minus(DETECTION_LAG)));
        return (hasLasted || leaseHasExpired) && !isOwnerInPlannedStop(group, turn.view());
    }

    /// Returns true if volumes on a node with a disk fault or health problem should now switch losslessly to the
    /// standby replica.
    private static boolean isRescueDue(StandbyGroup group, Standby.Fault fault, Turn turn) {
        View view = turn.view();
        return switch (fault) {
            case DOWN, FILES_MISSING -> false;
            case DISK_FAILED, DISK_STALLED ->
                canHandOver(group, view) && !hasTransferFailedWithin(HANDOVER_RETRY_DELAY, group, turn);
            case IMPAIRED -> {
                if (!canHandOver(group, view) || !isNeededByTask(group, view)) {
                    yield false;
                }
                boolean standbyIsHealthy = !view.nodes()
                        .require(group.standby().orElseThrow().node())
                        .isImpaired();
                boolean volumesCanMove = group.volumes().stream()
                        .allMatch(volume -> Transfers.obstacle(volume, view).isEmpty());
                Duration retryDelay = hasReadyTask(group, view) ? EVACUATION_RETRY_DELAY : HANDOVER_RETRY_DELAY;
                // The last term takes from the disruption budget.
                yield standbyIsHealthy
                        && volumesCanMove
                        && !hasTransferFailedWithin(retryDelay, group, turn)
                        && new VolumeDisruptions(turn).tryDisrupt(group.volumes());
            }
        };
    }

    /// Returns true if at least one task that uses these jointly replicated volumes is ready and is meant to keep
    /// running.
    private static boolean hasReadyTask(StandbyGroup group, View view) {
        return group.desiredTasks(view).anyMatch(task -> task.status().isReady());
    }

    /// Returns true if the last attempt to move the volumes ended unsuccessfully less than `period` ago.
    private static boolean hasTransferFailedWithin(Duration period, StandbyGroup group, Turn turn) {
        return group.origin()
                .transfers()
                .last()
                .filter(last -> !last.isGood()
                        && turn.adjustForClockJumps(last.at()).plus(period).isAfter(turn.now()))
                .isPresent();
    }

    /// Returns whether the leader may fail volumes over to their standby replica, although unreplicated writes
    /// would be lost.
    ///
    /// This is a last resort. The volumes' node must be lost, the data loss must be within the limit, and a task
    /// must need the volumes. The old tasks with split-brain protection must also have ended.
    static boolean mayDiscardWrites(StandbyGroup group, Turn turn) {
        View view = turn.view();
        boolean lossIsAccepted = obstacleToAuto(group, view, turn.now()).isEmpty();
        Collection<Task> fenced = group.isOwnerAway(view) ? view.tasksOn(group.owner()) : group.writers(view);
        boolean noFencedTaskRuns = fenced.stream().allMatch(task -> task.isEnded() || !task.isLeased());
        return group.isLost(view) && lossIsAccepted && noFencedTaskRuns && isNeededByTask(group, view);
    }

    /// Returns true if a desired task needs the volumes. Otherwise a failover has no benefit.
    static boolean isNeededByTask(StandbyGroup group, View view) {
        // A rejected task stays desired until its backoff is over.
        return group.desiredTasks(view).anyMatch(task -> task.status().state() != TaskState.COMPLETE);
    }

    /// Returns why a user may not fail the volume over to the standby replica now; empty if the failover is
    /// allowed.
    public static Optional<String> validateManualFailover(Volume volume, View view) {
        String name = volume.name();
        Optional<StandbyGroup> group = StandbyGroup.of(volume, view);
        if (group.isEmpty()) {
            return Optional.of(VolumeCommandText.NO_STANDBY_TO_TAKE_OVER.format(
                    name, Label.VOLUME_STANDBY, adviseRestore(volume, view)));
        }
        if (!group.get().isLost(view)) {
            return Optional.of(
                    VolumeCommandText.OWNER_IS_UP.format(name, volume.home().hostname()));
        }
        return group.get().volumes().stream()
                .filter(member -> member.transfer().isPresent())
                .findFirst()
                .flatMap(busy -> Transfers.obstacle(busy, view))
                .or(() -> obstacle(group.get(), view)
                        .map(reason -> VolumeCommandText.TAKEOVER_REFUSED.format(
                                name, reason, volume.home().hostname(), adviseRestore(volume, view))));
    }

    /// Fails over at a user's request. If the owner's disk is faulty but may be readable, first tries to replicate
    /// the last writes.
    ///
    /// @param requestId the ID of the user's request
    public static void startManualFailover(StandbyGroup group, String requestId, Turn turn) {
        View view = turn.view();
        boolean mayBeReadable = group.volumes().stream()
                .anyMatch(volume -> VolumeWaits.findDiskFault(volume, view).isPresent());
        if (mayBeReadable && canHandOver(group, view)) {
            Handovers.begin(group, requestId, Handover.Cause.USER, turn);
        } else {
            commit(group, requestId, group.loss(turn.now()), turn);
        }
    }

    /// Promotes the standby replica: makes the replica's node the owner of all volumes in the group, and records
    /// the decision.
    ///
    /// @param requestId the ID of the user's request, or empty for an automatic failover; see [Volume#failOverTo]
    /// @param loss the time span of the writes that the replica lacks
    static void commit(StandbyGroup group, String requestId, Duration loss, Turn turn) {
        View view = turn.view();
        Node target = view.nodes().require(group.standby().orElseThrow().node());
        VolumeReason reason = switch (group.findFault(view).orElse(Standby.Fault.DISK_STALLED)) {
            case DOWN -> VolumeReason.NODE_DOWN;
            case DISK_FAILED, DISK_STALLED -> VolumeReason.DISK_FAILED;
            case FILES_MISSING -> VolumeReason.FILES_MISSING;
            case IMPAIRED -> VolumeReason.NODE_IMPAIRED;
        };
        Decision.Initiator initiator = requestId.isEmpty() ? Decision.Initiator.LEADER : Decision.Initiator.USER;
        Optional<Standbys.Failback> failback = Optional.of(new Standbys.Failback(group.owner(), false));
        for (Volume volume : group.volumes()) {
            Volume next = Fallbacks.record(volume, volume.failOverTo(target, requestId, loss, turn.now()), view, turn);
            turn.put(next.withStandbys(next.standbys().withFailback(failback)));
            turn.decide(new Decision.Failover(
                    volume, volume.home().hostname(), target.hostname(), reason, loss, initiator));
        }
    }

    /// Returns advice for an error message: how to restore the volume from a backup, or why a restore is
    /// impossible.
    private static String adviseRestore(Volume volume, View view) {
        return BackupDependency.obstacleToRestore(volume, view)
                .orElse(VolumeCommandText.RESTORE_RETURNS_TO_BACKUP.format(volume.name()));
    }
}
