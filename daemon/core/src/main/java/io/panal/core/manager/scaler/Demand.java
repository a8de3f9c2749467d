package io.panal.core.manager.scaler;

import io.panal.api.model.ScalePolicy;
import io.panal.api.model.Scaling;
import io.panal.api.reason.ReasonKind;
import io.panal.api.reason.UpdateText;
import io.panal.api.text.Durations;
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
            String reason = describe(policy, load, up);
            return Optional.of(new Scaling.Step(
                    now, up, up < policy.tasksForLoad(load) ? UpdateText.AT_MAXIMUM.format(reason) : reason));
        }
        if (!mayShrink) {
            return Optional.empty();
        }
        if (policy.maySleep() && idleTime.compareTo(policy.idle()) >= 0) {
            return Optional.of(new Scaling.Step(
                    now,
                    0,
                    UpdateText.IDLE.format(Durations.format(policy.idle().toNanos()))));
        }
        long least = Math.max(1, policy.min());
        return peak.filter(most -> count > least && most <= SCALE_DOWN_UTILIZATION_MAX * (count - 1) * policy.target())
                .map(most -> {
                    long down = Math.max(least, policy.tasksForLoad(most));
                    return new Scaling.Step(
                            now,
                            down,
                            UpdateText.AT_MOST.format(
                                    Durations.format(policy.cooldown().toNanos()), describe(policy, most, down)));
                });
    }

    /// Says which load asks for how many tasks.
    private static String describe(ScalePolicy policy, double load, long count) {
        if (!Double.isFinite(policy.target())) {
            return policy.describe(load) + ": " + count;
        }
        ReasonKind kind = policy.measure() == ScalePolicy.Measure.CPU ? UpdateText.CPU_LOAD : UpdateText.REQUEST_LOAD;
        return kind.format(ScalePolicy.formatLoad(load), ScalePolicy.formatLoad(policy.target()), count);
    }
}
