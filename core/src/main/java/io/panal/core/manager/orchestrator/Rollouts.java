package io.panal.core.manager.orchestrator;

import io.panal.core.model.Id;
import io.panal.core.model.Service;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/// Holds the leader's [Rollout] cache for each service with a rolling update in progress.
public final class Rollouts {
    private final NavigableMap<Id<Service>, Rollout> byService = new TreeMap<>();

    /// Drops all caches, so that the next reconciliation of each service reads all slots.
    public void clear() {
        byService.clear();
    }

    /// Removes and returns a service's cache. The caller must either update the cache and call [#put], or discard
    /// the cache.
    Optional<Rollout> take(Id<Service> service) {
        return Optional.ofNullable(byService.remove(service));
    }

    void put(Id<Service> service, Rollout rollout) {
        byService.put(service, rollout);
    }
}
