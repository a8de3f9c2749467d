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

/// The requirements of a revision's tasks for their node.
///
/// @param maxReplicas the most tasks of the service on one node; 0 for no limit
/// @param orderBudget accepts the nodes whose orders have room for such tasks
record PlacementRequirements(
        Revision revision,
        Reservation reserved,
        List<Constraint> constraints,
        long maxReplicas,
        Predicate<Node> orderBudget) {
    /// Returns the requirements that the revision itself states.
    static PlacementRequirements of(Revision revision) {
        return of(revision, _ -> true);
    }

    /// Returns these together with the [OrderBudget], for the assignment of tasks.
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

    /// Checks the requirements that do not depend on the node's other tasks.
    boolean suits(Node node) {
        return Filters.acceptsTasks(node)
                && Constraint.allMatch(constraints, node)
                && Filters.hasPlugins(revision.spec(), node)
                && Filters.supportsPlatform(revision.spec(), node);
    }
}
