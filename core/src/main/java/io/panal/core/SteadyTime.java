package io.panal.core;

import java.time.Duration;
import java.time.Instant;

/// An actor's time, derived from its host's clock: it never goes back, and it records its jumps.
///
/// If the clock is set forward, this time jumps too, and deadlines move by the same amount. If the clock is set
/// back, this time runs an eighth slower until the clock has caught up.
public final class SteadyTime {
    private static final int SLEW_DIVISOR = 8;

    private Instant latest;
    private Duration ahead;
    private ClockJumps jumps = ClockJumps.NONE;

    public SteadyTime() {
        this(Instant.EPOCH, Duration.ZERO);
    }

    /// @param latest the earliest time that [#at] may return
    /// @param ahead how far this time is ahead of the clock
    public SteadyTime(Instant latest, Duration ahead) {
        this.latest = latest;
        this.ahead = ahead;
    }

    /// The time when the clock shows `clock`.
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

    /// Records that somebody set the clock.
    ///
    /// @param by new minus old reading; negative if the clock was set back
    /// @return how far this time jumps; deadlines must move by the same amount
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

    /// How far this time is ahead of the clock.
    public Duration ahead() {
        return ahead;
    }

    /// The last jumps.
    public ClockJumps jumps() {
        return jumps;
    }

    /// What the clock will show at `time`.
    public Instant clockAt(Instant time) {
        Duration left = Duration.between(latest, time);
        Instant unslewed = time.minus(ahead);
        return left.isPositive() ? unslewed.plus(min(ahead, left.dividedBy(SLEW_DIVISOR - 1))) : unslewed;
    }

    private static Duration min(Duration one, Duration other) {
        return one.compareTo(other) < 0 ? one : other;
    }
}
