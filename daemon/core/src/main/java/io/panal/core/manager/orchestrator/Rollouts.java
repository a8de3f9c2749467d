package io.panal.core.manager.orchestrator;

import io.panal.api.model.Id;
import io.panal.api.model.Service;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/// Holds the leader's [Rollout] cache for each service with a rolling update in progress.
public final class Rollouts {
    /// The cached slot states of each service's running rolling update.
    private final NavigableMap<Id<Service>, Rollout> byService = new TreeMap<>();

    /// Discards the cached progress of all rolling updates. The next reconciliation of each service then reads all
    /// slots again.
    public void clear() {
        byService.clear();
    }

    /// Removes and returns the cached progress of a service's rolling update. The caller must either update the
    /// progress and call [#put], or discard the progress.
    Optional<Rollout> take(Id<Service> service) {
        return Optional.ofNullable(byService.remove(service));
    }

    /// Caches the per-replica progress of a service's rolling update, for the next turn.
    void put(Id<Service> service, Rollout rollout) {
        byService.put(service, rollout);
    }
}
