package io.panal.core.manager.scaler;

import io.panal.core.model.ScalePolicy;
import io.panal.core.model.Scaling;
import io.panal.core.text.Durations;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/// Summarizes the observed load of one autoscaled service, and derives the replica count.
///
/// @param load the mean load of the last seconds
/// @param peak the highest mean within the cooldown; empty until this leader has observed a whole cooldown
/// @param idleTime the time since the last request, or since this leader began observing
/// @param mayShrink whether scaling down is allowed; false while the real load may be higher than reported
record Demand(double load, Optional<Double> peak, Duration idleTime, boolean mayShrink) {
    /// The autoscaler's scale-down threshold, as a fraction of the target load per task. A service is scaled down
    /// only if the remaining tasks would stay within the threshold. Without this headroom, a borderline load would
    /// scale up again at once.
    private static final double SCALE_DOWN_UTILIZATION_MAX = 0.9;

    /// Returns the new replica count that the load calls for, with the reason.
    ///
    /// @param count the current replica count of a service that is not scaled to zero
    /// @return empty if the count stays the same
    Optional<Scaling.Step> nextStep(ScalePolicy policy, long count, Instant now) {
        long up = Math.min(policy.tasksForLoad(load), policy.max());
        if (up > count) {
            return Optional.of(new Scaling.Step(
                    now,
                    up,
                    "%s: %d%s"
                            .formatted(
                                    policy.describe(load), up, up < policy.tasksForLoad(load) ? ", the maximum" : "")));
        }
        if (!mayShrink) {
            return Optional.empty();
        }
        if (policy.maySleep() && idleTime.compareTo(policy.idle()) >= 0) {
            return Optional.of(new Scaling.Step(
                    now,
                    0,
                    "no request for %s: 0"
                            .formatted(Durations.format(policy.idle().toNanos()))));
        }
        long least = Math.max(1, policy.min());
        return peak.filter(most -> count > least && most <= SCALE_DOWN_UTILIZATION_MAX * (count - 1) * policy.target())
                .map(most -> {
                    long down = Math.max(least, policy.tasksForLoad(most));
                    return new Scaling.Step(
                            now,
                            down,
                            "for %s at most %s: %d"
                                    .formatted(
                                            Durations.format(policy.cooldown().toNanos()),
                                            policy.describe(most),
                                            down));
                });
    }
}
