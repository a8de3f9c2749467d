package io.panal.containers.plan;

import io.panal.kernel.time.Deadline;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/// The definition of a container's health check. Zero means Docker's default.
///
/// The defaults are those of dockerd 28: 30 s, 30 s, 0 s, 5 s and 3, in the order of the parameters.
///
/// @param test `CMD` and words, or `CMD-SHELL` and a line; `NONE` disables the check; if empty, the image's
/// @param interval between two probes
/// @param timeout after which a probe has failed
/// @param startPeriod time after the start in which failures do not count
/// @param startInterval between two probes in the start period
/// @param retries number of failures in a row after which the container is unhealthy
public record HealthPlan(
        List<String> test,
        Duration interval,
        Duration timeout,
        Duration startPeriod,
        Duration startInterval,
        int retries) {
    private static final Duration DEFAULT_INTERVAL = Duration.ofSeconds(30);
    private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration DEFAULT_START_INTERVAL = Duration.ofSeconds(5);
    private static final int DEFAULT_RETRIES = 3;

    /// Uses the image's health check.
    public static final HealthPlan OF_IMAGE =
            new HealthPlan(List.of(), Duration.ZERO, Duration.ZERO, Duration.ZERO, Duration.ZERO, 0);

    public HealthPlan {
        test = List.copyOf(test);
    }

    /// Replaces the missing values of this definition by those of another.
    public HealthPlan withFallback(HealthPlan other) {
        return new HealthPlan(
                test.isEmpty() ? other.test : test,
                orDefault(interval, other.interval),
                orDefault(timeout, other.timeout),
                orDefault(startPeriod, other.startPeriod),
                orDefault(startInterval, other.startInterval),
                retries == 0 ? other.retries : retries);
    }

    private static Duration orDefault(Duration value, Duration defaultValue) {
        return value.isZero() ? defaultValue : value;
    }

    /// Whether there is a command to run.
    public boolean isEnabled() {
        return test.size() > 1 && !test.getFirst().equals("NONE");
    }

    /// The command; the program comes first.
    public List<String> command() {
        var words = test.subList(1, test.size());
        if (!test.getFirst().equals("CMD-SHELL")) {
            return words;
        }
        var shell = new ArrayList<>(List.of("/bin/sh", "-c"));
        shell.addAll(words);
        return shell;
    }

    public Duration effectiveTimeout() {
        return orDefault(timeout, DEFAULT_TIMEOUT);
    }

    int effectiveRetries() {
        return retries == 0 ? DEFAULT_RETRIES : retries;
    }

    /// The time until the next probe.
    ///
    /// @param isStartPeriod whether the container is still in its start period
    public Duration nextProbeDelay(Health health, boolean isStartPeriod) {
        return health.status() == Health.Status.STARTING && isStartPeriod
                ? orDefault(startInterval, DEFAULT_START_INTERVAL)
                : orDefault(interval, DEFAULT_INTERVAL);
    }

    /// The time until the next probe of a task that has been starting for so long.
    public static Duration earlyProbeDelay(Duration age) {
        return Duration.ofMillis(Math.clamp(age.toMillis() / 5, 150, DEFAULT_START_INTERVAL.toMillis()));
    }

    /// The end of the container's start period.
    ///
    /// @param startedAt the start by the host's clock. The clock may have been changed since, so at most a whole
    ///     period is left
    public Deadline startPeriod(Instant startedAt, Instant now) {
        Duration left = startPeriod.minus(Duration.between(startedAt, now));
        return Deadline.after(left.compareTo(startPeriod) < 0 ? left : startPeriod);
    }
}
