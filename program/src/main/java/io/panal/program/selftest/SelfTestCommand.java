package io.panal.program.selftest;

import io.panal.api.text.Durations;
import io.panal.cli.command.Arguments;
import io.panal.cli.command.CommandUsage;
import io.panal.cli.command.Session;
import io.panal.cli.command.Subcommand;
import io.panal.client.session.CommandFailure;
import io.panal.kernel.system.Interrupts;
import io.panal.node.configuration.Configuration;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/// Implements `panal selftest`. The exit code is 0 only if no check has failed and nothing is left behind.
public final class SelfTestCommand implements Subcommand.Action {
    /// The description in `panal selftest --help`.
    private static final String SUMMARY = """
            Prove that this server can run Panal, on a temporary swarm beside its services

            It needs root, but neither a registry nor a running daemon. Checks run in parallel, after their prerequisites.

            Checks:
              daemon run exec build dns volume copy memory pause
              swarm overlay port standby restic haproxy keepalived fence

            Examples:
              sudo panal selftest
              sudo panal selftest --directory /mnt/new-disk volume standby
              sudo panal selftest --format json""";
    /// The help text that also declares the flags of `panal selftest`.
    private static final String OPTIONS = """
            --directory string   Directory whose file system is tested (default: the daemon's data root)
            --format string   "table" or "json" (default "table")
            --timeout duration   Time limit of each check (default 1m)
            """;
    /// The number of daemon warnings shown per node after a failed self-test.
    private static final int LOG_LINES_MAX = 8;
    private static final int INTERRUPTED_EXIT_CODE = 130;

    /// The self-test's temporary nodes, which the shutdown hook removes; empty before the start.
    private Optional<TestCluster> running = Optional.empty();

    private SelfTestCommand() {}

    /// Returns the definition of `panal selftest` for the command line.
    public static Subcommand command() {
        return new Subcommand.Leaf(
                CommandUsage.of("panal selftest", "[OPTIONS] [CHECK...]", SUMMARY, OPTIONS, CommandUsage.Arity.ANY),
                new SelfTestCommand());
    }

    @Override
    public int run(Arguments arguments, Session session) throws CommandFailure, IOException {
        Set<Check> checks = selectChecks(arguments.operands());
        String format = arguments.text("format", "table");
        if (!Set.of("table", "json").contains(format)) {
            throw arguments.invalid("format", format, "it must be table or json");
        }
        String limit = arguments.text("timeout", "1m");
        Duration timeout = Durations.parse(limit)
                .filter(Duration::isPositive)
                .orElseThrow(() -> arguments.invalid("timeout", limit, "it must be a positive duration, such as 5m"));
        Path directory = validateServer(arguments, checks);
        var report = new SelfTestReport(session.out(), format.equals("json"), directory);
        report.printHeader();
        Runtime.getRuntime().addShutdownHook(new Thread(() -> closeAtSignal(session)));
        Optional<TestCluster> started = startCluster(directory, checks, report);
        if (started.isPresent()) {
            try (TestCluster cluster = started.get()) {
                runChecks(cluster, checks, timeout, report);
            }
        }
        report.printSummary();
        return report.hasPassed() ? 0 : 1;
    }

    /// Returns the number of temporary nodes that the selected checks need.
    private static int countNodes(Set<Check> checks) {
        return checks.contains(Check.SWARM) ? 2 : 1;
    }

    /// Verifies that the server has the privileges, memory, programs and disk space that the checks need, and
    /// returns the directory for the nodes' data.
    private static Path validateServer(Arguments arguments, Set<Check> checks) throws CommandFailure, IOException {
        ServerRequirements.requireRoot();
        ServerRequirements.requireMemory(countNodes(checks));
        if (checks.contains(Check.RUN)) {
            ServerRequirements.requireProgram("perl");
        }
        for (Check check : checks) {
            // A check that the user has named must not pass by being skipped.
            if (check.needsProgram() && arguments.operands().contains(check.label())) {
                ServerRequirements.requireProgram(check.label());
            }
        }
        return ServerRequirements.requireDirectory(
                arguments.has("directory") ? Path.of(arguments.text("directory")) : findDataRoot());
    }

    /// Starts the test's nodes. On failure, reports the check `daemon` as failed and returns empty.
    private synchronized Optional<TestCluster> startCluster(Path directory, Set<Check> checks, SelfTestReport report) {
        Path launcher = Path.of(Objects.requireNonNullElse(System.getenv("PANAL_HOME"), ""), "panal");
        try {
            running = Optional.of(TestCluster.start(directory, launcher, countNodes(checks)));
            return running;
        } catch (IOException failure) {
            for (Check check : checks) {
                report.add(
                        check == Check.DAEMON
                                ? CheckResult.ofFailure(check, Duration.ZERO, String.valueOf(failure.getMessage()))
                                : CheckResult.ofSkip(check, "needs the check daemon"));
            }
            return Optional.empty();
        }
    }

    /// Runs the selected checks and fills the report, adding the daemons' warnings after a failure.
    private static void runChecks(TestCluster cluster, Set<Check> checks, Duration timeout, SelfTestReport report)
            throws IOException, CommandFailure {
        var runner = new CheckRunner(cluster, checks, timeout);
        runner.start();
        for (Check check : checks) {
            CheckResult result = Interrupts.callOrFail(() -> runner.await(check), "the self-test was interrupted");
            if (cluster.isClosing()) {
                throw CommandFailure.withExitCode(INTERRUPTED_EXIT_CODE, "");
            }
            if (!cluster.isAlive()) {
                throw CommandFailure.because("another process has killed the self-test's nodes: run it again");
            }
            report.add(result);
        }
        if (!report.hasPassed()) {
            for (TestNode node : cluster.nodes()) {
                report.addWarnings(node.name(), node.readWarnings(LOG_LINES_MAX));
            }
        }
    }

    /// Removes the self-test's temporary nodes when the process is interrupted.
    private synchronized void closeAtSignal(Session session) {
        if (running.isEmpty()) {
            return;
        }
        session.err().println("\nInterrupted: removing the test's nodes.");
        try {
            running.get().close();
        } catch (IOException failure) {
            session.err().println(failure.getMessage());
        }
    }

    /// Returns the named checks with all prerequisites, or all checks if the list is empty.
    private static Set<Check> selectChecks(List<String> names) throws CommandFailure {
        List<String> known = Stream.of(Check.values()).map(Check::label).toList();
        for (String name : names) {
            if (!known.contains(name)) {
                throw CommandFailure.because(
                        "there is no check \"%s\"; the checks are %s".formatted(name, String.join(", ", known)));
            }
        }
        Set<Check> checks = EnumSet.noneOf(Check.class);
        for (Check check : List.of(Check.values()).reversed()) {
            if (names.isEmpty() || names.contains(check.label()) || checks.contains(check)) {
                checks.add(check);
                checks.addAll(check.prerequisites());
            }
        }
        return checks;
    }

    /// Returns the daemon's data root, or the nearest existing parent if the daemon has never started.
    private static Path findDataRoot() throws IOException {
        Configuration configuration = new Configuration.CommandLine(Map.of(), Optional.empty()).read();
        Path directory = Path.of(configuration.text("data-root").orElse("/var/lib/panal"))
                .toAbsolutePath();
        while (!Files.isDirectory(directory)) {
            directory = Objects.requireNonNull(directory.getParent());
        }
        return directory;
    }
}
