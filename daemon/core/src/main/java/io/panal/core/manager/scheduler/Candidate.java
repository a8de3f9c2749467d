package io.panal.core.manager.scheduler;

import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.api.model.TaskSpec;
import io.panal.api.request.Constraint;
import io.panal.core.store.Load;
import io.panal.core.store.Reservation;
import io.panal.core.store.View;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;

/// A node that the scheduler considers for a service's tasks, with a load that includes the tasks placed in the
/// current scheduling pass.
final class Candidate {
    /// Sorts the best node first: by the service's recent failures, then the service's replicas, then all tasks,
    /// then the node ID.
    static final Comparator<Candidate> BEST_FIRST = (one, other) -> {
        int order = Integer.compare(one.failures, other.failures);
        order = order != 0 ? order : Integer.compare(one.replicas, other.replicas);
        order = order != 0 ? order : Integer.compare(one.load.tasks(), other.load.tasks());
        return order != 0 ? order : one.id().compareTo(other.id());
    };

    /// The node on which the scheduler considers placing tasks.
    private final Node node;
    /// The number of recent failures of the service's tasks on this node; 0 if too few to count.
    private final int failures;
    /// The number of the service's tasks on this node, including the tasks just placed.
    private int replicas;
    /// The task count and reserved resources of this node, including the tasks just placed.
    private Load load;

    /// Creates a candidate from a node's current load.
    ///
    /// @param failures the revision's recent failures on the node; 0 if too few to count
    /// @param replicas the number of the service's tasks on the node
    Candidate(Node node, Load load, int failures, int replicas) {
        this.node = node;
        this.load = load;
        this.failures = failures;
        this.replicas = replicas;
    }

    /// Creates a scheduling candidate from a node's current load, ignoring past task failures.
    static Candidate of(Node node, PlacementRequirements need, View view) {
        return new Candidate(node, view.loads().of(node.id()), 0, view.loads().taskCount(need.service(), node.id()));
    }

    /// Returns the ID of the node that the scheduler considers.
    Id<Node> id() {
        return node.id();
    }

    /// Returns the number of the service's tasks on this node, including the tasks just placed.
    int replicas() {
        return replicas;
    }

    /// Adds one task's reservations to the candidate's load.
    void place(PlacementRequirements need) {
        replicas++;
        load = load.adjust(need.reserved(), 1, 1);
    }

    /// Returns the first reason why the node cannot accept a task; empty if the task fits.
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
        if (!load.ports().isEmpty()
                && need.reserved().hasPortConflictWith(load.ports().keySet())) {
            return Optional.of(NodeRejection.HOST_PORT);
        }
        if (need.maxReplicas() > 0 && replicas >= need.maxReplicas()) {
            return Optional.of(NodeRejection.MAX_REPLICAS);
        }
        return need.orderBudget().test(node) ? Optional.empty() : Optional.of(NodeRejection.DAEMON_MEMORY);
    }

    /// Returns true if the node's unreserved CPU, memory and generic resources cover the request. A task without
    /// reservations fits even on a fully reserved node.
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
