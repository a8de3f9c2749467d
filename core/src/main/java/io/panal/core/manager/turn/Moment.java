package io.panal.core.manager.turn;

import io.panal.core.ClockJumps;
import java.time.Duration;
import java.time.Instant;

/// A point in the leader's time, which never runs backwards, together with the recent jumps of the wall clock.
///
/// @param now the time to use for timestamps
/// @param ahead the amount by which `now` is ahead of the wall clock, after the clock was set back
public record Moment(Instant now, ClockJumps jumps, Duration ahead) {
    /// Creates a moment at which the leader's time equals the wall clock.
    public Moment(Instant now, ClockJumps jumps) {
        this(now, jumps, Duration.ZERO);
    }

    /// Shifts a stored timestamp by the clock jumps since then, so that a timeout counted from the timestamp keeps
    /// the same length.
    public Instant adjustForClockJumps(Instant stamp) {
        return jumps.toCurrentClock(stamp);
    }

    /// Returns the reading of the host's wall clock at this moment.
    Instant wallTime() {
        return now.minus(ahead);
    }

    /// Returns the earliest leader time at which the wall clock can reach `wallTime`. The result may be slightly
    /// early, because the leader's time runs an eighth slower while ahead of the clock.
    Instant wakeTimeFor(Instant wallTime) {
        Duration left = Duration.between(wallTime(), wallTime);
        return now.plus(ahead.isZero() ? left : left.minus(left.dividedBy(8)));
    }
}
