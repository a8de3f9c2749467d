package io.panal.core.health;

import java.time.Duration;
import java.time.Instant;

/// Measures how far a node's clock is ahead of the leader's. A heartbeat that has waited looks like a clock that is
/// behind, so a difference counts only when two heartbeats in a row agree on it.
public final class ClockSkew {
    private static final Duration TOLERANCE = Duration.ofSeconds(10);
    private static final Duration AGREEMENT = Duration.ofMillis(300);

    private Duration last = Duration.ZERO;
    private Duration known = Duration.ZERO;

    /// @return whole seconds, or zero if the difference is small. It stays the same until a clock is set
    public Duration measure(Instant ofNode, Instant ofLeader) {
        Duration ahead = Duration.between(ofLeader, ofNode);
        if (ahead.abs().compareTo(TOLERANCE) < 0) {
            known = Duration.ZERO;
        } else if (ahead.minus(last).abs().compareTo(AGREEMENT) < 0
                && ahead.minus(known).abs().compareTo(TOLERANCE) >= 0) {
            known = Duration.ofSeconds(ahead.plusMillis(500).toSeconds());
        }
        last = ahead;
        return known;
    }
}
