package io.panal.core.health;

import java.time.Duration;
import java.time.Instant;

/// Measures how far a node's clock is ahead of the leader's clock. A delayed heartbeat looks like a slow clock, so
/// a skew counts only when two consecutive heartbeats agree.
public final class ClockSkew {
    /// The difference between a node's clock and the leader's clock below which no skew is reported.
    private static final Duration TOLERANCE = Duration.ofSeconds(10);
    /// The margin within which two consecutive heartbeats must agree to confirm a clock skew.
    private static final Duration SAMPLE_DIFFERENCE_MAX = Duration.ofMillis(300);

    /// The clock skew measured at the previous heartbeat; positive if the node's clock is ahead of the leader's
    /// clock.
    private Duration lastSample = Duration.ZERO;
    /// The time by which the node's clock is ahead of the leader's clock, as confirmed by two heartbeats; zero if
    /// within the tolerance.
    private Duration confirmedSkew = Duration.ZERO;

    /// Records a heartbeat's clock readings, and returns the confirmed skew.
    ///
    /// @return whole seconds, or zero below 10 seconds; stable until a clock is set
    public Duration measure(Instant nodeTime, Instant leaderTime) {
        Duration ahead = Duration.between(leaderTime, nodeTime);
        if (ahead.abs().compareTo(TOLERANCE) < 0) {
            confirmedSkew = Duration.ZERO;
        } else if (ahead.minus(lastSample).abs().compareTo(SAMPLE_DIFFERENCE_MAX) < 0
                && ahead.minus(confirmedSkew).abs().compareTo(TOLERANCE) >= 0) {
            confirmedSkew = Duration.ofSeconds(ahead.plusMillis(500).toSeconds());
        }
        lastSample = ahead;
        return confirmedSkew;
    }
}
