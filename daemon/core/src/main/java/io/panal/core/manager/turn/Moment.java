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

    /// Corrects a stored timestamp for later jumps of the wall clock, so that a jump neither shortens nor extends
    /// a timeout.
    public Instant adjustForClockJumps(Instant stamp) {
        return jumps.toCurrentClock(stamp);
    }

    /// Returns the reading of the host's wall clock at this moment.
    Instant wallTime() {
        return now.minus(ahead);
    }

    /// Converts a future wall clock time to the leader's monotonic time, for setting a timer.
    ///
    /// The result may be slightly early: after the clock was set back, the leader's time runs an eighth slower
    /// until both agree again.
    Instant wakeTimeFor(Instant wallTime) {
        Duration left = Duration.between(wallTime(), wallTime);
        return now.plus(ahead.isZero() ? left : left.minus(left.dividedBy(8)));
    }
}
