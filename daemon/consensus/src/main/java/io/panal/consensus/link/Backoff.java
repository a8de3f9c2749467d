package io.panal.consensus.link;

import java.time.Duration;
import java.util.Optional;

/// Computes the exponential backoff between a node's attempts to open a session with a manager.
///
/// A session that ends at once, such as the session of a removed node, counts as a failure too.
final class Backoff {
    private static final Duration DELAY_MIN = Duration.ofMillis(100);
    private static final Duration DELAY_MAX = Duration.ofSeconds(3);

    /// The most recent delay between connection attempts, which the next failure doubles.
    private Duration delay = DELAY_MIN;
    /// The longest delay after an attempt that has reached a manager.
    private volatile Duration reachedDelayMax = DELAY_MAX;

    /// Lets the delay grow beyond 3 s while managers are reached and open no session. Thread-safe.
    void setMax(Optional<Duration> max) {
        reachedDelayMax = max.filter(longer -> longer.compareTo(DELAY_MAX) > 0).orElse(DELAY_MAX);
    }

    /// Returns the delay before the next connection attempt. The delay doubles, unless a session of more than 3 s
    /// resets the backoff.
    ///
    /// @param sessionDuration the time for which the last session was open; zero if the session was refused
    /// @param hasReachedManager false if no TCP connection came about, which costs the managers nothing
    Duration nextDelay(Duration sessionDuration, boolean hasReachedManager) {
        delay = sessionDuration.compareTo(DELAY_MAX) > 0 ? DELAY_MIN : shorter(delay.multipliedBy(2), reachedDelayMax);
        return hasReachedManager ? delay : shorter(delay, DELAY_MAX);
    }

    private static Duration shorter(Duration one, Duration other) {
        return one.compareTo(other) < 0 ? one : other;
    }
}
