package io.panal.core.manager.scaler;

import io.panal.core.model.ScalePolicy;
import io.panal.core.model.Scaling;
import io.panal.core.text.Durations;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/// What the leader knows of one service's load, and the count that follows from it.
///
/// @param load the mean of the last seconds
/// @param peak the highest mean within the cooldown; empty until this leader has watched for so long
/// @param idleTime the time since the last request, or since this leader has watched
/// @param mayShrink false while the load may be higher than it looks
record Demand(double load, Optional<Double> peak, Duration idleTime, boolean mayShrink) {
    /// One task fewer must have room to spare, or a load at the border would take it back at once.
    private static final double SCALE_DOWN_UTILIZATION_MAX = 0.9;

    /// @param count the replica count of an awake service
    /// @return empty if the count stays
    Optional<Scaling.Step> nextStep(ScalePolicy policy, long count, Instant now) {
        long up = Math.min(policy.tasksForLoad(load), policy.max());
        if (up > count) {
            return Optional.of(new Scaling.Step(
                    now,
                    up,
                    "%s: %d%s".formatted(policy.describe(load), up, up < policy.tasksForLoad(load) ? ", the maximum" : "")));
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
