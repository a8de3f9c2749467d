package io.panal.program.selftest;

import io.panal.kernel.time.Stopwatch;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// Runs the self-test's checks in parallel, each as soon as the prerequisites have passed.
final class CheckRunner {
    /// The temporary nodes on which the self-test runs.
    private final TestCluster cluster;
    /// The time limit of each self-test check.
    private final Duration timeout;
    /// The pending or completed outcome of each selected check.
    private final Map<Check, FutureTask<CheckResult>> results = new EnumMap<>(Check.class);

    /// Prepares the checks, without starting any.
    ///
    /// @param checks the checks to run, including all prerequisites
    /// @param timeout the timeout of each check
    CheckRunner(TestCluster cluster, Set<Check> checks, Duration timeout) {
        this.cluster = cluster;
        this.timeout = timeout;
        for (Check check : checks) {
            results.put(check, new FutureTask<>(() -> runWhenReady(check)));
        }
    }

    /// Starts each check on a virtual thread, and returns immediately.
    void start() {
        for (FutureTask<CheckResult> result : results.values()) {
            Thread.startVirtualThread(result);
        }
    }

    /// Waits for the result of a check that has started.
    CheckResult await(Check check) throws InterruptedException {
        try {
            return Objects.requireNonNull(results.get(check)).get();
        } catch (ExecutionException bug) {
            throw new IllegalStateException("could not run the check " + check.label(), bug);
        }
    }

    /// Runs a self-test check after the prerequisites have passed, or else skips the check.
    private CheckResult runWhenReady(Check check) throws InterruptedException {
        if (check.needsProgram() && TestCluster.findProgram(check.label()).isEmpty()) {
            return CheckResult.ofSkip(check, check.label() + " is not installed");
        }
        for (Check prerequisite : check.prerequisites()) {
            if (await(prerequisite).status() != CheckResult.Status.OK) {
                return CheckResult.ofSkip(check, "needs the check " + prerequisite.label());
            }
        }
        if (check == Check.FENCE) {
            // This check kills the worker's daemon, which only the backup can do without.
            for (Check other : results.keySet()) {
                if (other != check && other != Check.RESTIC) {
                    CheckResult _ = await(other);
                }
            }
        }
        return runWithTimeout(check);
    }

    private CheckResult runWithTimeout(Check check) throws InterruptedException {
        var progress = new CheckProgress(cluster);
        Stopwatch stopwatch = Stopwatch.start();
        FutureTask<CheckResult> attempt = new FutureTask<>(() -> {
            run(check, progress);
            return CheckResult.ofSuccess(check, stopwatch.elapsed());
        });
        Thread.startVirtualThread(attempt);
        try {
            return attempt.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException failure) {
            return CheckResult.ofFailure(check, stopwatch.elapsed(), describe(failure));
        } catch (TimeoutException _) {
            return CheckResult.ofTimeout(check, timeout, progress.step());
        } finally {
            attempt.cancel(true);
        }
    }

    /// Returns a failed check's reason for the self-test report.
    private static String describe(ExecutionException failure) {
        return switch (failure.getCause()) {
            case NoSuchFileException missing -> missing.getFile() + " does not exist";
            case IOException expected -> String.valueOf(expected.getMessage());
            case null, default -> String.valueOf(failure.getMessage());
        };
    }

    /// Executes a self-test check, and throws on failure.
    private void run(Check check, CheckProgress progress) throws IOException {
        var containers = new ContainerChecks(cluster.manager(), progress);
        var swarm = new SwarmChecks(cluster, progress);
        switch (check) {
            case DAEMON -> swarm.awaitDaemons();
            case RUN -> containers.checkRun();
            case EXEC -> containers.checkExec();
            case BUILD -> containers.checkBuild();
            case DNS -> containers.checkDns();
            case VOLUME -> containers.checkVolume();
            case COPY -> containers.checkCopy();
            case MEMORY -> containers.checkMemoryLimit();
            case PAUSE -> containers.checkPause();
            case SWARM -> swarm.checkJoin();
            case OVERLAY -> swarm.checkOverlay();
            case PORT -> swarm.checkPublishedPort();
            case STANDBY -> swarm.checkStandby();
            case RESTIC -> swarm.checkBackup();
            case HAPROXY -> swarm.checkRoute();
            case KEEPALIVED -> swarm.checkMovingAddress();
            case FENCE -> swarm.checkFence();
        }
    }
}
