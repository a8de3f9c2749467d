package io.panal.core.health;

import java.time.Duration;
import java.time.Instant;

/// Measures how far a node's clock is ahead of the leader's. A heartbeat that has waited looks like a clock that is
/// behind, so a difference counts only when two heartbeats in a row agree on it.
public final class ClockSkew {
    private static final Duration TOLERANCE = Duration.ofSeconds(10);
    private static final Duration SAMPLE_DIFFERENCE_MAX = Duration.ofMillis(300);

    private Duration lastSample = Duration.ZERO;
    private Duration confirmedSkew = Duration.ZERO;

    /// @return whole seconds, or zero if the difference is small. It stays the same until a clock is set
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
