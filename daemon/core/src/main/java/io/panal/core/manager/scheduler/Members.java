package io.panal.core.manager.scheduler;

import io.panal.api.model.Id;
import io.panal.api.model.Meta;
import io.panal.api.model.Node;
import io.panal.api.model.Service;
import io.panal.api.model.Task;
import io.panal.api.model.TaskState;
import io.panal.api.model.Volume;
import io.panal.api.request.Constraint;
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
    /// Selects the task that represents a replica slot: the maximum in this order is the newest task that should
    /// run.
    private static final Comparator<Task> BY_RELEVANCE = Comparator.comparing(Task::isDesired)
            .thenComparing(task -> task.meta().equals(Meta.UNSTAMPED))
            .thenComparing(task -> task.meta().createdAt());

    private Members() {}

    /// Returns the current task of each replica of a service: the newest task of each slot, by [Task#slotName]. In
    /// a global service, a down or drained node still counts as a replica, until the node is removed or excluded
    /// by the constraints.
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

    /// Returns how many of the service's replicas each node will have once the running volume moves have ended.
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

    /// Returns whether another replica would concentrate too much of a service on `target`. The node's replica
    /// count would have to exceed both the service's limit of unavailable replicas and an even share. The share is
    /// computed over the suitable nodes, including unavailable nodes with replicas.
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
