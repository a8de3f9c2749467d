package io.panal.core.manager.dispatcher;

import io.panal.core.agent.HostChecklist;
import io.panal.core.manager.scheduler.HostRequirements;
import io.panal.core.manager.turn.Quarantine;
import io.panal.core.model.HostCheckResults;
import io.panal.core.model.HostRequirement;
import io.panal.core.model.Id;
import io.panal.core.model.Node;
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
    private final Quarantine quarantine;
    private final Map<Id<Node>, CachedChecklist> byNode = new LinkedHashMap<>();
    private List<HostRequirements> services = List.of();
    private boolean isStale = true;

    /// A node's checklist, with the version of the node from which the checklist was computed.
    private record CachedChecklist(long nodeVersion, HostChecklist checklist) {}

    HostChecklists(Quarantine quarantine) {
        this.quarantine = quarantine;
    }

    /// Marks the cache as stale, because a service's requirements may have changed, or a node may have been
    /// removed.
    void invalidate() {
        isStale = true;
    }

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
