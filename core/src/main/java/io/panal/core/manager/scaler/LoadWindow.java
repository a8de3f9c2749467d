package io.panal.core.manager.scaler;

import io.panal.core.model.ScalePolicy;
import io.panal.core.model.Scaling;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;

/// Tracks the moving average and the recent peak of one running service's load, under one autoscaling policy.
final class LoadWindow {
    private static final int SAMPLES_PER_MEAN = 5;

    /// The time for which the load must stay above, or below, the capacity of the maximum replica count before an
    /// overload is reported or cleared.
    private static final Duration OVERLOAD_REPORT_DELAY = Duration.ofSeconds(20);

    /// A mean load and the time of measurement: a candidate for the maximum within the cooldown.
    private record Peak(Instant at, double load) {}

    private final ScalePolicy policy;
    private Instant observedSince;
    private final Deque<Double> samples = new ArrayDeque<>();

    /// The candidates for the maximum load within the cooldown, oldest first. Each entry is higher than all later
    /// means.
    private final Deque<Peak> peaks = new ArrayDeque<>();
    private Instant lastActiveAt;
    private boolean isOverloaded;
    private Instant overloadChangedAt;

    LoadWindow(ScalePolicy policy, Instant now) {
        this.policy = policy;
        observedSince = now;
        lastActiveAt = now;
        overloadChangedAt = now;
    }

    ScalePolicy policy() {
        return policy;
    }

    /// Restarts the idle timer after which the service scales to zero.
    void markActive(Instant now) {
        lastActiveAt = now;
    }

    /// Restarts the cooldown and the idle timer, because part of the load is currently unknown.
    void restartObservation(Instant now) {
        observedSince = now;
        lastActiveAt = now;
    }

    /// Adds a load sample, and returns the resulting demand.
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

    /// Returns the next value of [Scaling#overload], which is present while the load persistently needs more
    /// replicas than the policy allows.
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
