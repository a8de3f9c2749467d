package io.panal.consensus.link;

import java.time.Duration;

/// Computes the exponential backoff between a node's attempts to open a session with a manager.
///
/// A session that ends at once, such as the session of a removed node, counts as a failure too.
final class Backoff {
    private static final Duration DELAY_MIN = Duration.ofMillis(100);
    private static final Duration DELAY_MAX = Duration.ofSeconds(3);

    /// The most recent delay between connection attempts, which the next failure doubles.
    private Duration delay = DELAY_MIN;

    /// Returns the delay before the next connection attempt. The delay doubles, unless a session of more than 3 s
    /// resets the backoff.
    ///
    /// @param sessionDuration the time for which the last session was open; zero if the session was refused
    /// @return a delay of 0.1 to 3 s
    Duration nextDelay(Duration sessionDuration) {
        Duration twice = delay.multipliedBy(2);
        if (sessionDuration.compareTo(DELAY_MAX) > 0) {
            delay = DELAY_MIN;
        } else {
            delay = twice.compareTo(DELAY_MAX) > 0 ? DELAY_MAX : twice;
        }
        return delay;
    }
}
