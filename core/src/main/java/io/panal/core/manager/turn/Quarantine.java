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

/// The services on which this leader's work has failed. It passes them over, so that the swarm goes on, and tries
/// them again after a minute. A new leader finds them in the same way.
public final class Quarantine {
    private static final Duration RETRY_DELAY = Duration.ofMinutes(1);

    private final Map<Id<Service>, String> reasons = new TreeMap<>();
    private final List<Fault> faults = new ArrayList<>();
    private Optional<Instant> retryAt = Optional.empty();

    /// An exception that the leader has survived.
    ///
    /// @param subject what has caused it, such as `service=ID`
    public record Fault(String subject, Throwable cause) {}

    public boolean contains(Id<Service> service) {
        return !reasons.isEmpty() && reasons.containsKey(service);
    }

    public void add(Id<Service> service, Throwable cause) {
        if (reasons.putIfAbsent(service, Printable.line(cause.toString(), 300)) == null) {
            recordFault("service=" + service, cause);
        }
    }

    public void recordFault(String subject, Throwable cause) {
        faults.add(new Fault(subject, cause));
    }

    /// Computes a part of the nodes' orders; if that fails, the result is empty and the service is set aside.
    public <T> Optional<T> attempt(Id<Service> service, Supplier<Optional<T>> work) {
        try {
            return work.get();
        } catch (RuntimeException | StackOverflowError failure) {
            add(service, failure);
            return Optional.empty();
        }
    }

    /// A user has changed or removed the service.
    public void release(Id<Service> service) {
        reasons.remove(service);
    }

    /// @return the services that are to be tried again now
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

    public Map<Id<Service>, String> reasons() {
        return reasons.isEmpty() ? Map.of() : Collections.unmodifiableMap(new TreeMap<>(reasons));
    }

    /// The faults since the last call.
    public List<Fault> takeFaults() {
        List<Fault> taken = List.copyOf(faults);
        faults.clear();
        return taken;
    }
}
