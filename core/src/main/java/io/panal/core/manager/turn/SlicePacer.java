package io.panal.core.manager.turn;

import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/// Decides when one step may run its next [TimeSlice], so that the leader is idle or serves administrators for most
/// of its time.
public final class SlicePacer {
    /// The step's slices get one part in so many of the leader's time.
    private static final int CPU_SHARE_DIVISOR = 6;

    private static final Duration PAUSE_MAX = Duration.ofSeconds(1);
    /// The step gives way to other work for at most so long.
    private static final Duration YIELD_MAX = Duration.ofMillis(300);

    private Instant pausedUntil = Instant.EPOCH;
    private Optional<Instant> yieldingSince = Optional.empty();

    /// Returns the first time from `due` on at which a slice may begin.
    public Instant earliestStart(Instant due) {
        return due.isAfter(pausedUntil) ? due : pausedUntil;
    }

    /// Returns whether work that is due must wait for another turn, because this one should end soon.
    public boolean yieldsTo(Turn turn) {
        Instant since = yieldingSince.orElse(turn.now());
        boolean isStarved = !since.plus(YIELD_MAX).isAfter(turn.now());
        boolean yields = turn.hasRunLong() || (!isStarved && (turn.hasSpentSlice() || turn.isAwaited()));
        yieldingSince = yields ? Optional.of(since) : Optional.empty();
        return yields;
    }

    /// Starts a pause if the slice was used up.
    public void pauseAfter(TimeSlice slice, Instant now) {
        if (slice.isOver()) {
            pausedUntil = now.plus(Collections.min(List.of(slice.spent().multipliedBy(CPU_SHARE_DIVISOR), PAUSE_MAX)));
        }
    }
}
