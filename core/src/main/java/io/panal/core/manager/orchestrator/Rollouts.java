package io.panal.core.manager.orchestrator;

import io.panal.core.model.Id;
import io.panal.core.model.Service;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/// The leader's [Rollout] of each service with an update in progress.
public final class Rollouts {
    private final NavigableMap<Id<Service>, Rollout> byService = new TreeMap<>();

    /// The next examination of each service reads all of its slots.
    public void clear() {
        byService.clear();
    }

    /// Whoever takes one brings it up to date and keeps it again, or drops it.
    Optional<Rollout> take(Id<Service> service) {
        return Optional.ofNullable(byService.remove(service));
    }

    void put(Id<Service> service, Rollout rollout) {
        byService.put(service, rollout);
    }
}
