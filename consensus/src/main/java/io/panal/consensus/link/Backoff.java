package io.panal.consensus.link;

import java.time.Duration;

/// Delays between attempts to open a session; they grow while attempts fail.
///
/// A session that ends at once counts as a failure too, for example that of a removed node.
final class Backoff {
    private static final Duration SHORTEST_PAUSE = Duration.ofMillis(100);
    private static final Duration LONGEST_PAUSE = Duration.ofSeconds(3);

    private Duration pause = SHORTEST_PAUSE;

    /// @param lasted how long the session was open; zero if it was refused
    /// @return 0.1 to 3 s
    Duration nextDelay(Duration lasted) {
        Duration twice = pause.multipliedBy(2);
        if (lasted.compareTo(LONGEST_PAUSE) > 0) {
            pause = SHORTEST_PAUSE;
        } else {
            pause = twice.compareTo(LONGEST_PAUSE) > 0 ? LONGEST_PAUSE : twice;
        }
        return pause;
    }
}
