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
    /// The number of simulated swarms between updates of the progress line.
    private static final int SEEDS_PER_PROGRESS_UPDATE = 10;

    /// The CLI's output streams and clock.
    private final Session session;
    /// The number of events in each simulated swarm before the faults end.
    private final int steps;
    /// Selects node promotions and demotions as the simulated workload, instead of service changes.
    private final boolean changesRoles;
    /// The number of swarms simulated so far.
    private final LongAdder finishedCount = new LongAdder();
    /// The number of simulated swarms that have violated an invariant.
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

    /// Prints the numbers of simulated swarms and violations, and the time since `begin`.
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

    /// Simulates a seed, and prints any invariant violation with the command that reproduces the run.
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

    /// Erases the progress line on a terminal.
    private synchronized void clearLine() {
        if (session.isTerminal()) {
            session.out().print("\r\033[K");
        }
    }

    /// Runs a simulated swarm with the seed's faults, and returns the event history.
    private List<String> simulate(long seed) {
        return changesRoles ? RoleChaos.run(seed, steps) : Chaos.runWithRaft(seed, steps);
    }
}
