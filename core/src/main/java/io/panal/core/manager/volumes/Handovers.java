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

/// Moves volumes to their standby without a loss: the tasks stop, and a last round copies what the standby lacks.
///
/// A drain first makes rounds while the tasks run, so that the last one is short. A rescue from a faulty node stops
/// the tasks at once.
final class Handovers {
    /// Limits the rounds before the stop, and is the least number of attempts at the last round.
    private static final int ROUNDS_MAX = 3;

    /// After a round that was this short, another one would hardly shorten the stop.
    private static final Duration SHORT_ROUND = Duration.ofSeconds(2);

    /// The last round is tried for at least this long, so that a broken connection costs no writes.
    private static final Duration RETRY_PERIOD = Duration.ofSeconds(10);

    private static final Duration RETRY_DELAY = Duration.ofSeconds(1);
    private static final Duration CATCH_UP_RETRY_DELAY = Duration.ofSeconds(6);

    /// Limits each phase of a rescue, because a faulty node may never end it. A fenced task ends sooner.
    private static final Duration RESCUE_TIMEOUT = Duration.ofSeconds(40);

    /// The last round of a rescue gets further time to read the volumes at this rate.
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

    /// Starts a handover of a group that has a standby.
    ///
    /// @param id the id of the transfer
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

    /// Takes the handover of these volumes to its next step, or ends it.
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
            store(group, transfer.withPhase(Volume.Phase.STOPPING).withHandover(newPhaseProgress()), Standby::withRoundCancelled, turn);
        }
    }

    private void awaitStop() {
        View view = turn.view();
        if (group.writers(view).isEmpty()
                && group.volumes().stream().allMatch(volume -> Transfers.isStopped(volume, view))) {
            findLastingReadFailure()
                    .ifPresentOrElse(this::fail, () -> beginRound(transfer.withPhase(Volume.Phase.FINISHING), newPhaseProgress()));
        } else if (handover.isRescue() && hasLasted(RESCUE_TIMEOUT)) {
            fail("its tasks do not stop");
        }
    }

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

    /// Returns why the owner cannot read a volume, once the present phase has waited long enough for that.
    private Optional<String> findLastingReadFailure() {
        if (!hasLasted(RETRY_PERIOD)) {
            return Optional.empty();
        }
        return group.volumes().stream()
                .flatMap(volume -> Transfers.explainNotReady(volume).stream())
                .findFirst();
    }

    /// Returns the copy of the newest round, if the present phase has started that round.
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

    /// Returns whether the phase has had this much time. A stalled leader must not cost the owner its last round.
    private boolean hasLasted(Duration period) {
        return !turn.adjustForClockJumps(handover.since()).plus(period).isAfter(turn.now())
                && !turn.stallEndedAt().plus(period).isAfter(turn.now());
    }

    private Handover newPhaseProgress() {
        return Handover.start(handover.cause(), turn.now());
    }

    private void beginRound(Volume.Transfer next, Handover progress) {
        long number = StandbySteps.nextRoundNumber(group, turn);
        store(group, next.withHandover(progress.withNextRound()), known -> known.withRoundStarted(number, turn.now()), turn);
    }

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
