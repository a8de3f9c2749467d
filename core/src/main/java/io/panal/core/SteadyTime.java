package io.panal.core;

import java.time.Duration;
import java.time.Instant;

/// An actor's monotonic time, derived from the host's wall clock, with a record of forward jumps.
///
/// If the clock is set forward, this time jumps too, and deadlines move by the same amount. If the clock is set
/// back, this time runs an eighth slower until the clock has caught up.
public final class SteadyTime {
    /// The divisor for slewing: while ahead of the wall clock, this time loses 1/8 of each elapsed interval.
    private static final int SLEW_DIVISOR = 8;

    private Instant latest;
    private Duration ahead;
    private ClockJumps jumps = ClockJumps.NONE;

    public SteadyTime() {
        this(Instant.EPOCH, Duration.ZERO);
    }

    /// Creates a monotonic time that continues from a known state.
    ///
    /// @param latest the earliest time that [#at] may return
    /// @param ahead the lead of this time over the wall clock
    public SteadyTime(Instant latest, Duration ahead) {
        this.latest = latest;
        this.ahead = ahead;
    }

    /// Advances to a wall clock reading, and returns the corresponding time, which is never before the previous
    /// result.
    public Instant at(Instant clock) {
        Instant unslewed = clock.plus(ahead);
        if (unslewed.isBefore(latest)) {
            ahead = Duration.between(clock, latest);
            return latest;
        }
        Duration regained = min(ahead, Duration.between(latest, unslewed).dividedBy(SLEW_DIVISOR));
        ahead = ahead.minus(regained);
        latest = unslewed.minus(regained);
        return latest;
    }

    /// Records that the wall clock was set.
    ///
    /// @param by the new reading minus the old reading; negative if the clock was set back
    /// @return the amount by which this time jumps; deadlines must move by the same amount
    public Duration onClockJump(Duration by) {
        if (by.compareTo(ahead) <= 0) {
            ahead = ahead.minus(by);
            return Duration.ZERO;
        }
        Duration leap = by.minus(ahead);
        ahead = Duration.ZERO;
        latest = latest.plus(leap);
        jumps = jumps.withJump(new ClockJumps.Jump(latest, leap));
        return leap;
    }

    /// Returns the lead of this time over the wall clock, which is zero unless the clock was set back.
    public Duration ahead() {
        return ahead;
    }

    /// Returns the most recent forward jumps of this time.
    public ClockJumps jumps() {
        return jumps;
    }

    /// Returns the wall clock reading at which this monotonic time will reach `time`.
    public Instant clockAt(Instant time) {
        Duration left = Duration.between(latest, time);
        Instant unslewed = time.minus(ahead);
        return left.isPositive() ? unslewed.plus(min(ahead, left.dividedBy(SLEW_DIVISOR - 1))) : unslewed;
    }

    private static Duration min(Duration one, Duration other) {
        return one.compareTo(other) < 0 ? one : other;
    }
}
