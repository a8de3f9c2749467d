package io.panal.core.manager.orchestrator;

import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.api.model.Revision;
import io.panal.api.model.Task;
import io.panal.api.request.Constraint;
import io.panal.core.store.View;
import io.panal.core.volume.VolumeClaims;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/// Decides whether tasks may stay on their nodes after the nodes have changed.
///
/// Each turn needs a new instance, because parsed constraints are cached.
final class Placement {
    /// The snapshot of the cluster state from which nodes and volumes are read.
    private final View view;
    /// Caches the parsed placement constraints of each task template revision.
    private final NavigableMap<Id<Revision>, List<Constraint>> constraints = new TreeMap<>();

    Placement(View view) {
        this.view = view;
    }

    /// Returns true if a task must leave the node: the node is removed, down or drained, or violates the task's
    /// constraints, or the task must follow a volume. On a drained node, a task keeps running while the task's
    /// volumes are copied.
    boolean isMisplaced(Task task) {
        Optional<Id<Node>> at = task.nodeId();
        if (at.isEmpty()) {
            return false;
        }
        Optional<Node> node = view.nodes().find(at.get());
        if (task.hasExtendedLease()
                && node.filter(host -> host.isDown() || host.isInPlannedStop()).isPresent()) {
            // Only the daemon is stopped, and the task keeps serving.
            return mustFollowVolume(task);
        }
        return node.isEmpty()
                || node.get().status().state() == Node.State.DOWN
                || mustFollowVolume(task)
                || (node.get().spec().availability() == Node.Availability.DRAIN && !hasVolumeInTransfer(task))
                || !Constraint.allMatch(constraintsOf(task.origin().revision()), node.get());
    }

    /// Returns true if a volume that must be on the task's node has moved to another node, or is about to move.
    boolean mustFollowVolume(Task task) {
        return task.isAssigned()
                && VolumeClaims.of(task, view).stream()
                        .anyMatch(volume -> volume.isHeld() || !volume.owner().equals(task.nodeId()));
    }

    /// Returns true if a volume of the task is being moved or restored.
    private boolean hasVolumeInTransfer(Task task) {
        return VolumeClaims.of(task, view).stream()
                .anyMatch(volume -> volume.transfer().isPresent());
    }

    /// Returns true if the task's node is down or removed, so that the leader does not wait for the task to end.
    boolean isLost(Task task) {
        return task.nodeId()
                .filter(at -> view.nodes()
                        .find(at)
                        .filter(node -> node.status().state() != Node.State.DOWN)
                        .isEmpty())
                .isPresent();
    }

    /// Returns the parsed and cached placement constraints of a task template; empty if the revision does not
    /// exist.
    List<Constraint> constraintsOf(Id<Revision> revision) {
        return constraints.computeIfAbsent(
                revision,
                id -> view.revisions()
                        .find(id)
                        .map(found -> Constraint.of(found.spec()))
                        .orElse(List.of()));
    }
}
