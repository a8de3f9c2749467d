package io.panal.node.health;

import static java.lang.System.Logger.Level.INFO;
import static java.lang.System.Logger.Level.WARNING;

import io.panal.api.model.Condition;
import io.panal.api.model.Condition.Kind;
import io.panal.api.model.Condition.Severity;
import io.panal.api.reason.Remedy;
import io.panal.api.reason.SwarmText;
import io.panal.core.health.ConditionHistory;
import io.panal.kernel.system.LastingThreads;
import io.panal.kernel.system.SpareCarriers;
import io.panal.kernel.time.StallMonitor;
import io.panal.kernel.time.Stopwatch;
import io.panal.manager.runtime.ChangeSignal;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/// Runs this host's health checks periodically on a dedicated thread, and keeps the conditions found.
final class HostChecks implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(HostChecks.class.getName());

    /// The time between checks while the host is healthy. Even with the longest delay of [ConditionHistory], a
    /// fault is reported within 30 s.
    private static final Duration HEALTHY_INTERVAL = Duration.ofSeconds(15);

    /// The time between health checks while the host has a fault.
    private static final Duration FAULTY_INTERVAL = Duration.ofSeconds(2);
    /// The duration after which a running check is reported as hanging.
    private static final Duration CHECK_LIMIT = Duration.ofSeconds(15);
    /// The longest wait for an on-demand run of the health checks.
    private static final Duration REFRESH_TIMEOUT = Duration.ofSeconds(5);

    /// A health check of one aspect of the host, such as the disks.
    interface Check {
        /// Runs the check, which may block, and returns the conditions found; empty if healthy.
        List<Condition> run() throws IOException;
    }

    /// Debounces the detected faults across runs of the checks.
    private final ConditionHistory history = new ConditionHistory();
    /// The monotonic clock for measuring how long a fault has lasted.
    private final Stopwatch uptime = Stopwatch.start();
    /// Wakes the health check thread for an immediate run.
    private final Semaphore checkRequests = new Semaphore(0);
    /// Signals the end of each run of the health checks.
    private final ChangeSignal checksFinished = new ChangeSignal();
    /// The checks whose last run threw an exception.
    private final Set<Kind> failingChecks = EnumSet.noneOf(Kind.class);
    /// The host's health checks by topic, in execution order.
    private final Map<Kind, Check> checks;
    /// The callback for a change in the host's detected faults.
    private final Runnable onChange;
    /// Runs the health checks periodically.
    private final Thread thread = LastingThreads.platform("checks").unstarted(this::run);
    /// The thread that provides spare carrier threads for virtual threads.
    private final Thread carriers = LastingThreads.platform("carriers").unstarted(SpareCarriers::monitor);
    /// The host's faults and warnings from the last completed run.
    private volatile List<Condition> conditions = List.of();

    HostChecks(Map<Kind, Check> checks, Runnable onChange) {
        this.checks = checks;
        this.onChange = onChange;
    }

    /// Starts the periodic health checks and the monitor of virtual-thread carriers.
    void start() {
        thread.start();
        carriers.start();
    }

    /// Returns the faults that the last completed run of this host's health checks found. A check that hangs is
    /// not included, and is reported by [StallMonitor] instead.
    List<Condition> conditions() {
        return conditions;
    }

    /// Triggers an immediate run of the health checks, without waiting.
    void requestCheck() {
        checkRequests.release();
    }

    /// Requests a run of the checks, and waits at most five seconds for the next run to finish.
    void checkAndWait() throws InterruptedException {
        long seen = checksFinished.count();
        requestCheck();
        boolean _ = checksFinished.await(seen, REFRESH_TIMEOUT);
    }

    /// Repeats all health checks until interrupted, more often while the host has a fault.
    private void run() {
        try {
            while (true) {
                checkRequests.drainPermits();
                List<Condition> found = new ArrayList<>();
                checks.forEach((kind, check) -> found.addAll(runCheck(kind, check)));
                if (Thread.currentThread().isInterrupted()) {
                    return;
                }
                publishConditions(
                        found.isEmpty() && history.isEmpty()
                                ? List.of()
                                : history.update(found, Instant.now(), uptime.elapsed()));
                boolean isWell = found.stream().allMatch(condition -> condition.severity() == Severity.NOTE);
                boolean _ = checkRequests.tryAcquire(
                        (isWell ? HEALTHY_INTERVAL : FAULTY_INTERVAL).toMillis(), TimeUnit.MILLISECONDS);
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /// Runs one check. A single exception is ignored; a check that throws twice in a row becomes a warning.
    private List<Condition> runCheck(Kind kind, Check check) {
        try (var _ = StallMonitor.begin("checks", "the check of " + kind.word(), CHECK_LIMIT)) {
            List<Condition> found = check.run();
            failingChecks.remove(kind);
            return found;
        } catch (IOException | RuntimeException failed) {
            return failingChecks.add(kind)
                    ? List.of()
                    : List.of(Condition.warning(
                            kind,
                            SwarmText.CHECK_FAILS.format(
                                    kind.word(), failed instanceof IOException ? failed.getMessage() : failed),
                            Remedy.REMOVE_CAUSE.text()));
        }
    }

    /// Stores the new conditions, logs each condition that began or ended, and notifies the callback of a change.
    private void publishConditions(List<Condition> next) {
        List<Condition> before = conditions;
        conditions = next;
        if (!next.equals(before)) {
            without(next, before)
                    .forEach(fresh -> LOG.log(
                            WARNING, () -> "condition began kind=%s cause=%s".formatted(fresh.key(), fresh.cause())));
            without(before, next).forEach(gone -> LOG.log(INFO, () -> "condition ended kind=" + gone.key()));
            onChange.run();
        }
        checksFinished.signal();
    }

    /// Returns the health conditions in `all` that are missing from `others`, compared by key. Used to find the
    /// conditions that have begun or ended.
    private static Stream<Condition> without(List<Condition> all, List<Condition> others) {
        return all.stream()
                .filter(condition ->
                        others.stream().noneMatch(other -> other.key().equals(condition.key())));
    }

    @Override
    public void close() {
        thread.interrupt();
        carriers.interrupt();
    }
}
