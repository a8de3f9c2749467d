package io.panal.core.manager.scheduler;

import io.panal.core.model.Node;
import io.panal.core.model.Service;
import io.panal.core.model.Task;
import io.panal.core.model.TaskStatus;
import io.panal.core.store.Load;
import io.panal.core.store.Reservation;
import io.panal.core.store.View;
import java.util.Comparator;
import java.util.Optional;

/// Decides whether a replacement task needs, or should prefer, the node of the task's predecessor.
public final class PredecessorPlacement {
    private PredecessorPlacement() {}

    /// Returns whether an old task must stop to free a host port for the unschedulable replacement task. The
    /// replacement must also fit on that node afterwards.
    ///
    /// Only ports count, because two tasks can never share a host port. Other resources may become free later, and
    /// the old task serves until then.
    public static boolean needsPlaceOf(Task predecessor, Task waiting, View view) {
        PlacementRequirements need = PlacementRequirements.of(view.revisionOf(waiting));
        return need.reserved()
                        .hasPortConflictWith(
                                Reservation.of(view.revisionOf(predecessor)).ports())
                && fitsAfter(predecessor, need, view);
    }

    /// Returns true if the predecessor's node could accept a new task once the predecessor has ended.
    static boolean fitsAfter(Task predecessor, PlacementRequirements need, View view) {
        Optional<Node> node = predecessor.nodeId().flatMap(at -> view.nodes().find(at));
        Reservation held =
                Reservation.of(view.revisions().require(predecessor.origin().revision()));
        if (node.isEmpty()) {
            return false;
        }
        Load load = view.loads().of(node.get().id());
        int replicas = view.loads().taskCount(need.service(), node.get().id());
        boolean isThere = predecessor.isAssigned() && !predecessor.isEnded();
        int desired = isThere && predecessor.isDesired() ? 1 : 0;
        Load without = isThere ? load.adjust(held, -1, -desired) : load;
        return new Candidate(node.get(), without, 0, replicas - desired)
                .refusal(need)
                .isEmpty();
    }

    /// Finds the old task whose node a replacement task should prefer, because that node has already pulled the
    /// new images. Applies only to a service with one replica, whose old task is stopping or stopped.
    static Optional<Task> findPrePullingPredecessor(Task waiting, View view) {
        Optional<Service> service = view.services()
                .find(waiting.serviceId())
                .filter(found -> found.spec().replicas() == 1);
        return service.flatMap(found -> view
                .tasksIn(found.id(), waiting.origin().slot(), "")
                .stream()
                .filter(task -> task.isAssigned() && !task.status().isFailedPull())
                .max(Comparator.comparing(task -> task.meta().createdAt()))
                .filter(last -> !last.isDesired()
                        && last.status().pull().equals(Optional.of(new TaskStatus.Pull(found.updateId(), "")))));
    }
}
