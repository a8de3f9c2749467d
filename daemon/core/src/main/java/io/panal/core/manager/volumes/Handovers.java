package io.panal.core.manager.volumes;

import io.panal.api.model.Handover;
import io.panal.api.model.Node;
import io.panal.api.model.Standby;
import io.panal.api.model.Volume;
import io.panal.api.reason.VolumeCommandText;
import io.panal.core.decision.Decision;
import io.panal.core.decision.VolumeReason;
import io.panal.core.manager.turn.Turn;
import io.panal.core.store.View;
import io.panal.core.volume.StandbyGroup;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/// Moves volumes to the node of the standby replica without data loss: the tasks stop, and a final replication
/// round copies the remaining changes.
///
/// A drain first runs catch-up rounds while the tasks are running, so that the final round is short. A rescue from
/// a faulty node stops the tasks at once.
final class Handovers {
    /// The maximum number of replication passes before the tasks are stopped to switch a volume over to the
    /// standby replica. The final pass, after the stop, is attempted at least this many times before giving up.
    private static final int ROUNDS_MAX = 3;

    /// The threshold for starting a volume switchover: once a replication pass takes no longer than this, the
    /// tasks are stopped. Another pass would hardly shorten the downtime.
    private static final Duration SHORT_ROUND = Duration.ofSeconds(2);

    /// The minimum time for which a volume move retries copying the last changes to the target node, so that a
    /// broken connection loses no writes.
    private static final Duration RETRY_PERIOD = Duration.ofSeconds(10);

    /// The minimum delay between attempts to replicate a moving volume's last changes. The volume's tasks are
    /// stopped during these attempts.
    private static final Duration RETRY_DELAY = Duration.ofSeconds(1);
    /// The minimum retry interval for updating a volume's standby replica before a move, while the tasks are still
    /// running.
    private static final Duration CATCH_UP_RETRY_DELAY = Duration.ofSeconds(6);

    /// The timeout for each phase of moving volumes off a faulty node, which may never finish the phase. Long
    /// enough for a task with split-brain protection to end.
    private static final Duration RESCUE_TIMEOUT = Duration.ofSeconds(40);

    /// The assumed worst read rate of a faulty node. Extends the timeout of the final replication pass according
    /// to the volumes' size.
    private static final long SLOWEST_BYTES_PER_SECOND = 20_000_000;

    /// The volumes that switch to the standby replica together.
    private final StandbyGroup group;
    /// The replica on another node that becomes the volumes' primary copy.
    private final Standby standby;
    /// The stored record of the running move, with the ID, target node and phase.
    private final Volume.Transfer transfer;
    /// The state of the volumes' move to the standby replica's node: the cause, and the current phase's start time
    /// and replication attempts.
    private final Handover handover;
    /// The current turn, which collects the state changes.
    private final Turn turn;

    private Handovers(StandbyGroup group, Turn turn) {
        this.group = group;
        this.turn = turn;
        standby = group.standby().orElseThrow();
        transfer = group.origin().transfer().orElseThrow();
        handover = transfer.handover().orElseThrow();
    }

    /// Starts moving a group of volumes to the node of the group's standby replica, which must exist.
    ///
    /// @param id the ID of the transfer
    static void begin(StandbyGroup group, String id, Handover.Cause cause, Turn turn) {
        Handover handover = Handover.start(cause, turn.now());
        Volume.Transfer transfer = Volume.Transfer.start(
                        id, group.standby().orElseThrow().node(), Optional.empty())
                .withHandover(handover);
        if (handover.isRescue()) {
            store(group, transfer.withPhase(Volume.Phase.STOPPING), Standby::withRoundCancelled, turn);
        } else {
            store(group, transfer, UnaryOperator.identity(), turn);
        }
    }

    /// Advances the volumes' switchover to the standby replica by one step. Aborts if the source is down, or the
    /// replica has changed or become unsuitable.
    static void advance(List<Volume> volumes, Turn turn) {
        View view = turn.view();
        Volume.Transfer transfer = volumes.getFirst().transfer().orElseThrow();
        Optional<StandbyGroup> group = StandbyGroup.of(volumes.getFirst(), view)
                .filter(found -> found.volumes().size() == volumes.size()
                        && found.volumes().containsAll(volumes))
                .filter(found -> found.standby().map(Standby::node).equals(Optional.of(transfer.target())));
        if (group.isEmpty()) {
            abort(transfer, VolumeCommandText.HANDOVER_OUTDATED.format(), turn);
        } else if (group.get().isOwnerAway(view)) {
            abort(
                    transfer,
                    VolumeCommandText.SOURCE_WENT_DOWN.format(
                            volumes.getFirst().home().hostname()),
                    turn);
        } else {
            Failovers.obstacleToHandover(group.get(), view)
                    .ifPresentOrElse(
                            reason -> abort(transfer, reason, turn),
                            () -> new Handovers(LastWrites.update(group.get(), turn), turn).advance());
        }
    }

    /// Continues moving volumes to the node of the standby replica: replicates, waits for the tasks to stop, or
    /// finishes, depending on the phase. If the source node has become unhealthy, stops the tasks at once, without
    /// waiting for the replica to catch up.
    private void advance() {
        boolean isOwnerImpaired = turn.view().nodes().require(group.owner()).isImpaired();
        if (!handover.isRescue() && isOwnerImpaired && new VolumeDisruptions(turn).tryDisrupt(group.volumes())) {
            // Such a node may neither make a regular round nor stop a task.
            begin(group, transfer.id(), Handover.Cause.IMPAIRMENT, turn);
            return;
        }
        switch (transfer.phase()) {
            case COPYING -> catchUp();
            case STOPPING -> awaitStop();
            case FINISHING -> finish();
        }
    }

    /// Brings the standby replica nearly up to date while the tasks still run, to shorten the downtime of a volume
    /// move. Stops the tasks once a replication pass finishes quickly, or the maximum number of passes is reached.
    private void catchUp() {
        if (group.isLost(turn.view())) {
            fail(VolumeCommandText.NODE_CANNOT_SERVE_VOLUME.format());
            return;
        }
        // The tasks keep running meanwhile, and the standby's node gets the time to report its fault.
        boolean awaitsRetry = handover.rounds() > 0
                && freshCopy().isEmpty()
                && standby.round().startedAt().plus(CATCH_UP_RETRY_DELAY).isAfter(turn.now());
        if (group.isRunning() || awaitsRetry || !new VolumeDisruptions(turn).tryDisrupt(group.volumes())) {
            return;
        }
        boolean hasRoundsLeft = handover.rounds() < ROUNDS_MAX;
        Optional<Standby.Copy> copy = freshCopy();
        if (copy.isEmpty() && !hasRoundsLeft) {
            fail(roundFailureMessage());
        } else if (copy.isEmpty() || (hasRoundsLeft && copy.get().took().compareTo(SHORT_ROUND) > 0)) {
            beginRound(transfer, handover);
        } else if (group.volumes().stream()
                .allMatch(volume -> volume.backups().current().isEmpty())) {
            store(
                    group,
                    transfer.withPhase(Volume.Phase.STOPPING).withHandover(newPhaseProgress()),
                    Standby::withRoundCancelled,
                    turn);
        }
    }

    /// Advances a volume switchover to the final replication pass, once all tasks that use the volumes have
    /// stopped.
    private void awaitStop() {
        View view = turn.view();
        if (group.writers(view).isEmpty()
                && group.volumes().stream().allMatch(volume -> Transfers.isStopped(volume, view))) {
            findLastingReadFailure()
                    .ifPresentOrElse(
                            this::fail,
                            () -> beginRound(transfer.withPhase(Volume.Phase.FINISHING), newPhaseProgress()));
        } else if (handover.isRescue() && hasLasted(RESCUE_TIMEOUT)) {
            fail(VolumeCommandText.TASKS_DO_NOT_STOP.format());
        }
    }

    /// Completes the volume switchover after a successful final replication pass. Otherwise retries the pass, or
    /// fails after the retry limits.
    private void finish() {
        Optional<String> unreadable = findLastingReadFailure();
        if (freshCopy().isPresent()) {
            commit();
        } else if (unreadable.isPresent()) {
            fail(unreadable.get());
        } else if (handover.isRescue()
                && hasLasted(RESCUE_TIMEOUT.plusSeconds(group.sizeBytes() / SLOWEST_BYTES_PER_SECOND))) {
            fail(VolumeCommandText.LAST_ROUND_DOES_NOT_END.format());
        } else if (!group.isRunning() && handover.rounds() >= ROUNDS_MAX && hasLasted(RETRY_PERIOD)) {
            fail(roundFailureMessage());
        } else if (!group.isRunning()
                && !standby.round().startedAt().plus(RETRY_DELAY).isAfter(turn.now())) {
            beginRound(transfer, handover);
        }
    }

    /// Returns the error if the source node of a move persistently fails to read a volume. Returns empty until the
    /// move's current phase has lasted for the retry period.
    private Optional<String> findLastingReadFailure() {
        if (!hasLasted(RETRY_PERIOD)) {
            return Optional.empty();
        }
        return group.volumes().stream()
                .flatMap(volume -> Transfers.explainNotReady(volume).stream())
                .findFirst();
    }

    /// Returns the standby replica's state if the replica is recent enough for the switchover. The newest
    /// replication pass must be complete, and must have begun in the switchover's current phase.
    private Optional<Standby.Copy> freshCopy() {
        boolean isFresh = handover.rounds() > 0
                && group.volumes().stream()
                        .allMatch(volume -> volume.standby()
                                .flatMap(Standby::copy)
                                .filter(copy -> copy.round() == standby.round().number())
                                .isPresent());
        return isFresh ? group.copy() : Optional.empty();
    }

    /// Returns the error message for a volume that cannot move to the standby node, because replication keeps
    /// failing. Includes the last reported cause.
    private String roundFailureMessage() {
        return VolumeCommandText.ROUNDS_FAIL.format()
                + standby.failure().map(failure -> ": " + failure.reason()).orElse("");
    }

    /// Returns whether the current phase of a volume move has taken at least `period`, for timeouts. The count
    /// restarts after the leader has stalled, because a stalled leader must not make the final replication time
    /// out.
    private boolean hasLasted(Duration period) {
        return !turn.adjustForClockJumps(handover.since()).plus(period).isAfter(turn.now())
                && !turn.stallEndedAt().plus(period).isAfter(turn.now());
    }

    /// Creates a fresh progress record for the next phase of a volume's planned switchover to the standby replica.
    /// The phase starts now, with no replication attempts yet.
    private Handover newPhaseProgress() {
        return Handover.start(handover.cause(), turn.now());
    }

    /// Starts another replication pass to the standby replica, and stores the transfer with the increased attempt
    /// count.
    private void beginRound(Volume.Transfer next, Handover progress) {
        long number = StandbySteps.nextRoundNumber(group, turn);
        store(
                group,
                next.withHandover(progress.withNextRound()),
                known -> known.withRoundStarted(number, turn.now()),
                turn);
    }

    /// Makes the standby replica's node the volumes' owner after the final replication, and records a move or a
    /// lossless failover.
    private void commit() {
        Handover.Cause cause = handover.cause();
        if (cause == Handover.Cause.DISK || cause == Handover.Cause.USER) {
            failOver(Duration.ZERO);
            return;
        }
        View view = turn.view();
        Node target = view.nodes().require(transfer.target());
        VolumeReason reason = cause == Handover.Cause.DRAIN ? VolumeReason.DRAIN : VolumeReason.NODE_IMPAIRED;
        for (Volume volume : group.volumes()) {
            turn.put(Fallbacks.record(volume, volume.completeHandover(target, turn.now()), view, turn));
            turn.decide(new Decision.Move(volume, volume.home().hostname(), target.hostname(), reason));
        }
    }

    /// Handles a failed attempt to move volumes to the standby node without data loss. Fails over anyway if a user
    /// or the volume's labels have accepted the loss, and otherwise aborts the move.
    private void fail(String reason) {
        boolean discardsWrites = switch (handover.cause()) {
            case USER -> true;
            case DISK ->
                turn.isReachable(transfer.target())
                        && !Failovers.isOwnerInPlannedStop(group, turn.view())
                        && Failovers.mayDiscardWrites(group, turn);
            case DRAIN, IMPAIRMENT, FAILBACK -> false;
        };
        if (discardsWrites) {
            failOver(group.loss(turn.now()));
        } else {
            abort(transfer, reason, turn);
        }
    }

    /// Promotes the volumes' standby replica, and records `loss` as the time span of the lost writes.
    private void failOver(Duration loss) {
        Failovers.commit(group, handover.cause() == Handover.Cause.USER ? transfer.id() : "", loss, turn);
    }

    /// Ends a volume switchover with an error. The volumes stay on the current node.
    private static void abort(Volume.Transfer transfer, String reason, Turn turn) {
        Transfers.abort(
                new Volume.Outcome(
                        transfer.id(), turn.now(), reason, transfer.target().value()),
                turn);
    }

    /// Saves the state of a switchover in all volumes that move together. Also applies `change` to each volume's
    /// standby replica record.
    private static void store(StandbyGroup group, Volume.Transfer transfer, UnaryOperator<Standby> change, Turn turn) {
        for (Volume volume : group.volumes()) {
            turn.put(volume.withStandby(change.apply(volume.standby().orElseThrow()))
                    .withTransfer(transfer));
        }
    }
}
