package io.panal.core.manager.turn;

import java.time.Duration;
import java.time.Instant;

/// A period in which the swarm has a leader that gets none of its work done.
///
/// @param since the beginning, by the leader's wall clock
/// @param cause what has failed or is left undone, as a clause
public record Standstill(Instant since, String cause) {
    /// The time without progress after which there is a problem.
    public static final Duration DELAY = Duration.ofSeconds(30);
}
