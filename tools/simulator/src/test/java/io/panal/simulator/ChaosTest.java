package io.panal.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Tests that no invariant is violated under random faults, and that the cluster afterwards converges to the
/// desired state.
class ChaosTest {
    private static final long SEEDS = 60;
    private static final int STEPS = 25;

    /// Verifies that the cluster converges to the specs after random faults. `-Dpanal.seed=N` reruns the seed from
    /// a failure message; `-Dpanal.seeds=FROM-TO` selects a range.
    @Test
    @Timeout(600)
    void theClusterConvergesToItsSpecsAfterRandomFaults() {
        assertThat(failures(Chaos::run)).isEmpty();
    }

    /// Verifies that the cluster converges and loses no acknowledged write with leader elections, membership
    /// changes, and delayed, duplicated or lost messages.
    @Test
    @Timeout(600)
    void managersThatElectTheirLeaderLoseNothingAcknowledged() {
        assertThat(failures(Chaos::runWithRaft)).isEmpty();
    }

    @Test
    @Timeout(3600)
    void allRecordsOfANodesRoleAgreeAfterRandomRoleChanges() {
        assertThat(failures(RoleChaos::run)).isEmpty();
    }

    private static List<String> failures(BiFunction<Long, Integer, List<String>> run) {
        return seeds().parallel()
                .mapToObj(seed -> failure(run, seed))
                .flatMap(Optional::stream)
                .toList();
    }

    @Test
    void theSameSeedIsTheSameHistory() {
        assertThat(Chaos.run(7, STEPS)).isEqualTo(Chaos.run(7, STEPS)).hasSizeGreaterThan(STEPS / 2);
        assertThat(Chaos.runWithRaft(7, STEPS)).isEqualTo(Chaos.runWithRaft(7, STEPS));
    }

    private static LongStream seeds() {
        Long one = Long.getLong("panal.seed");
        String[] range = System.getProperty("panal.seeds", "1-" + SEEDS).split("-");
        return one != null
                ? LongStream.of(one)
                : LongStream.rangeClosed(Long.parseLong(range[0]), Long.parseLong(range[1]));
    }

    private static Optional<String> failure(BiFunction<Long, Integer, List<String>> run, long seed) {
        try {
            run.apply(seed, STEPS);
            return Optional.empty();
        } catch (InvariantViolation broken) {
            return Optional.of("git checkout %s && ./test ChaosTest -Dpanal.seed=%d # %s"
                    .formatted(commit(), seed, broken.getMessage()));
        }
    }

    private static String commit() {
        try {
            Process git = new ProcessBuilder("git", "rev-parse", "--short", "HEAD").start();
            String commit = new String(git.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
            return commit.isEmpty() ? "HEAD" : commit;
        } catch (IOException noGit) {
            return "HEAD";
        }
    }
}
