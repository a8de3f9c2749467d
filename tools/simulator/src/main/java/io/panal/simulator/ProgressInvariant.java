package io.panal.simulator;

import io.panal.core.health.ProgressProblems;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;

/// Checks that a leader makes progress: it never keeps proposing what the log refuses, and without faults it
/// leaves no work undone.
final class ProgressInvariant {
    /// The period in which refusals are counted.
    private static final Duration PERIOD = Duration.ofSeconds(30);
    /// Limits the refusals in a period. Halving a batch down to one change takes eleven.
    private static final int REFUSALS_MAX = 50;

    /// The times of the recent refusals, oldest first.
    private final Deque<Instant> refusals = new ArrayDeque<>();

    /// Records that the log has refused a batch as too large.
    void onTooLarge(Instant now) {
        refusals.removeIf(at -> at.plus(PERIOD).isBefore(now));
        refusals.add(now);
        if (refusals.size() > REFUSALS_MAX) {
            throw new InvariantViolation("the leader makes progress: the log has refused %d batches within %s"
                    .formatted(refusals.size(), PERIOD));
        }
    }

    /// Checks a swarm whose faults have ended a while ago.
    static void check(SimulatedSwarm swarm) {
        swarm.log()
                .leader()
                .flatMap(leader -> ProgressProblems.findStandstill(leader.observe()))
                .ifPresent(standstill -> {
                    throw new InvariantViolation("the leader makes progress: " + standstill.cause());
                });
    }
}
