package io.panal.core.manager.dispatcher;

import io.panal.api.model.HostCheckResults;
import io.panal.api.model.HostRequirement;
import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.core.agent.HostChecklist;
import io.panal.core.manager.scheduler.HostRequirements;
import io.panal.core.manager.turn.Quarantine;
import io.panal.core.store.View;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Computes the list of services' host requirements that each node must check. Caches each list until the
/// requirements or the node change.
final class HostChecklists {
    /// Isolates a service whose requirements throw an exception, so that other services are unaffected.
    private final Quarantine quarantine;
    /// Caches the host requirements that each node must check.
    private final Map<Id<Node>, CachedChecklist> byNode = new LinkedHashMap<>();
    /// The host requirements of each service, sorted by priority.
    private List<HostRequirements> services = List.of();
    /// Is true if the services' host requirements must be read again from the cluster state.
    private boolean isStale = true;

    /// The cached list of host requirements that a node must check. `nodeVersion` is the version of the node
    /// object for which the list was computed.
    private record CachedChecklist(long nodeVersion, HostChecklist checklist) {}

    HostChecklists(Quarantine quarantine) {
        this.quarantine = quarantine;
    }

    /// Invalidates the cached lists of host requirements that the nodes must check. Needed when a service's
    /// requirements may have changed, or a node may have been removed.
    void invalidate() {
        isStale = true;
    }

    /// Returns the services' host requirements that this node must check, from the cache if possible.
    HostChecklist checklistFor(Node node, View view) {
        if (isStale) {
            refresh(view);
        }
        if (services.isEmpty()) {
            return HostChecklist.NONE;
        }
        long version = node.meta().version().index();
        CachedChecklist cached = byNode.get(node.id());
        if (cached == null || cached.nodeVersion() != version) {
            cached = new CachedChecklist(version, compute(node));
            byNode.put(node.id(), cached);
        }
        return cached.checklist();
    }

    /// Reads all services' host requirements again, and clears the per-node cache if the requirements have changed
    /// or a node was removed.
    private void refresh(View view) {
        List<HostRequirements> next = view.services().all().stream()
                .flatMap(service -> quarantine.attempt(service.id(), () -> HostRequirements.of(service, view)).stream())
                .sorted(Comparator.comparing(HostRequirements::priority))
                .toList();
        if (!next.equals(services) || byNode.size() > view.nodes().size()) {
            byNode.clear();
        }
        services = next;
        isStale = false;
    }

    /// Lists what a node must check on its host before running services, such as bind mount paths and devices. The
    /// list has no duplicates, is sorted by priority, and is capped at [HostCheckResults#REQUIREMENTS_MAX].
    private HostChecklist compute(Node node) {
        Set<HostRequirement> listed = new LinkedHashSet<>();
        List<HostRequirement> toConfirm = new ArrayList<>();
        List<HostRequirement> others = new ArrayList<>();
        for (HostRequirements service : services) {
            for (HostRequirement requirement : service.forNode(node)) {
                if (listed.size() < HostCheckResults.REQUIREMENTS_MAX && listed.add(requirement)) {
                    (service.needsConfirmation() ? toConfirm : others).add(requirement);
                }
            }
        }
        return new HostChecklist(toConfirm, others);
    }
}
