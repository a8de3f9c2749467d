package io.panal.core.manager.scheduler;

import io.panal.core.model.Id;
import io.panal.core.model.Node;
import io.panal.core.model.TaskSpec;
import io.panal.core.store.Load;
import io.panal.core.store.Reservation;
import io.panal.core.store.View;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;

/// A node that may receive tasks of a revision, with the tasks that it has received in this turn.
final class Candidate {
    /// Sorts nodes by the service's recent failures, by its tasks, by all tasks, and by id. The best node comes
    /// first.
    static final Comparator<Candidate> BEST_FIRST = (one, other) -> {
        int order = Integer.compare(one.failures, other.failures);
        order = order != 0 ? order : Integer.compare(one.replicas, other.replicas);
        order = order != 0 ? order : Integer.compare(one.load.tasks(), other.load.tasks());
        return order != 0 ? order : one.id().compareTo(other.id());
    };

    private final Node node;
    private final int failures;
    private int replicas;
    private Load load;

    /// @param failures recent failures of the revision, if there are enough to count
    /// @param replicas the service's tasks on the node
    Candidate(Node node, Load load, int failures, int replicas) {
        this.node = node;
        this.load = load;
        this.failures = failures;
        this.replicas = replicas;
    }

    static Candidate of(Node node, PlacementRequirements need, View view) {
        return new Candidate(node, view.loads().of(node.id()), 0, view.loads().taskCount(need.service(), node.id()));
    }

    Id<Node> id() {
        return node.id();
    }

    int replicas() {
        return replicas;
    }

    void place(PlacementRequirements need) {
        replicas++;
        load = load.adjust(need.reserved(), 1, 1);
    }

    /// The first reason why the node cannot accept a task; empty if it can.
    Optional<NodeRejection> refusal(PlacementRequirements need) {
        if (!Filters.acceptsTasks(node)) {
            return Optional.of(NodeRejection.NOT_AVAILABLE);
        }
        if (!hasRoom(need.reserved())) {
            return Optional.of(NodeRejection.RESOURCES);
        }
        if (!Filters.hasPlugins(need.revision().spec(), node)) {
            return Optional.of(NodeRejection.PLUGIN);
        }
        if (!Constraint.allMatch(need.constraints(), node)) {
            return Optional.of(NodeRejection.CONSTRAINTS);
        }
        if (!Filters.supportsPlatform(need.revision().spec(), node)) {
            return Optional.of(NodeRejection.PLATFORM);
        }
        if (!load.ports().isEmpty() && need.reserved().hasPortConflictWith(load.ports().keySet())) {
            return Optional.of(NodeRejection.HOST_PORT);
        }
        if (need.maxReplicas() > 0 && replicas >= need.maxReplicas()) {
            return Optional.of(NodeRejection.MAX_REPLICAS);
        }
        return need.orderBudget().test(node) ? Optional.empty() : Optional.of(NodeRejection.DAEMON_MEMORY);
    }

    /// A task without reservations fits even on a node whose resources are all reserved.
    private boolean hasRoom(Reservation requested) {
        TaskSpec.Resources capacity =
                node.description().map(Node.Description::resources).orElse(TaskSpec.Resources.NONE);
        if (requested.nanoCpus() > Math.max(0, capacity.nanoCpus() - load.nanoCpus())
                || requested.memoryBytes() > Math.max(0, capacity.memoryBytes() - load.memoryBytes())) {
            return false;
        }
        if (requested.generic().isEmpty()) {
            return true;
        }
        Map<String, Long> genericCapacity = Reservation.countByKind(capacity.genericResources());
        return requested.generic().entrySet().stream()
                .allMatch(entry -> entry.getValue()
                        <= genericCapacity.getOrDefault(entry.getKey(), 0L)
                                - load.generic().getOrDefault(entry.getKey(), 0L));
    }
}
