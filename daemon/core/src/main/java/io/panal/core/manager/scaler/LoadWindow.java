package io.panal.core.manager.scaler;

import io.panal.api.model.ScalePolicy;
import io.panal.api.model.Scaling;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;

/// Tracks the moving average and the recent peak of one running service's load, under one autoscaling policy.
final class LoadWindow {
    /// The number of load samples, taken once a second, in the moving average.
    private static final int SAMPLES_PER_MEAN = 5;

    /// The time for which an overload must persist before being reported, or be absent before being cleared.
    /// Overload means that the load needs more than the maximum replica count.
    private static final Duration OVERLOAD_REPORT_DELAY = Duration.ofSeconds(20);

    /// A past average load with its time, kept to find the highest load within the autoscaler's cooldown period.
    private record Peak(Instant at, double load) {}

    /// The autoscaling policy under which the samples were taken.
    private final ScalePolicy policy;
    /// The time since which the load has been measured without gaps. Scaling down by load requires a whole
    /// cooldown of measurements.
    private Instant observedSince;
    /// The latest load measurements for the moving average, in CPU cores or open requests, oldest first.
    private final Deque<Double> samples = new ArrayDeque<>();

    /// The queue for computing the sliding maximum of the load over the autoscaler's cooldown period. Holds only
    /// the load averages that exceed all later averages, oldest first.
    private final Deque<Peak> peaks = new ArrayDeque<>();
    /// The start of the idle timer after which the service scales to zero.
    private Instant lastActiveAt;
    /// Is true while the mean load needs more replicas than the policy's maximum.
    private boolean isOverloaded;
    /// The time at which the service last became, or ceased to be, overloaded.
    private Instant overloadChangedAt;

    LoadWindow(ScalePolicy policy, Instant now) {
        this.policy = policy;
        observedSince = now;
        lastActiveAt = now;
        overloadChangedAt = now;
    }

    /// Returns the autoscaling policy under which the samples were taken.
    ScalePolicy policy() {
        return policy;
    }

    /// Restarts the idle timer after which the service scales to zero.
    void markActive(Instant now) {
        lastActiveAt = now;
    }

    /// Postpones scaling down while part of the service's load is unknown, by restarting the cooldown and the idle
    /// timer.
    void restartObservation(Instant now) {
        observedSince = now;
        lastActiveAt = now;
    }

    /// Adds a load sample, and returns the mean, peak and idle time from which the replica count is derived.
    Demand add(double load, boolean mayShrink, Instant now) {
        samples.add(load);
        if (samples.size() > SAMPLES_PER_MEAN) {
            samples.remove();
        }
        double mean = samples.stream().mapToDouble(Double::doubleValue).sum() / SAMPLES_PER_MEAN;
        Instant from = now.minus(policy.cooldown());
        peaks.removeIf(peak -> peak.load() <= mean || peak.at().isBefore(from));
        peaks.add(new Peak(now, mean));
        if (isOverloaded != (policy.tasksForLoad(mean) > policy.max())) {
            isOverloaded = !isOverloaded;
            overloadChangedAt = now;
        }
        boolean isWatched = samples.size() == SAMPLES_PER_MEAN && !observedSince.isAfter(from);
        // The mean lags behind a load that has just returned.
        return new Demand(
                mean,
                isWatched ? Optional.of(Math.max(load, peaks.getFirst().load())) : Optional.empty(),
                Duration.between(lastActiveAt, now),
                mayShrink);
    }

    /// Updates the record that an autoscaled service persistently needs more replicas than the policy allows.
    /// Returns the new value for [Scaling#overload]; empty if there is no such overload.
    Optional<Scaling.Step> nextOverload(Optional<Scaling.Step> current, double load, Instant now) {
        if (current.isPresent() == isOverloaded
                || overloadChangedAt.plus(OVERLOAD_REPORT_DELAY).isAfter(now)) {
            return current;
        }
        long needed = policy.tasksForLoad(load);
        return isOverloaded
                ? Optional.of(new Scaling.Step(overloadChangedAt, needed, policy.describe(load) + ": " + needed))
                : Optional.empty();
    }
}
