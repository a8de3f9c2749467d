package io.panal.core.health;

import java.time.Duration;
import java.time.Instant;

/// Measures how far a node's clock is ahead of the leader's clock. A delayed heartbeat looks like a slow clock, so
/// a skew counts only when two consecutive heartbeats agree.
public final class ClockSkew {
    private static final Duration TOLERANCE = Duration.ofSeconds(10);
    private static final Duration SAMPLE_DIFFERENCE_MAX = Duration.ofMillis(300);

    private Duration lastSample = Duration.ZERO;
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
