package io.panal.client.migration;

import io.panal.client.view.NodeView;
import io.panal.client.view.ServiceSpecView;
import java.util.Collection;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Edits the constraints in a service's specification.
final class Placements {
    private Placements() {}

    static List<String> constraints(ServiceSpecView spec) {
        return spec.constraints();
    }

    /// Replaces all placement constraints of a service spec, dropping duplicates.
    static void replace(ServiceSpecView spec, Stream<String> constraints) {
        spec.make("TaskTemplate.Placement")
                .put("Constraints", constraints.distinct().toList());
    }

    static void add(ServiceSpecView spec, String constraint) {
        replace(spec, Stream.concat(constraints(spec).stream(), Stream.of(constraint)));
    }

    /// Removes the matching placement constraints from a service spec, in place.
    static void remove(ServiceSpecView spec, Predicate<String> isRemoved) {
        replace(spec, constraints(spec).stream().filter(isRemoved.negate()));
    }

    /// Returns whether a constraint selects a single node, with `node.id==` or `node.hostname==`.
    static boolean namesNode(String constraint) {
        return constraint.matches("(?i)\\s*node\\.(id|hostname)\\s*==.*");
    }

    /// Restricts a spec to the nodes with these hostnames, unless the list is empty or a constraint already names
    /// a node. Constraints have no OR, so several nodes are selected by excluding all others.
    static void confine(ServiceSpecView spec, Collection<String> hostnames, Inventory swarm) {
        if (hostnames.isEmpty() || constraints(spec).stream().anyMatch(Placements::namesNode)) {
            return;
        }
        for (NodeView node : swarm.nodes()) {
            String hostname = Inventory.hostnameOf(node);
            if (hostnames.size() == 1 && hostnames.contains(hostname)) {
                add(spec, "node.hostname==" + hostname);
            } else if (hostnames.size() > 1 && !hostnames.contains(hostname)) {
                add(spec, "node.hostname!=" + hostname);
            }
        }
    }

    /// Replaces Docker's node ID in a constraint with the ID of Panal's node on the same server.
    static String translateNodeId(String constraint, Inventory docker, Inventory panal) {
        String id = constraint.replaceFirst("(?i)^\\s*node\\.id\\s*[=!]=", "").strip();
        return panal.readyNode(docker.hostname(id))
                .map(node -> constraint.replace(id, node.id()))
                .orElse(constraint);
    }
}
