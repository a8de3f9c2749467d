package io.panal.core.manager.scheduler;

import io.panal.core.model.Id;
import io.panal.core.model.Node;
import io.panal.core.model.Revision;
import io.panal.core.model.Service;
import io.panal.core.model.TaskSpec;
import io.panal.core.store.Reservation;
import io.panal.core.store.View;
import java.util.List;
import java.util.function.Predicate;

/// The requirements that a node must meet to run a task of a revision.
///
/// @param maxReplicas the maximum number of the service's tasks on one node; 0 for no limit
/// @param orderBudget the filter for nodes whose orders have room for such a task's spec, secrets and configs
record PlacementRequirements(
        Revision revision,
        Reservation reserved,
        List<Constraint> constraints,
        long maxReplicas,
        Predicate<Node> orderBudget) {
    /// Returns the requirements that the revision's spec states, without the [OrderBudget].
    static PlacementRequirements of(Revision revision) {
        return of(revision, _ -> true);
    }

    /// Returns the revision's requirements including the [OrderBudget], for assigning tasks to nodes.
    static PlacementRequirements forScheduling(Revision revision, View view) {
        return of(revision, OrderBudget.of(revision, view));
    }

    private static PlacementRequirements of(Revision revision, Predicate<Node> orderBudget) {
        TaskSpec spec = revision.spec();
        return new PlacementRequirements(
                revision,
                Reservation.of(revision),
                Constraint.of(spec),
                spec.placement().map(TaskSpec.Placement::maxReplicas).orElse(0L),
                orderBudget);
    }

    Id<Service> service() {
        return revision.serviceId();
    }

    /// Returns true if the node meets the requirements that are independent of other tasks: availability,
    /// constraints, plugins and platform.
    boolean suits(Node node) {
        return Filters.acceptsTasks(node)
                && Constraint.allMatch(constraints, node)
                && Filters.hasPlugins(revision.spec(), node)
                && Filters.supportsPlatform(revision.spec(), node);
    }
}
