package io.panal.program;

import io.panal.cli.command.Session;
import io.panal.simulator.Chaos;
import io.panal.simulator.InvariantViolation;
import io.panal.simulator.RoleChaos;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.LongStream;

/// Runs simulated swarms in parallel on all CPUs. A seed determines the faults of each swarm.
final class Simulation {
    private static final int SEEDS_PER_PROGRESS_UPDATE = 10;

    private final Session session;
    private final int steps;
    private final boolean changesRoles;
    private final LongAdder finishedCount = new LongAdder();
    private final LongAdder violationCount = new LongAdder();

    Simulation(Session session, int steps, boolean changesRoles) {
        this.changesRoles = changesRoles;
        this.session = session;
        this.steps = steps;
    }

    /// Simulates one swarm for each seed from `first` to `last`, inclusive, and prints the failures and a summary.
    ///
    /// @return the exit code: 1 if an invariant was violated
    int run(long first, long last) {
        Duration begin = session.monotonicTime();
        // This runs if the user stops the simulation; a complete run ends without it.
        Runtime.getRuntime().addShutdownHook(new Thread(() -> printSummary(begin), "interrupted"));
        LongStream.rangeClosed(first, last).parallel().forEach(seed -> {
            check(seed);
            printProgress(last - first + 1);
        });
        printSummary(begin);
        return violationCount.sum() == 0 ? 0 : 1;
    }

    private void printSummary(Duration begin) {
        clearLine();
        String verdict = violationCount.sum() == 0 ? "no rule was broken" : violationCount.sum() + " broke a rule";
        session.out()
                .printf(
                        "%d swarms in %d s: %s%n",
                        finishedCount.sum(),
                        session.monotonicTime().minus(begin).toSeconds(),
                        verdict);
        session.out().flush();
    }

    /// Simulates one seed and prints every event, to find the cause of a failure.
    ///
    /// @return the exit code: 1 if an invariant was violated
    int printHistory(long seed) {
        try {
            simulate(seed).forEach(session.out()::println);
            return 0;
        } catch (InvariantViolation violation) {
            session.out().println(violation.getMessage());
            return 1;
        }
    }

    private void check(long seed) {
        try {
            simulate(seed);
        } catch (InvariantViolation violation) {
            violationCount.increment();
            clearLine();
            session.out()
                    .printf(
                            "seed %d: %s%n  to print its history: panal simulate --seed %d --steps %d%s%n",
                            seed,
                            String.valueOf(violation.getMessage())
                                    .lines()
                                    .findFirst()
                                    .orElse(""),
                            seed,
                            steps,
                            changesRoles ? " --roles" : "");
        }
        finishedCount.increment();
    }

    private synchronized void printProgress(long total) {
        if (session.isTerminal() && (finishedCount.sum() % SEEDS_PER_PROGRESS_UPDATE == 0)) {
            session.out().printf("\r%d of %d swarms", finishedCount.sum(), total);
            session.out().flush();
        }
    }

    private synchronized void clearLine() {
        if (session.isTerminal()) {
            session.out().print("\r\033[K");
        }
    }

    private List<String> simulate(long seed) {
        return changesRoles ? RoleChaos.run(seed, steps) : Chaos.runWithRaft(seed, steps);
    }
}
