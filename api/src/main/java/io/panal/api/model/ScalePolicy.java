package io.panal.api.model;

import io.panal.api.reason.LabelText;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.Duration;
import java.util.Optional;

/// A service's autoscaling policy, parsed from the labels `io.panal.scale.*`.
///
/// @param min the minimum number of tasks; 0 lets the service sleep (scale to zero)
/// @param target the desired load per task, in the measure's unit; infinite for a service that only sleeps and
///     wakes
/// @param idle the time without a request after which the service sleeps
/// @param cooldown the time for which the load must stay low before tasks are removed
public record ScalePolicy(long min, long max, Measure measure, double target, Duration idle, Duration cooldown) {
    /// The common prefix of the autoscaling label keys.
    public static final String PREFIX = "io.panal.scale.";

    /// The metric that drives autoscaling.
    public enum Measure {
        /// The number of open and queued requests at the proxies of all nodes.
        REQUESTS,
        /// The CPU usage of the tasks, in cores.
        CPU
    }

    /// Builds and validates the policy, recording any errors in `settings`. Returns empty if the scaling labels
    /// are missing or invalid.
    static Optional<ScalePolicy> of(Settings settings) {
        if (settings.find(Label.SCALE_MAX).isEmpty()
                || settings.firstErrorWithPrefix(PREFIX).isPresent()) {
            return Optional.empty();
        }
        long min = settings.value(Label.SCALE_MIN);
        long max = settings.value(Label.SCALE_MAX);
        Optional<Double> cpu = settings.find(Label.SCALE_CPU);
        Optional<Double> requests = settings.find(Label.SCALE_REQUESTS);
        settings.require(max >= min, Label.SCALE_MAX, LabelText.BELOW_MIN.format());
        settings.require(max > 0, Label.SCALE_MAX, LabelText.BELOW_ONE.format());
        settings.require(
                min == 0 || settings.find(Label.SCALE_IDLE).isEmpty(),
                Label.SCALE_IDLE,
                LabelText.SLEEP_NEEDS_ZERO.format());
        settings.require(cpu.isEmpty() || requests.isEmpty(), Label.SCALE_CPU, LabelText.TWO_MEASURES.format());
        settings.require(
                cpu.isPresent() || requests.isPresent() || (min == 0 && max == 1),
                Label.SCALE_MAX,
                LabelText.NEEDS_MEASURE.format(Label.SCALE_REQUESTS, Label.SCALE_CPU));
        var policy = new ScalePolicy(
                min,
                max,
                cpu.isPresent() ? Measure.CPU : Measure.REQUESTS,
                cpu.or(() -> requests).orElse(Double.POSITIVE_INFINITY),
                settings.value(Label.SCALE_IDLE),
                settings.value(Label.SCALE_COOLDOWN));
        return settings.firstErrorWithPrefix(PREFIX).isEmpty() ? Optional.of(policy) : Optional.empty();
    }

    /// Returns whether the service scales to zero while idle.
    public boolean maySleep() {
        return min == 0;
    }

    /// Returns whether the policy needs request counts from the proxies, either to scale or to detect idleness.
    public boolean countsRequests() {
        return measure == Measure.REQUESTS || maySleep();
    }

    /// Returns the number of tasks that a total load requires, ignoring `min` and `max`.
    public long tasksForLoad(double load) {
        // In binary, 2.1 divided by 0.7 is more than 3.
        return (long) Math.ceil(load / target - 1e-9);
    }

    /// Formats the load and the target for users, such as `46 open requests, 20 for each task`.
    public String describe(double load) {
        return formatLoad(load)
                + (measure == Measure.CPU ? " cores" : " open requests")
                + (Double.isFinite(target) ? ", %s for each task".formatted(formatLoad(target)) : "");
    }

    /// Formats a load with up to three decimals. Rounds up, so that a load which needs another task does not
    /// appear to fit.
    public static String formatLoad(double amount) {
        return BigDecimal.valueOf(Math.round(amount * 1e6), 6)
                .setScale(amount >= 10 ? 0 : amount >= 0.1 ? 2 : 3, RoundingMode.UP)
                .stripTrailingZeros()
                .toPlainString();
    }
}
