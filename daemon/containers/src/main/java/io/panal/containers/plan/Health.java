package io.panal.containers.plan;

import io.panal.api.text.Printable;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/// A container's health status with the latest health check results.
///
/// @param failingStreak the number of consecutive failures, not counting the start period
/// @param log the last five probes, oldest first
public record Health(Status status, int failingStreak, List<Probe> log) {
    /// The number of recent health check results that are kept.
    private static final int PROBES_MAX = 5;

    /// The health of a newly started container, before the first check.
    public static final Health INITIAL = new Health(Status.STARTING, 0, List.of());

    /// The health status of a container, as Docker reports the status.
    public enum Status {
        /// No probe has succeeded yet, and the failures have not reached the retry limit.
        STARTING,
        HEALTHY,
        UNHEALTHY;

        /// Returns the status in Docker's lower-case spelling, such as `healthy`.
        public String apiName() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /// The result of one health check run.
    ///
    /// @param code the exit code; -1 if the probe could not run or timed out
    /// @param output the command's output, or the reason for the failure
    public record Probe(Instant start, Instant end, int code, String output) {
        /// Limits the health check output that a one-line summary quotes.
        private static final int SUMMARY_CHARACTERS_MAX = 500;

        /// Returns the probe's output as one line. Keeps the last 500 characters of long output, where
        /// programs print errors.
        public String summary() {
            String line = Printable.line(output).strip().replaceAll(" +", " ");
            if (line.isEmpty()) {
                return "the check exited with %d and printed nothing".formatted(code);
            }
            int excess = line.length() - SUMMARY_CHARACTERS_MAX;
            return excess > 0 ? "..." + line.substring(excess) : line;
        }
    }

    public Health {
        log = List.copyOf(log);
    }

    /// Returns the health after another probe. Failures in the start period do not count until a probe has
    /// succeeded.
    ///
    /// @param isStartPeriod whether the probe began in the start period
    public Health withProbe(Probe probe, HealthPlan plan, boolean isStartPeriod) {
        var probes = Stream.concat(log.stream().skip(Math.max(0, log.size() + 1 - PROBES_MAX)), Stream.of(probe))
                .toList();
        if (probe.code() == 0) {
            return new Health(Status.HEALTHY, 0, probes);
        }
        if (status == Status.STARTING && isStartPeriod) {
            return new Health(status, failingStreak, probes);
        }
        int streak = failingStreak + 1;
        return new Health(streak >= plan.effectiveRetries() ? Status.UNHEALTHY : status, streak, probes);
    }
}
