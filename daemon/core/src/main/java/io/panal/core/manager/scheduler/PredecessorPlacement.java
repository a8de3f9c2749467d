package io.panal.core.manager.scheduler;

import io.panal.api.model.Node;
import io.panal.api.model.Service;
import io.panal.api.model.Task;
import io.panal.api.model.TaskStatus;
import io.panal.core.store.Load;
import io.panal.core.store.Reservation;
import io.panal.core.store.View;
import io.panal.core.volume.VolumeClaims;
import java.util.Comparator;
import java.util.Optional;

/// Decides whether a replacement task needs, or should prefer, the node of the task's predecessor.
public final class PredecessorPlacement {
    private PredecessorPlacement() {}

    /// Returns whether an old task must stop to make room for the unschedulable replacement task. The replacement
    /// must also fit on that node afterwards.
    ///
    /// Only host ports and the limit of replicas per node count. Other resources may become free later, and the
    /// old task serves until then.
    public static boolean needsPlaceOf(Task predecessor, Task waiting, View view) {
        PlacementRequirements need = PlacementRequirements.of(view.revisionOf(waiting));
        boolean hasPort = need.reserved()
                .hasPortConflictWith(
                        Reservation.of(view.revisionOf(predecessor)).ports());
        boolean fillsNode = need.maxReplicas() > 0
                && predecessor.nodeId().stream()
                        .anyMatch(node -> view.loads().taskCount(need.service(), node) >= need.maxReplicas());
        return (hasPort || fillsNode) && fitsAfter(predecessor, need, view);
    }

    /// Returns whether a stopped task's node would accept another task like it.
    public static boolean couldRunAgain(Task stopped, View view) {
        return fitsAfter(stopped, PlacementRequirements.of(view.revisionOf(stopped)), view);
    }

    /// Returns whether a task's own requirements exclude the node of one of its volumes.
    public static boolean isBarredFromVolumes(Task waiting, View view) {
        PlacementRequirements need = PlacementRequirements.of(view.revisionOf(waiting));
        return VolumeClaims.of(waiting, view).stream()
                .filter(volume -> volume.transfer().isEmpty())
                .flatMap(volume -> volume.owner().flatMap(view.nodes()::find).stream())
                .anyMatch(node -> Filters.acceptsTasks(node)
                        && Candidate.of(node, need, view).refusal(need).isPresent());
    }

    /// Returns whether an old task's node could accept the waiting task once the old task has ended.
    public static boolean fitsAfter(Task predecessor, Task waiting, View view) {
        return fitsAfter(predecessor, PlacementRequirements.of(view.revisionOf(waiting)), view);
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
    /// new images. Applies only to a service with one replica, whose old task stops or leaves room beside it.
    static Optional<Task> findPrePullingPredecessor(Task waiting, PlacementRequirements need, View view) {
        Optional<Service> service = view.services()
                .find(waiting.serviceId())
                .filter(found -> found.spec().replicas() == 1);
        return service.flatMap(found -> view
                .tasksIn(found.id(), waiting.origin().slot(), "")
                .stream()
                .filter(task -> task.isAssigned() && !task.status().isFailedPull())
                .max(Comparator.comparing(task -> task.meta().createdAt()))
                .filter(last -> last.status().pull().equals(Optional.of(new TaskStatus.Pull(found.updateId(), ""))))
                .filter(last -> !last.isDesired() || fitsBeside(last, need, view)));
    }

    private static boolean fitsBeside(Task predecessor, PlacementRequirements need, View view) {
        return predecessor.nodeId().flatMap(view.nodes()::find).stream()
                .anyMatch(node -> Candidate.of(node, need, view).refusal(need).isEmpty());
    }
}
