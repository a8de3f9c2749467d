package io.panal.core.manager.turn;

import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/// Decides when a step may run the next [TimeSlice] of deployers' work, so that the leader is mostly idle or
/// serving administrators.
public final class SlicePacer {
    /// Limits a step's time slices to the leader's time divided by this number.
    private static final int CPU_SHARE_DIVISOR = 6;

    private static final Duration PAUSE_MAX = Duration.ofSeconds(1);
    /// Limits how long a step yields to other work, which prevents starvation.
    private static final Duration YIELD_MAX = Duration.ofMillis(300);

    private Instant pausedUntil = Instant.EPOCH;
    private Optional<Instant> yieldingSince = Optional.empty();

    /// Returns the earliest time, at or after `due`, at which the next time slice may begin.
    public Instant earliestStart(Instant due) {
        return due.isAfter(pausedUntil) ? due : pausedUntil;
    }

    /// Returns true if due work must wait for a later turn, because the current turn should end soon.
    public boolean yieldsTo(Turn turn) {
        Instant since = yieldingSince.orElse(turn.now());
        boolean isStarved = !since.plus(YIELD_MAX).isAfter(turn.now());
        boolean yields = turn.hasRunLong() || (!isStarved && (turn.hasSpentSlice() || turn.isAwaited()));
        yieldingSince = yields ? Optional.of(since) : Optional.empty();
        return yields;
    }

    /// Starts a pause in proportion to the CPU time spent, if the time slice was used up.
    public void pauseAfter(TimeSlice slice, Instant now) {
        if (slice.isOver()) {
            pausedUntil = now.plus(Collections.min(List.of(slice.spent().multipliedBy(CPU_SHARE_DIVISOR), PAUSE_MAX)));
        }
    }
}
