package io.panal.core.manager.volumes;

import io.panal.core.decision.Decision;
import io.panal.core.decision.VolumeReason;
import io.panal.core.manager.turn.Turn;
import io.panal.core.model.Handover;
import io.panal.core.model.Node;
import io.panal.core.model.Standby;
import io.panal.core.model.Volume;
import io.panal.core.store.View;
import io.panal.core.volume.StandbyGroup;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/// Moves volumes to the standby's node without data loss: the tasks stop, and a final replication round copies the
/// remaining changes.
///
/// A drain first runs catch-up rounds while the tasks are running, so that the final round is short. A rescue from
/// a faulty node stops the tasks at once.
final class Handovers {
    /// Limits the catch-up rounds before the tasks stop. Also the minimum number of attempts at the final round.
    private static final int ROUNDS_MAX = 3;

    /// The duration of a catch-up round below which another round would hardly shorten the downtime.
    private static final Duration SHORT_ROUND = Duration.ofSeconds(2);

    /// The minimum time for which the final replication round is retried, so that a broken connection loses no
    /// writes.
    private static final Duration RETRY_PERIOD = Duration.ofSeconds(10);

    private static final Duration RETRY_DELAY = Duration.ofSeconds(1);
    private static final Duration CATCH_UP_RETRY_DELAY = Duration.ofSeconds(6);

    /// Limits each phase of a rescue from a faulty node, because such a node may never finish the phase. A fenced
    /// task ends sooner.
    private static final Duration RESCUE_TIMEOUT = Duration.ofSeconds(40);

    /// The read rate used to extend the timeout of a rescue's final round according to the volumes' size.
    private static final long SLOWEST_BYTES_PER_SECOND = 20_000_000;

    private final StandbyGroup group;
    private final Standby standby;
    private final Volume.Transfer transfer;
    private final Handover handover;
    private final Turn turn;

    private Handovers(StandbyGroup group, Turn turn) {
        this.group = group;
        this.turn = turn;
        standby = group.standby().orElseThrow();
        transfer = group.origin().transfer().orElseThrow();
        handover = transfer.handover().orElseThrow();
    }

    /// Starts moving a group of volumes to the group's standby, which must exist.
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

    /// Advances the handover of these volumes by one step. Aborts the handover if the source is down, or the
    /// standby has changed or become unsuitable.
    static void advance(List<Volume> volumes, Turn turn) {
        View view = turn.view();
        Volume.Transfer transfer = volumes.getFirst().transfer().orElseThrow();
        Optional<StandbyGroup> group = StandbyGroup.of(volumes.getFirst(), view)
                .filter(found -> found.volumes().size() == volumes.size()
                        && found.volumes().containsAll(volumes))
                .filter(found -> found.standby().map(Standby::node).equals(Optional.of(transfer.target())));
        if (group.isEmpty()) {
            abort(transfer, "its standby or its services have changed meanwhile", turn);
        } else if (group.get().isOwnerAway(view)) {
            abort(
                    transfer,
                    "the source %s went down"
                            .formatted(volumes.getFirst().home().hostname()),
                    turn);
        } else {
            Failovers.obstacle(group.get(), view)
                    .ifPresentOrElse(
                            reason -> abort(transfer, reason, turn),
                            () -> new Handovers(LastWrites.update(group.get(), turn), turn).advance());
        }
    }

    /// Runs the current phase, or turns the handover into a rescue if the owner node has become impaired.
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

    /// Runs replication rounds while the tasks are running, and stops the tasks once a round was short or the
    /// round limit is reached.
    private void catchUp() {
        if (group.isLost(turn.view())) {
            fail("its node cannot serve it");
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

    /// Starts the final replication round once all tasks that use the volumes have stopped.
    private void awaitStop() {
        View view = turn.view();
        if (group.writers(view).isEmpty()
                && group.volumes().stream().allMatch(volume -> Transfers.isStopped(volume, view))) {
            findLastingReadFailure()
                    .ifPresentOrElse(
                            this::fail,
                            () -> beginRound(transfer.withPhase(Volume.Phase.FINISHING), newPhaseProgress()));
        } else if (handover.isRescue() && hasLasted(RESCUE_TIMEOUT)) {
            fail("its tasks do not stop");
        }
    }

    /// Commits the handover after a successful final round. Otherwise retries the round, or fails after the retry
    /// limits.
    private void finish() {
        Optional<String> unreadable = findLastingReadFailure();
        if (freshCopy().isPresent()) {
            commit();
        } else if (unreadable.isPresent()) {
            fail(unreadable.get());
        } else if (handover.isRescue()
                && hasLasted(RESCUE_TIMEOUT.plusSeconds(group.sizeBytes() / SLOWEST_BYTES_PER_SECOND))) {
            fail("its last round does not end");
        } else if (!group.isRunning() && handover.rounds() >= ROUNDS_MAX && hasLasted(RETRY_PERIOD)) {
            fail(roundFailureMessage());
        } else if (!group.isRunning()
                && !standby.round().startedAt().plus(RETRY_DELAY).isAfter(turn.now())) {
            beginRound(transfer, handover);
        }
    }

    /// Returns why the owner node cannot read a volume, but only after the current phase has lasted for the retry
    /// period.
    private Optional<String> findLastingReadFailure() {
        if (!hasLasted(RETRY_PERIOD)) {
            return Optional.empty();
        }
        return group.volumes().stream()
                .flatMap(volume -> Transfers.explainNotReady(volume).stream())
                .findFirst();
    }

    /// Returns the standby's copy from the newest replication round, if the current phase started that round and
    /// the round is complete.
    private Optional<Standby.Copy> freshCopy() {
        boolean isFresh = handover.rounds() > 0
                && group.volumes().stream()
                        .allMatch(volume -> volume.standby()
                                .flatMap(Standby::copy)
                                .filter(copy -> copy.round() == standby.round().number())
                                .isPresent());
        return isFresh ? group.copy() : Optional.empty();
    }

    private String roundFailureMessage() {
        return "the rounds of its standby fail"
                + standby.failure().map(failure -> ": " + failure.reason()).orElse("");
    }

    /// Returns true if `period` has elapsed since both the start of the phase and the leader's last stall. A
    /// stalled leader must not make the owner's final round time out.
    private boolean hasLasted(Duration period) {
        return !turn.adjustForClockJumps(handover.since()).plus(period).isAfter(turn.now())
                && !turn.stallEndedAt().plus(period).isAfter(turn.now());
    }

    private Handover newPhaseProgress() {
        return Handover.start(handover.cause(), turn.now());
    }

    private void beginRound(Volume.Transfer next, Handover progress) {
        long number = StandbySteps.nextRoundNumber(group, turn);
        store(
                group,
                next.withHandover(progress.withNextRound()),
                known -> known.withRoundStarted(number, turn.now()),
                turn);
    }

    /// Makes the standby's node the owner after a successful final round, and records a move or a lossless
    /// failover.
    private void commit() {
        Handover.Cause cause = handover.cause();
        if (cause == Handover.Cause.DISK || cause == Handover.Cause.USER) {
            failOver(Duration.ZERO);
            return;
        }
        Node target = turn.view().nodes().require(transfer.target());
        VolumeReason reason = cause == Handover.Cause.DRAIN ? VolumeReason.DRAIN : VolumeReason.NODE_IMPAIRED;
        for (Volume volume : group.volumes()) {
            turn.put(volume.completeHandover(target, turn.now()));
            turn.decide(new Decision.Move(volume, volume.home().hostname(), target.hostname(), reason));
        }
    }

    /// Ends a failed handover: fails over with data loss if a user or the volume's labels have accepted the loss,
    /// and otherwise aborts.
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

    private void failOver(Duration loss) {
        Failovers.commit(group, handover.cause() == Handover.Cause.USER ? transfer.id() : "", loss, turn);
    }

    private static void abort(Volume.Transfer transfer, String reason, Turn turn) {
        Transfers.abort(
                new Volume.Outcome(
                        transfer.id(), turn.now(), reason, transfer.target().value()),
                turn);
    }

    private static void store(StandbyGroup group, Volume.Transfer transfer, UnaryOperator<Standby> change, Turn turn) {
        for (Volume volume : group.volumes()) {
            turn.put(volume.withStandby(change.apply(volume.standby().orElseThrow()))
                    .withTransfer(transfer));
        }
    }
}
