package io.panal.core.manager.scheduler;

import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.api.model.Revision;
import io.panal.api.model.Service;
import io.panal.api.model.TaskSpec;
import io.panal.api.request.Constraint;
import io.panal.core.store.Reservation;
import io.panal.core.store.View;
import java.util.List;
import java.util.function.Predicate;

/// The requirements that a node must meet to run a task of a revision.
///
/// @param maxReplicas the maximum number of the service's tasks on one node; 0 for no limit
/// @param orderBudget the filter for nodes whose daemons have memory for such a task's spec, secrets and configs
record PlacementRequirements(
        Revision revision,
        Reservation reserved,
        List<Constraint> constraints,
        long maxReplicas,
        Predicate<Node> orderBudget) {
    /// Returns what a node must satisfy to run a task of this spec revision: reservations, constraints and the
    /// replica limit. Omits the check that the node's daemon has enough memory ([OrderBudget]).
    static PlacementRequirements of(Revision revision) {
        return of(revision, _ -> true);
    }

    /// Returns the requirements that a node must meet to be assigned a task of the service revision. The node's
    /// daemon must also have enough memory for the task's assignment ([OrderBudget]).
    static PlacementRequirements forScheduling(Revision revision, View view) {
        return of(revision, OrderBudget.of(revision, view));
    }

    /// Builds the requirements for a node to run a task of the service revision: reservations, constraints and
    /// replica limit. `orderBudget` tests whether a node's daemon has enough memory.
    private static PlacementRequirements of(Revision revision, Predicate<Node> orderBudget) {
        TaskSpec spec = revision.spec();
        return new PlacementRequirements(
                revision,
                Reservation.of(revision),
                Constraint.of(spec),
                spec.placement().map(TaskSpec.Placement::maxReplicas).orElse(0L),
                orderBudget);
    }

    /// Returns the ID of the service whose tasks have these requirements.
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
