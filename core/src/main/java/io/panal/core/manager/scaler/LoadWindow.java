package io.panal.core.manager.scaler;

import io.panal.core.model.ScalePolicy;
import io.panal.core.model.Scaling;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;

/// The recent load of one awake service under one policy.
final class LoadWindow {
    private static final int SAMPLES = 5;

    /// A load must be beyond the maximum, or within it, for so long before users are told.
    private static final Duration REPORT_DELAY = Duration.ofSeconds(20);

    private record Peak(Instant at, double load) {}

    private final ScalePolicy policy;
    private Instant began;
    private final Deque<Double> samples = new ArrayDeque<>();

    /// Each is higher than all means after it.
    private final Deque<Peak> peaks = new ArrayDeque<>();
    private Instant used;
    private boolean isBeyond;
    private Instant crossed;

    LoadWindow(ScalePolicy policy, Instant now) {
        this.policy = policy;
        began = now;
        used = now;
        crossed = now;
    }

    ScalePolicy policy() {
        return policy;
    }

    void markActive(Instant now) {
        used = now;
    }

    /// A part of the load is unknown now, so the cooldown begins again.
    void restartObservation(Instant now) {
        began = now;
        used = now;
    }

    Demand add(double load, boolean mayShrink, Instant now) {
        samples.add(load);
        if (samples.size() > SAMPLES) {
            samples.remove();
        }
        double mean = samples.stream().mapToDouble(Double::doubleValue).sum() / SAMPLES;
        Instant from = now.minus(policy.cooldown());
        peaks.removeIf(peak -> peak.load() <= mean || peak.at().isBefore(from));
        peaks.add(new Peak(now, mean));
        if (isBeyond != (policy.tasksForLoad(mean) > policy.max())) {
            isBeyond = !isBeyond;
            crossed = now;
        }
        boolean isWatched = samples.size() == SAMPLES && !began.isAfter(from);
        // The mean lags behind a load that has just returned.
        return new Demand(
                mean,
                isWatched ? Optional.of(Math.max(load, peaks.getFirst().load())) : Optional.empty(),
                Duration.between(used, now),
                mayShrink);
    }

    /// The next value of [Scaling#overload].
    Optional<Scaling.Step> nextOverload(Optional<Scaling.Step> known, double load, Instant now) {
        if (known.isPresent() == isBeyond || crossed.plus(REPORT_DELAY).isAfter(now)) {
            return known;
        }
        long needed = policy.tasksForLoad(load);
        return isBeyond
                ? Optional.of(new Scaling.Step(crossed, needed, policy.describe(load) + ": " + needed))
                : Optional.empty();
    }
}
