package io.panal.consensus.link;

import java.time.Duration;

/// Delays between attempts to open a session; they grow while attempts fail.
///
/// A session that ends at once counts as a failure too, for example that of a removed node.
final class Backoff {
    private static final Duration DELAY_MIN = Duration.ofMillis(100);
    private static final Duration DELAY_MAX = Duration.ofSeconds(3);

    private Duration delay = DELAY_MIN;

    /// @param sessionDuration how long the session was open; zero if it was refused
    /// @return 0.1 to 3 s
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
