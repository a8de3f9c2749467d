package io.panal.core.manager;

import io.panal.core.manager.InFlightBatch.TurnSummary;
import io.panal.core.manager.turn.Limits;
import io.panal.core.store.Batch;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// Tracks the one batch that the leader has proposed to the Raft log, and how large the next one may be.
///
/// If the outcome of a batch is unknown, the leader makes no decisions until an empty batch is committed. The
/// state after the empty batch shows whether the first batch was committed.
final class Proposals {
    private final Limits limits;
    /// The Raft term for which this node is the leader.
    private final long term;

    /// The proposed batch that awaits the commit, if any.
    private Optional<InFlightBatch> inFlight = Optional.empty();

    /// The time at which the leader checks whether a Raft batch with an unknown outcome was committed. The check
    /// proposes an empty batch, whose commit reveals the outcome. Empty while no outcome is unknown.
    private Optional<Instant> barrierAt = Optional.empty();

    /// The current limit of changes per batch. Shrinks after a failed proposal, and doubles after a commit, up to
    /// the configured limit.
    private int batchChanges;

    /// The number of Raft batches that this node has proposed, including earlier terms; also the latest batch's
    /// ID.
    private long batchCount;

    Proposals(long term, long batchCount, Limits limits) {
        this.term = term;
        this.batchCount = batchCount;
        this.limits = limits;
        this.batchChanges = limits.batchChanges();
    }

    /// Removes and returns the in-flight batch with this number. Returns empty for a batch of an earlier term.
    Optional<InFlightBatch> takeInFlight(long batch) {
        Optional<InFlightBatch> done = inFlight.filter(proposed -> proposed.number() == batch);
        if (done.isPresent()) {
            inFlight = Optional.empty();
        }
        return done;
    }

    /// Emits a batch of changes as a Raft proposal, and withholds the responses until the commit.
    void propose(Batch batch, TurnSummary turn, List<ManagerEffect> effects) {
        batchCount++;
        inFlight = Optional.of(new InFlightBatch(batchCount, batch, turn));
        effects.add(new ManagerEffect.Propose(term, batchCount, batch));
    }

    Optional<InFlightBatch> inFlight() {
        return inFlight;
    }

    long batchCount() {
        return batchCount;
    }

    /// Returns whether the outcome of every batch is known, so that a turn may begin.
    boolean isSettled() {
        return inFlight.isEmpty() && barrierAt.isEmpty();
    }

    /// Halves the size of later batches, and schedules the empty batch.
    void onOutcomeUnknown(Instant now) {
        batchChanges = Math.max(1, batchChanges / 2);
        barrierAt = Optional.of(now.plus(limits.proposalRetryDelay()));
    }

    /// Returns when the empty batch is due; empty if none is needed, or if it is in flight.
    Optional<Instant> wakeAt() {
        return inFlight.isEmpty() ? barrierAt : Optional.empty();
    }

    /// Proposes the empty batch if it is due.
    void advance(Instant now, List<ManagerEffect> effects) {
        if (wakeAt().filter(at -> !at.isAfter(now)).isPresent()) {
            propose(new Batch(now, List.of()), TurnSummary.NONE, effects);
        }
    }

    /// Notes a commit, and returns whether it was that of the empty batch.
    boolean endBarrier() {
        boolean wasBarrier = barrierAt.isPresent();
        barrierAt = Optional.empty();
        return wasBarrier;
    }

    void onClockJumped(Duration leap) {
        barrierAt = barrierAt.map(until -> until.plus(leap));
    }

    int batchChanges() {
        return batchChanges;
    }

    /// Sets the size of the next batch, up to the configured limit.
    void limitChanges(int changes) {
        batchChanges = Math.min(limits.batchChanges(), changes);
    }
}
