package io.panal.core.manager.turn;

import io.panal.core.ClockJumps;
import java.time.Duration;
import java.time.Instant;

/// A point in the leader's time, and the last jumps of its clock.
///
/// @param now the time for time stamps
/// @param ahead how far `now` is ahead of the clock, after the clock was set back
public record Moment(Instant now, ClockJumps jumps, Duration ahead) {
    /// A moment of a clock that was not set back.
    public Moment(Instant now, ClockJumps jumps) {
        this(now, jumps, Duration.ZERO);
    }

    /// Converts an old time stamp to the present clock, so that waits that began with it keep their length.
    public Instant adjustForClockJumps(Instant stamp) {
        return jumps.toCurrentClock(stamp);
    }

    /// What the clock shows.
    Instant wallTime() {
        return now.minus(ahead);
    }

    /// The earliest time at which the clock may show `wallTime`. It may be slightly too early, because this time
    /// runs an eighth slower while it is ahead.
    Instant wakeTimeFor(Instant wallTime) {
        Duration left = Duration.between(wallTime(), wallTime);
        return now.plus(ahead.isZero() ? left : left.minus(left.dividedBy(8)));
    }
}
