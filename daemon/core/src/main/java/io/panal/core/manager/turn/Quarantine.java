package io.panal.core.manager.turn;

import io.panal.api.model.Id;
import io.panal.api.model.Service;
import io.panal.api.text.Printable;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;

/// Tracks the services that this leader has set aside, because their processing has thrown an exception or their
/// changes do not fit into the log. The leader skips these services so that the swarm keeps working, and retries
/// after a minute. A new leader rediscovers the services in the same way.
///
/// A retried service is on probation until a turn that has examined it is committed. Until then it remains a
/// problem, and its volumes stay where they are: a failover would discard data for a task that may never start.
public final class Quarantine {
    /// The time after which the leader retries the services that have caused exceptions.
    private static final Duration RETRY_DELAY = Duration.ofMinutes(1);

    /// The services that the leader skips, each with a one-line reason.
    private final Map<Id<Service>, String> reasons = new TreeMap<>();
    /// The services on probation, each with the reason for which it was set aside.
    private final Map<Id<Service>, String> onProbation = new TreeMap<>();
    /// The services on probation that the last turn has examined.
    private final List<Id<Service>> examined = new ArrayList<>();
    /// The caught exceptions that have not been logged yet.
    private final List<Fault> faults = new ArrayList<>();
    /// The time at which the leader retries the services that are skipped because of an exception; empty if no
    /// retry is scheduled.
    private Optional<Instant> retryAt = Optional.empty();

    /// An exception from which the leader has recovered, kept for logging.
    ///
    /// @param subject the cause as a log field, such as `service=ID`
    public record Fault(String subject, Throwable cause) {}

    /// Returns true if the service is quarantined, so that the leader must skip the service.
    public boolean contains(Id<Service> service) {
        return !reasons.isEmpty() && reasons.containsKey(service);
    }

    /// Excludes a service from reconciliation after an exception, and records the exception for logging. Does
    /// nothing if the service is already excluded.
    public void add(Id<Service> service, Throwable cause) {
        if (addUnfit(service, Printable.line(cause.toString(), 300))) {
            recordFault("service=" + service, cause);
        }
    }

    /// Excludes a service from reconciliation because the leader's changes for it cannot be committed.
    ///
    /// @return false if the service is already excluded
    public boolean addUnfit(Id<Service> service, String reason) {
        onProbation.remove(service);
        return reasons.putIfAbsent(service, reason) == null;
    }

    /// Returns true if the service is quarantined or on probation.
    public boolean isInDoubt(Id<Service> service) {
        return contains(service) || (!onProbation.isEmpty() && onProbation.containsKey(service));
    }

    /// Records the services that a turn has examined, in place of those of the previous turn.
    public void recordExamined(List<Id<Service>> services) {
        examined.clear();
        if (!onProbation.isEmpty()) {
            services.stream().filter(onProbation::containsKey).forEach(examined::add);
        }
    }

    /// Ends the probation of the services that the last turn has examined, because that turn is committed.
    ///
    /// @return whether any probation has ended
    public boolean endProbations() {
        boolean hasEnded = onProbation.keySet().removeAll(examined);
        examined.clear();
        return hasEnded;
    }

    /// Records an exception for the leader's log, without excluding any service from reconciliation.
    ///
    /// @param subject the object that caused the exception, as a log field such as `node=ID`
    public void recordFault(String subject, Throwable cause) {
        faults.add(new Fault(subject, cause));
    }

    /// Runs a computation for one service, and returns the result. If `work` throws, marks the service to be
    /// skipped by the leader, and returns empty.
    public <T> Optional<T> attempt(Id<Service> service, Supplier<Optional<T>> work) {
        try {
            return work.get();
        } catch (RuntimeException | StackOverflowError failure) {
            add(service, failure);
            return Optional.empty();
        }
    }

    /// Lets the leader process a service again that was skipped after causing an exception. Called when a user has
    /// changed or removed the service.
    public void release(Id<Service> service) {
        Optional.ofNullable(reasons.remove(service)).ifPresent(reason -> onProbation.put(service, reason));
    }

    /// Lets the leader retry the services that were skipped after an exception, once the retry delay has elapsed.
    ///
    /// @return the services to retry now
    public List<Id<Service>> releaseDue(Instant now) {
        retryAt = reasons.isEmpty() ? Optional.empty() : retryAt.or(() -> Optional.of(now.plus(RETRY_DELAY)));
        if (retryAt.filter(at -> !at.isAfter(now)).isEmpty()) {
            return List.of();
        }
        List<Id<Service>> due = List.copyOf(reasons.keySet());
        due.forEach(this::release);
        retryAt = Optional.empty();
        return due;
    }

    /// Returns the services that are quarantined or on probation, each with a one-line reason. The map is a copy.
    public Map<Id<Service>, String> reasons() {
        if (reasons.isEmpty() && onProbation.isEmpty()) {
            return Map.of();
        }
        Map<Id<Service>, String> all = new TreeMap<>(onProbation);
        all.putAll(reasons);
        return Collections.unmodifiableMap(all);
    }

    /// Removes and returns the exceptions that the leader has caught while reconciling services, since the last
    /// call.
    public List<Fault> takeFaults() {
        List<Fault> taken = List.copyOf(faults);
        faults.clear();
        return taken;
    }
}
