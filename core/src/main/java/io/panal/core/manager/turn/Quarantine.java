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
    private static final Duration RETRY_DELAY = Duration.ofMinutes(1);

    private final Map<Id<Service>, String> reasons = new TreeMap<>();
    private final List<Fault> faults = new ArrayList<>();
    private Optional<Instant> retryAt = Optional.empty();

    /// An exception from which the leader has recovered, kept for logging.
    ///
    /// @param subject the cause as a log field, such as `service=ID`
    public record Fault(String subject, Throwable cause) {}

    /// Returns true if the service is quarantined, so that the leader must skip the service.
    public boolean contains(Id<Service> service) {
        return !reasons.isEmpty() && reasons.containsKey(service);
    }

    /// Quarantines a service, and records the exception for logging. Does nothing if the service is already
    /// quarantined.
    public void add(Id<Service> service, Throwable cause) {
        if (reasons.putIfAbsent(service, Printable.line(cause.toString(), 300)) == null) {
            recordFault("service=" + service, cause);
        }
    }

    /// Records an exception for logging, without quarantining a service.
    ///
    /// @param subject the cause as a log field, such as `node=ID`
    public void recordFault(String subject, Throwable cause) {
        faults.add(new Fault(subject, cause));
    }

    /// Computes a service's part of the nodes' orders. If `work` throws, quarantines the service and returns
    /// empty.
    public <T> Optional<T> attempt(Id<Service> service, Supplier<Optional<T>> work) {
        try {
            return work.get();
        } catch (RuntimeException | StackOverflowError failure) {
            add(service, failure);
            return Optional.empty();
        }
    }

    /// Ends a service's quarantine, because a user has changed or removed the service.
    public void release(Id<Service> service) {
        reasons.remove(service);
    }

    /// Ends the quarantine of all services if the retry delay has elapsed.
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

    /// Returns a snapshot of the quarantined services, each with a one-line description of the exception.
    public Map<Id<Service>, String> reasons() {
        return reasons.isEmpty() ? Map.of() : Collections.unmodifiableMap(new TreeMap<>(reasons));
    }

    /// Removes and returns the exceptions recorded since the last call.
    public List<Fault> takeFaults() {
        List<Fault> taken = List.copyOf(faults);
        faults.clear();
        return taken;
    }
}
