package io.panal.core.member;

import io.panal.core.member.MembershipAction.Step;
import io.panal.core.model.Membership;
import java.time.Duration;
import java.time.Instant;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/// Tracks the retry delay and the last failure of each membership step of a node. The times passed in must be
/// monotonic.
public final class StepBackoff {
    /// The time for which a step must keep failing before the failure is reported. Most failures end sooner, and
    /// are not worth a write to the cluster state.
    private static final Duration REPORT_DELAY = Duration.ofSeconds(3);

    /// The latest error of a step, with the time of the first of the consecutive failures.
    private record Failure(String reason, Instant since) {}

    private final Map<Step, Instant> pausedUntil = new EnumMap<>(Step.class);
    private final Map<Step, Failure> failures = new EnumMap<>(Step.class);
    private Optional<Membership.Orders> orders = Optional.empty();

    /// Returns the steps whose retry delay has not elapsed yet.
    ///
    /// @param latest the leader's latest orders; changed orders clear all delays and failures
    public Set<Step> pausedSteps(Optional<Membership.Orders> latest, Instant now) {
        if (!latest.equals(orders)) {
            orders = latest;
            clear();
        }
        pausedUntil.values().removeIf(until -> !until.isAfter(now));
        return new TreeSet<>(pausedUntil.keySet());
    }

    /// Discards all retry delays and recorded failures.
    public void clear() {
        pausedUntil.clear();
        failures.clear();
    }

    /// Clears the step's failure, and starts the delay that the step has after a success.
    public void recordSuccess(Step step, Instant now) {
        pausedUntil.put(step, now.plus(step.retryDelay(false)));
        failures.remove(step);
    }

    /// Records why a step has failed, and starts the retry delay.
    ///
    /// @return whether the reason differs from the previous reason
    public boolean recordFailure(Step step, String reason, Instant now) {
        pausedUntil.put(step, now.plus(step.retryDelay(true)));
        Failure previous = failures.get(step);
        failures.put(step, new Failure(reason, previous == null ? now : previous.since()));
        return previous == null || !previous.reason().equals(reason);
    }

    /// Returns a message for the user if the step has been failing for at least three seconds; empty otherwise.
    public Optional<String> lastingFailure(Step step, Instant now) {
        return Optional.ofNullable(failures.get(step))
                .filter(failure -> !failure.since().plus(REPORT_DELAY).isAfter(now))
                .map(failure ->
                        "this node cannot %s, and keeps trying: %s".formatted(step.description(), failure.reason()));
    }
}
