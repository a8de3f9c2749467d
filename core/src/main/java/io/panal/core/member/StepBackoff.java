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

/// Keeps a node from repeating a step at once, and remembers why it has failed. Its time must be monotonic.
public final class StepBackoff {
    /// Most failures end sooner, and are not worth a write to the swarm's state.
    private static final Duration REPORT_DELAY = Duration.ofSeconds(3);

    private record Failure(String reason, Instant since) {}

    private final Map<Step, Instant> pausedUntil = new EnumMap<>(Step.class);
    private final Map<Step, Failure> failures = new EnumMap<>(Step.class);
    private Optional<Membership.Orders> orders = Optional.empty();

    /// @param latest new orders end all pauses
    public Set<Step> pausedSteps(Optional<Membership.Orders> latest, Instant now) {
        if (!latest.equals(orders)) {
            orders = latest;
            clear();
        }
        pausedUntil.values().removeIf(until -> !until.isAfter(now));
        return new TreeSet<>(pausedUntil.keySet());
    }

    public void clear() {
        pausedUntil.clear();
        failures.clear();
    }

    public void recordSuccess(Step step, Instant now) {
        pausedUntil.put(step, now.plus(step.retryDelay(false)));
        failures.remove(step);
    }

    /// @return whether the reason is new
    public boolean recordFailure(Step step, String reason, Instant now) {
        pausedUntil.put(step, now.plus(step.retryDelay(true)));
        Failure previous = failures.get(step);
        failures.put(step, new Failure(reason, previous == null ? now : previous.since()));
        return previous == null || !previous.reason().equals(reason);
    }

    /// Why a step keeps failing, for a user; empty if it does not.
    public Optional<String> lastingFailure(Step step, Instant now) {
        return Optional.ofNullable(failures.get(step))
                .filter(failure -> !failure.since().plus(REPORT_DELAY).isAfter(now))
                .map(failure -> "this node cannot %s, and keeps trying: %s".formatted(step.description(), failure.reason()));
    }
}
