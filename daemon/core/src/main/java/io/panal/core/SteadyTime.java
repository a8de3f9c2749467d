package io.panal.core;

import java.time.Duration;
import java.time.Instant;

/// A clock that follows the host's wall clock but never runs backwards, for use in an event loop (actor).
///
/// If the wall clock is set forward, this clock jumps too and records the jump, so that deadlines move by the same
/// amount. If the wall clock is set back, this clock runs an eighth slower until the wall clock has caught up.
public final class SteadyTime {
    /// Sets how fast this monotonic time converges with a wall clock that was set back. The monotonic time runs
    /// 1/8 slower until both agree.
    private static final int SLEW_DIVISOR = 8;

    /// The current monotonic time, below which no later reading may fall.
    private Instant latest;
    /// The offset added to the wall clock so that time never runs backwards; zero unless the clock was set back.
    private Duration ahead;
    /// The recent forward jumps of the clock, used to correct older timestamps.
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

    /// Converts a new wall clock reading to monotonic time. The result is never before the previous result, even
    /// if the clock was set back.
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

    /// Adjusts this monotonic clock after the host's wall clock was set.
    ///
    /// @param by the wall clock's new reading minus the old reading; negative if the clock was set back
    /// @return the amount by which this monotonic clock jumps forward; deadlines must move by the same amount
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

    /// Returns how far this monotonic time is ahead of the wall clock; zero unless the wall clock was set back.
    public Duration ahead() {
        return ahead;
    }

    /// Returns the recent occasions on which the host's clock jumped forward.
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
