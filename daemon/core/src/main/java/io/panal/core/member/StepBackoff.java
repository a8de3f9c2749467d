package io.panal.core.member;

import io.panal.api.model.Membership;
import io.panal.api.reason.MembershipText;
import io.panal.core.member.MembershipAction.Step;
import java.time.Duration;
import java.time.Instant;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/// Delays the retries of failed actions that reconcile a node's swarm membership, and records each action's last
/// failure. The times passed in must be monotonic.
public final class StepBackoff {
    /// The time for which a node's role change or certificate renewal must keep failing before the failure is
    /// reported. Most failures end sooner, and are not worth a write to the cluster state.
    private static final Duration REPORT_DELAY = Duration.ofSeconds(3);

    /// The latest error of an action that changes this node's swarm membership, and the time since which the
    /// action has been failing.
    private record Failure(String reason, Instant since) {}

    /// The end of the retry delay for each action that changes this node's swarm membership, such as opening the
    /// Raft log.
    private final Map<Step, Instant> pausedUntil = new EnumMap<>(Step.class);
    /// The latest error of each failing step in reconciling this node's swarm membership.
    private final Map<Step, Failure> failures = new EnumMap<>(Step.class);
    /// The swarm membership state that the leader last requested for this node. Kept to detect a new request,
    /// which resets all retry delays.
    private Optional<Membership.Orders> orders = Optional.empty();

    /// Returns the actions on this node's swarm membership that must wait, because their retry delay has not
    /// elapsed.
    ///
    /// @param latest the membership state that the leader requests; a change clears all delays and failures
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

    /// Records that an action on this node's swarm membership has succeeded. Clears the action's last failure, and
    /// starts the delay before the action may run again.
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

    /// Returns an error message for the user if an operation of this node's role change, such as opening the Raft
    /// log, has been failing for at least three seconds. Otherwise returns empty.
    public Optional<String> lastingFailure(Step step, Instant now) {
        return Optional.ofNullable(failures.get(step))
                .filter(failure -> !failure.since().plus(REPORT_DELAY).isAfter(now))
                .map(failure -> MembershipText.STEP_KEEPS_FAILING.format(step.description(), failure.reason()));
    }
}
