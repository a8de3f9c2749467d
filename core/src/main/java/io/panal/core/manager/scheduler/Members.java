package io.panal.core.manager.scheduler;

import io.panal.core.model.Id;
import io.panal.core.model.Meta;
import io.panal.core.model.Node;
import io.panal.core.model.Service;
import io.panal.core.model.Task;
import io.panal.core.model.TaskState;
import io.panal.core.model.Volume;
import io.panal.core.store.View;
import io.panal.core.volume.VolumeClaims;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BinaryOperator;

/// Lists the members (replica slots) of a service with a [DisruptionBudget], and the members' nodes.
public final class Members {
    /// Orders a slot's tasks so that the newest desired task is the maximum.
    private static final Comparator<Task> BY_RELEVANCE = Comparator.comparing(Task::isDesired)
            .thenComparing(task -> task.meta().equals(Meta.UNSTAMPED))
            .thenComparing(task -> task.meta().createdAt());

    private Members() {}

    /// Returns the newest task of each slot, by [Task#slotName]. A down or drained node remains a member of a
    /// global service until removed, or excluded by the constraints.
    public static Map<String, Task> of(Service service, View view) {
        List<Constraint> constraints = Constraint.of(service.spec().taskTemplate());
        Map<String, Task> members = new TreeMap<>();
        for (Task task : view.tasksOf(service.id())) {
            boolean isMember = !task.isGlobal()
                    || task.nodeId()
                            .flatMap(view.nodes()::find)
                            .filter(node ->
                                    Constraint.allMatch(constraints, node) || !(task.isReleased() || node.isDown()))
                            .isPresent();
            if (isMember && task.desiredState().compareTo(TaskState.REMOVE) < 0) {
                members.merge(task.slotName(), task, BinaryOperator.maxBy(BY_RELEVANCE));
            }
        }
        return members;
    }

    /// Returns the task's node, or for an unassigned task the node that owns the task's pinned volume.
    static Optional<Id<Node>> homeNode(Task task, View view) {
        return task.nodeId()
                .or(() -> VolumeClaims.of(task, view).stream()
                        .flatMap(volume -> volume.owner().stream())
                        .findFirst());
    }

    /// Returns how many members each node will have once the running volume moves have ended.
    public static Map<Id<Node>, Integer> countByNode(Service service, View view) {
        Map<Id<Node>, Integer> counts = new TreeMap<>();
        for (Task task : of(service, view).values()) {
            VolumeClaims.of(task, view).stream()
                    .flatMap(volume -> volume.transfer().stream())
                    .map(Volume.Transfer::target)
                    .findFirst()
                    .or(() -> task.isDesired() ? homeNode(task, view) : Optional.empty())
                    .ifPresent(node -> counts.merge(node, 1, Integer::sum));
        }
        return counts;
    }

    /// Returns true if another member on `target` would exceed both the disruption budget and the node's fair
    /// share. The share counts the nodes that suit the service, including unavailable nodes with members.
    public static boolean wouldCrowd(Service service, Node target, View view) {
        if (service.spec().maxUnavailable().isEmpty()) {
            return false;
        }
        List<Constraint> constraints = Constraint.of(service.spec().taskTemplate());
        Map<Id<Node>, Integer> counts = countByNode(service, view);
        long nodes = view.nodes().all().stream()
                .filter(node -> Constraint.allMatch(constraints, node))
                .filter(node -> Filters.acceptsTasks(node) || counts.containsKey(node.id()))
                .count();
        long share = Math.ceilDiv(service.spec().replicas(), Math.max(1, nodes));
        return counts.getOrDefault(target.id(), 0)
                >= Math.max(share, service.spec().maxUnavailable().get());
    }
}
