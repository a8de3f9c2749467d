package io.panal.core.manager.scheduler;

import io.panal.core.model.Id;
import io.panal.core.model.Node;
import io.panal.core.model.Revision;
import io.panal.core.model.Service;
import io.panal.core.model.TaskSpec;
import io.panal.core.store.Reservation;
import java.util.List;

/// The requirements of a revision's tasks for their node.
///
/// @param maxReplicas the most tasks of the service on one node; 0 for no limit
record Need(Revision revision, Reservation reserved, List<Constraint> constraints, long maxReplicas) {

    static Need of(Revision revision) {
        TaskSpec spec = revision.spec();
        return new Need(
                revision,
                Reservation.of(revision),
                Constraint.of(spec),
                spec.placement().map(TaskSpec.Placement::maxReplicas).orElse(0L));
    }

    Id<Service> service() {
        return revision.serviceId();
    }

    /// Checks the requirements that do not depend on the node's other tasks.
    boolean suits(Node node) {
        return Filters.takesTasks(node)
                && Constraint.allMatch(constraints, node)
                && Filters.hasPlugins(revision.spec(), node)
                && Filters.runsOn(revision.spec(), node);
    }
}
