package io.panal.core.manager.volumes;

import io.panal.core.decision.Decision;
import io.panal.core.decision.VolumeReason;
import io.panal.core.fence.Fences;
import io.panal.core.manager.scheduler.VolumeDestinations;
import io.panal.core.manager.turn.Turn;
import io.panal.core.model.Handover;
import io.panal.core.model.Label;
import io.panal.core.model.Node;
import io.panal.core.model.Standby;
import io.panal.core.model.Standbys;
import io.panal.core.model.Task;
import io.panal.core.model.TaskState;
import io.panal.core.model.TaskStatus;
import io.panal.core.model.Volume;
import io.panal.core.store.View;
import io.panal.core.text.Durations;
import io.panal.core.volume.BackupDependency;
import io.panal.core.volume.StandbyGroup;
import io.panal.core.volume.VolumeWaits;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/// Decides when a standby becomes the volume. The table in `docs/reference/standby.md` lists the cases.
public final class Failovers {
    /// Servers that got their power back together differ by about this much in their boot times.
    private static final Duration BLACKOUT_GRACE = Duration.ofMinutes(1);

    /// A snapshot freezes a disk for less time, and a burst of load passes sooner.
    private static final Duration IMPAIRMENT_GRACE = Duration.ofSeconds(30);

    /// A new leader may find a node down this much later than its lease has ended.
    static final Duration DETECTION_LAG = Duration.ofSeconds(12);

    static final Duration HANDOVER_RETRY_DELAY = Duration.ofSeconds(10);

    /// Each attempt to leave an impaired node stops services that may partly work.
    private static final Duration EVACUATION_RETRY_DELAY = Duration.ofMinutes(10);

    private Failovers() {}

    /// Why the standby could not take over if the owner were lost; empty if it could.
    public static Optional<String> obstacle(StandbyGroup group, View view) {
        Optional<Node> node = group.standby().map(Standby::node).flatMap(view.nodes()::find);
        if (node.isEmpty()) {
            return Optional.of("no node has a standby");
        }
        if (group.copy().isEmpty()) {
            return Optional.of("%s has no whole copy yet".formatted(node.get().hostname()));
        }
        return VolumeDestinations.obstacle(group.group(), node.get(), view);
    }

    /// Why the standby would not take over by itself at a time when the owner is lost; empty if it would.
    public static Optional<String> obstacleToAuto(Volume volume, View view, Instant now) {
        Optional<StandbyGroup> group = StandbyGroup.of(volume, view);
        return group.isEmpty() ? Optional.of("it has no standby") : obstacleToAuto(group.get(), view, now);
    }

    public static Optional<String> obstacleToAuto(StandbyGroup group, View view, Instant now) {
        if (!group.isAutomatic()) {
            return Optional.of("it lacks the label %s=auto".formatted(Label.VOLUME_FAILOVER));
        }
        return obstacle(group, view)
                .or(() -> findUnfencedWriter(group, view))
                .or(() -> findImagePullFailure(group))
                .or(() -> VolumeDestinations.pendingCheck(
                        group.group(),
                        view.nodes().require(group.standby().orElseThrow().node()),
                        view))
                .or(() -> explainExcessiveLoss(group, now));
    }

    /// The service would lose rows, and then not even start when its node returns. A user may still take over,
    /// because no round brings the news that the image has arrived.
    private static Optional<String> findImagePullFailure(StandbyGroup group) {
        return group.copy()
                .flatMap(Standby.Copy::imagePullFailure)
                .map(notice -> notice.replace("`", ""));
    }

    /// Names a writer that would go on if its node were only cut off.
    public static Optional<String> findUnfencedWriter(StandbyGroup group, View view) {
        return group.writers(view).stream()
                .filter(task -> !task.isLeased())
                .flatMap(task -> view.services().find(task.serviceId()).stream())
                .findFirst()
                .map(service -> "service %s writes to it without a fence"
                        .formatted(service.spec().name()));
    }

    private static Optional<String> explainExcessiveLoss(StandbyGroup group, Instant now) {
        Duration loss = group.loss(now);
        if (loss.compareTo(group.acceptedLoss()) <= 0) {
            return Optional.empty();
        }
        return Optional.of("it lacks %s, and %s allows %s"
                .formatted(
                        Standby.describeLoss(loss),
                        Label.VOLUME_FAILOVER_LOSS,
                        Durations.format(group.acceptedLoss().toNanos())));
    }

    public static boolean isOwnerInPlannedStop(StandbyGroup group, View view) {
        return view.nodes().find(group.owner()).filter(Node::isInPlannedStop).isPresent();
    }

    /// Returns whether the standby could take over without a loss if the owner sent a last round.
    static boolean canHandOver(StandbyGroup group, View view) {
        return obstacle(group, view).or(() -> findImagePullFailure(group)).isEmpty()
                && VolumeDestinations.pendingCheck(
                                group.group(),
                                view.nodes()
                                        .require(group.standby().orElseThrow().node()),
                                view)
                        .isEmpty()
                && Fences.supportsHandovers(
                        view,
                        List.of(group.owner(), group.standby().orElseThrow().node()));
    }

    /// Starts a handover or fails over, if the owner's fault calls for that now.
    ///
    /// @return whether the volumes have changed
    static boolean reconcile(StandbyGroup group, Turn turn) {
        View view = turn.view();
        Optional<Standby.Outage> outage = group.standby().flatMap(Standby::outage);
        boolean noTransferRuns =
                group.volumes().stream().allMatch(volume -> volume.transfer().isEmpty());
        if (outage.isEmpty() || !group.isAutomatic() || !noTransferRuns) {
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
        boolean canSendRound = fault != Standby.Fault.DOWN && fault != Standby.Fault.FILES_MISSING;
        if (mayAct && !canSendRound && mayDiscardWrites(group, turn)) {
            commit(group, "", group.loss(turn.now()), turn);
            return true;
        }
        if (group.isLost(view) && isNeededByTask(group, view)) {
            recordPostponement(group, turn);
        }
        return false;
    }

    private static void recordPostponement(StandbyGroup group, Turn turn) {
        View view = turn.view();
        // While a fenced task may write, the loss grows with each turn.
        Optional<String> obstacle = group.lastWriteAt().isPresent()
                ? obstacleToAuto(group, view, turn.now())
                : obstacle(group, view).or(() -> findUnfencedWriter(group, view));
        Optional<String> reason = isOwnerInPlannedStop(group, view)
                ? Optional.of("the node announced its stop, and has all writes")
                : obstacle;
        reason.ifPresent(sentence -> turn.decide(new Decision.FailoverPostponed(
                group.origin(), group.origin().home().hostname(), sentence)));
    }

    /// Returns how long a fault must last before the standby acts, beside the grace of a planned stop.
    public static Duration graceOf(Standby.Outage outage) {
        return switch (outage.fault()) {
            case DOWN -> outage.followsBlackout() ? BLACKOUT_GRACE : Fences.LEASE;
            case DISK_FAILED -> Duration.ZERO;
            case DISK_STALLED, IMPAIRED -> IMPAIRMENT_GRACE;
            // A disk that is mounted late brings all writes back.
            case FILES_MISSING -> Fences.PLANNED_STOP_GRACE;
        };
    }

    private static boolean isGraceOver(StandbyGroup group, Standby.Outage outage, Turn turn) {
        boolean hasLasted = !turn.adjustForClockJumps(outage.since()).plus(graceOf(outage)).isAfter(turn.now());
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
                boolean standbyIsHealthy = !view.nodes().require(group.standby().orElseThrow().node()).isImpaired();
                boolean volumesCanMove = group.volumes().stream().allMatch(volume -> Transfers.obstacle(volume, view).isEmpty());
                Duration retryDelay = hasReadyTask(group, view) ? EVACUATION_RETRY_DELAY : HANDOVER_RETRY_DELAY;
                // The last term takes from the disruption budget.
                yield standbyIsHealthy && volumesCanMove && !hasTransferFailedWithin(retryDelay, group, turn) && new VolumeDisruptions(turn).tryDisrupt(group.volumes());
            }
};
    }

    private static boolean hasReadyTask(StandbyGroup group, View view) {
        return group.desiredTasks(view).anyMatch(task -> task.status().isReady());
    }

    private static boolean hasTransferFailedWithin(Duration period, StandbyGroup group, Turn turn) {
        return group.origin()
                .transfers()
                .last()
                .filter(last ->
                        !last.isGood() && turn.adjustForClockJumps(last.at()).plus(period).isAfter(turn.now()))
                .isPresent();
    }

    /// Returns whether the leader may give up the writes that the standby lacks, once nothing else helps.
    static boolean mayDiscardWrites(StandbyGroup group, Turn turn) {
        View view = turn.view();
        boolean lossIsAccepted = obstacleToAuto(group, view, turn.now()).isEmpty();
        Collection<Task> fenced = group.isOwnerAway(view) ? view.tasksOn(group.owner()) : group.writers(view);
        boolean noFencedTaskRuns = fenced.stream().allMatch(task -> task.isEnded() || !task.isLeased());
        return group.isLost(view) && lossIsAccepted && noFencedTaskRuns && isNeededByTask(group, view);
    }

    /// Returns whether a task needs the volumes. Otherwise nobody gains by a failover.
    static boolean isNeededByTask(StandbyGroup group, View view) {
        // A rejected task stays desired until its backoff is over.
        return group.desiredTasks(view).anyMatch(task -> task.status().state() != TaskState.COMPLETE);
    }

    /// Why a user may not let a volume's standby take over now; empty if they may.
    public static Optional<String> validateManualFailover(Volume volume, View view) {
        String name = volume.name();
        Optional<StandbyGroup> group = StandbyGroup.of(volume, view);
        if (group.isEmpty()) {
            return Optional.of("volume %1$s has no standby: the label %2$s=60s makes one while its node is up, and %3$s"
                    .formatted(name, Label.VOLUME_STANDBY, adviseRestore(volume, view)));
        }
        if (!group.get().isLost(view)) {
            return Optional.of(
                    "volume %1$s is on %2$s, which is up: `panal volume move %1$s NODE` moves it without a loss. If the node has just failed, try again when `docker node ls` shows it as down"
                            .formatted(name, volume.home().hostname()));
        }
        return group.get().volumes().stream()
                .filter(member -> member.transfer().isPresent())
                .findFirst()
                .flatMap(busy -> Transfers.obstacle(busy, view))
                .or(() -> obstacle(group.get(), view)
                        .map(reason ->
                                "the standby of volume %1$s cannot take over: %2$s. Remove that cause, or wait for %3$s; %4$s"
                                        .formatted(
                                                name, reason, volume.home().hostname(), adviseRestore(volume, view))));
    }

    /// Fails over for a user. From a disk that takes no writes, it first tries to read the last ones.
    ///
    /// @param requestId the id of the user's request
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

    /// Makes the standby the volume.
    ///
    /// @param requestId see [Volume#failOverTo]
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
        Optional<Standbys.Failback> failback = Fences.supportsHandovers(view, List.of(group.owner(), target.id()))
                ? Optional.of(new Standbys.Failback(group.owner(), false))
                : Optional.empty();
        for (Volume volume : group.volumes()) {
            Volume next = volume.failOverTo(target, requestId, loss, turn.now());
            turn.put(next.withStandbys(next.standbys().withFailback(failback)));
            turn.decide(new Decision.Failover(volume, volume.home().hostname(), target.hostname(), reason, loss, initiator));
        }
    }

    private static String adviseRestore(Volume volume, View view) {
        return BackupDependency.obstacleToRestore(volume, view)
                .orElse("`panal volume restore %s` returns to a backup".formatted(volume.name()));
    }
}
