package io.panal.core.manager.turn;

import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/// Decides when the leader may spend the next CPU [TimeSlice] on deployers' work, so that the leader is mostly
/// idle or serving administrators.
public final class SlicePacer {
    /// Throttles the leader's work for deployers: after a time slice of such work, a reconciliation step pauses
    /// that work for this many times as long.
    private static final int CPU_SHARE_DIVISOR = 6;

    /// The longest time for which the leader suspends work for deployers in order to limit their CPU usage.
    private static final Duration PAUSE_MAX = Duration.ofSeconds(1);
    /// Limits how long deployers' work yields to other work, which prevents starvation.
    private static final Duration YIELD_MAX = Duration.ofMillis(300);

    /// The earliest start of the next CPU time slice for deployers' work.
    private Instant pausedUntil = Instant.EPOCH;
    /// The time since which the leader has been postponing deployers' due work in favour of more urgent work;
    /// empty if nothing is postponed.
    private Optional<Instant> yieldingSince = Optional.empty();

    /// Returns the earliest time, at or after `due`, at which the leader may again spend CPU time on deployers'
    /// work.
    public Instant earliestStart(Instant due) {
        return due.isAfter(pausedUntil) ? due : pausedUntil;
    }

    /// Returns true if work for deployers must be postponed, so that the leader's current turn can finish quickly.
    public boolean yieldsTo(Turn turn) {
        Instant since = yieldingSince.orElse(turn.now());
        boolean isStarved = !since.plus(YIELD_MAX).isAfter(turn.now());
        boolean yields = turn.hasRunLong() || (!isStarved && (turn.hasSpentSlice() || turn.isAwaited()));
        yieldingSince = yields ? Optional.of(since) : Optional.empty();
        return yields;
    }

    /// Throttles the leader's work for deployers once that work has used up a CPU time slice. Further such work
    /// pauses in proportion to the CPU time spent.
    public void pauseAfter(TimeSlice slice, Instant now) {
        if (slice.isOver()) {
            pausedUntil = now.plus(Collections.min(List.of(slice.spent().multipliedBy(CPU_SHARE_DIVISOR), PAUSE_MAX)));
        }
    }
}
