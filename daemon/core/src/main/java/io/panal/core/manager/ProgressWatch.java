package io.panal.core.manager;

import io.panal.core.manager.turn.Standstill;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.function.UnaryOperator;

/// Notices that the leader's turns keep failing, whatever the reason.
///
/// Tiny batches that are committed in between do not count as progress: the leader falls back to them after a
/// failure, and they may hold nothing but requests and reports.
final class ProgressWatch {
    /// The smallest limit of changes at which a full batch counts as progress.
    private static final int BATCH_CHANGES_MIN = 64;

    /// The time of the first failed turn since the last progress.
    private Optional<Instant> failingSince = Optional.empty();
    /// The reason why the last turn has failed.
    private String cause = "";
    /// Whether a standstill has been published, and has not ended.
    private boolean isPublished;

    /// Records that the changes of a turn are lost.
    void onFailure(String reason, Instant now) {
        failingSince = failingSince.or(() -> Optional.of(now));
        cause = reason;
    }

    /// Records that a turn is committed, or has had nothing to commit.
    ///
    /// @param wasFull whether the turn has left work because of its limit, `batchChanges`
    void onSuccess(boolean wasFull, int batchChanges) {
        if (!wasFull || batchChanges >= BATCH_CHANGES_MIN) {
            failingSince = Optional.empty();
        }
    }

    void onClockJumped(Duration leap) {
        failingSince = failingSince.map(since -> since.plus(leap));
    }

    /// Returns the effect that publishes the beginning or the end of a standstill; empty if nothing has changed.
    ///
    /// @param toClock the conversion from the leader's time to the host's clock
    Optional<ManagerEffect> takeNews(Instant now, UnaryOperator<Instant> toClock) {
        Optional<Instant> since =
                failingSince.filter(first -> !first.plus(Standstill.DELAY).isAfter(now));
        if (since.isPresent() == isPublished) {
            return Optional.empty();
        }
        isPublished = since.isPresent();
        return Optional.of(new ManagerEffect.Stalled(since.map(first -> new Standstill(toClock.apply(first), cause))));
    }
}
