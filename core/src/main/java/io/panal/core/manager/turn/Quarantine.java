package io.panal.core.manager.turn;

import io.panal.core.model.Id;
import io.panal.core.model.Service;
import io.panal.core.text.Printable;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;

/// Tracks the services whose processing has thrown an exception on this leader. The leader skips these services so
/// that the swarm keeps working, and retries after a minute. A new leader rediscovers the services in the same
/// way.
public final class Quarantine {
    /// The time after which the leader retries the services that have caused exceptions.
    private static final Duration RETRY_DELAY = Duration.ofMinutes(1);

    /// The services that the leader skips because processing them threw an exception, each with a one-line
    /// description of the exception.
    private final Map<Id<Service>, String> reasons = new TreeMap<>();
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
        if (reasons.putIfAbsent(service, Printable.line(cause.toString(), 300)) == null) {
            recordFault("service=" + service, cause);
        }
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
        reasons.remove(service);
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
        reasons.clear();
        retryAt = Optional.empty();
        return due;
    }

    /// Returns the services that the leader skips because their processing threw an exception, each with a
    /// one-line description of the exception. The map is a copy.
    public Map<Id<Service>, String> reasons() {
        return reasons.isEmpty() ? Map.of() : Collections.unmodifiableMap(new TreeMap<>(reasons));
    }

    /// Removes and returns the exceptions that the leader has caught while reconciling services, since the last
    /// call.
    public List<Fault> takeFaults() {
        List<Fault> taken = List.copyOf(faults);
        faults.clear();
        return taken;
    }
}
