package io.panal.containers.plan;

import io.panal.kernel.time.Deadline;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/// The definition of a container's health check. Zero means the default of dockerd 28.
///
/// @param test the command: `CMD` with arguments, or `CMD-SHELL` with a line; `NONE` disables the check; empty for
///     the image's command
/// @param interval the time between probes, by default 30 s
/// @param timeout the time after which a probe fails, by default 30 s
/// @param startPeriod the time after the start in which failures do not count, by default 0 s
/// @param startInterval the time between probes in the start period, by default 5 s
/// @param retries the consecutive failures that make the container unhealthy, by default 3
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

    /// The empty definition, which inherits the image's health check.
    public static final HealthPlan OF_IMAGE =
            new HealthPlan(List.of(), Duration.ZERO, Duration.ZERO, Duration.ZERO, Duration.ZERO, 0);

    public HealthPlan {
        test = List.copyOf(test);
    }

    /// Returns this health check with each unset value taken from another definition.
    public HealthPlan withFallback(HealthPlan other) {
        return new HealthPlan(
                test.isEmpty() ? other.test : test,
                orDefault(interval, other.interval),
                orDefault(timeout, other.timeout),
                orDefault(startPeriod, other.startPeriod),
                orDefault(startInterval, other.startInterval),
                retries == 0 ? other.retries : retries);
    }

    /// Returns `value`, or `defaultValue` if `value` is zero, which means unset.
    private static Duration orDefault(Duration value, Duration defaultValue) {
        return value.isZero() ? defaultValue : value;
    }

    /// Returns whether the health check has a command and is not disabled by `NONE`.
    public boolean isEnabled() {
        return test.size() > 1 && !test.getFirst().equals("NONE");
    }

    /// Returns the health check's program and arguments. `CMD-SHELL` becomes `/bin/sh -c`.
    public List<String> command() {
        var words = test.subList(1, test.size());
        if (!test.getFirst().equals("CMD-SHELL")) {
            return words;
        }
        var shell = new ArrayList<>(List.of("/bin/sh", "-c"));
        shell.addAll(words);
        return shell;
    }

    /// Returns the timeout of one probe; 30 s if unset.
    public Duration effectiveTimeout() {
        return orDefault(timeout, DEFAULT_TIMEOUT);
    }

    /// Returns the number of consecutive failures that make the container unhealthy; 3 if unset.
    int effectiveRetries() {
        return retries == 0 ? DEFAULT_RETRIES : retries;
    }

    /// Returns the time until the next probe: the start interval for a starting container in the start period,
    /// otherwise the regular interval.
    ///
    /// @param isStartPeriod whether the container is still in the start period
    public Duration nextProbeDelay(Health health, boolean isStartPeriod) {
        return health.status() == Health.Status.STARTING && isStartPeriod
                ? orDefault(startInterval, DEFAULT_START_INTERVAL)
                : orDefault(interval, DEFAULT_INTERVAL);
    }

    /// Returns the delay before the next of the extra health checks that a starting task gets. The delay is a
    /// fifth of the task's age, clamped to between 150 ms and 5 s.
    public static Duration earlyProbeDelay(Duration age) {
        return Duration.ofMillis(Math.clamp(age.toMillis() / 5, 150, DEFAULT_START_INTERVAL.toMillis()));
    }

    /// Returns the deadline at which a container's start period ends.
    ///
    /// @param startedAt the start by the wall clock; the clock may have been set back, so at most one whole period
    ///     remains
    public Deadline startPeriod(Instant startedAt, Instant now) {
        Duration left = startPeriod.minus(Duration.between(startedAt, now));
        return Deadline.after(left.compareTo(startPeriod) < 0 ? left : startPeriod);
    }
}
