package io.panal.core.manager.orchestrator;

import io.panal.api.model.Node;
import io.panal.api.model.Revision;
import io.panal.api.model.Service;
import io.panal.api.model.TaskState;
import io.panal.api.request.Constraint;
import io.panal.core.manager.scheduler.DisruptionBudget;
import io.panal.core.manager.scheduler.Filters;
import io.panal.core.manager.turn.Plan;
import io.panal.core.manager.turn.Turn;
import io.panal.core.store.View;
import java.util.Collection;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;

/// Keeps one task of a global service on each eligible node.
///
/// [Restarts] stops the tasks on nodes that are removed, down or drained. This class stops the tasks on nodes that
/// the service's current constraints exclude.
final class GlobalOrchestrator {
    private GlobalOrchestrator() {}

    /// Plans a new task on each eligible node that needs a task, and the stop of tasks on excluded nodes.
    ///
    /// @param slots the service's slots on `nodes`
    static Plan reconcile(Service service, NavigableMap<Slot.Key, Slot> slots, Collection<Node> nodes, Turn turn) {
        Restarts restarts = new Restarts(turn.view(), turn);
        Plan.Builder plan = turn.newPlan();
        stopTasksOnExcludedNodes(service, slots.values(), turn, plan);
        for (Node node : eligibleNodes(service, nodes, turn.view())) {
            Slot.Key key = Slot.Key.on(node);
            Optional<Slot> slot = Optional.ofNullable(slots.get(key));
            if (slot.filter(known -> isSatisfied(known, restarts)).isPresent() || !plan.hasRoom()) {
                continue;
            }
            plan.put(Tasks.inSlot(turn, service, key, slot.isEmpty() ? TaskState.RUNNING : TaskState.READY));
        }
        return plan.build();
    }

    /// Plans stopping the tasks on nodes that no longer match the service's constraints or platforms, as far as
    /// the disruption budget allows.
    private static void stopTasksOnExcludedNodes(
            Service service, Collection<Slot> slots, Turn turn, Plan.Builder plan) {
        View view = turn.view();
        var budget = DisruptionBudget.of(service, turn);
        Revision revision = view.revisions().require(service.revision());
        List<Constraint> constraints = Constraint.of(revision.spec());
        for (Slot slot : slots) {
            boolean isExcluded = slot.nodeId()
                    .flatMap(at -> view.nodes().find(at))
                    .filter(node ->
                            !Constraint.allMatch(constraints, node) || !Filters.supportsPlatform(revision.spec(), node))
                    .isPresent();
            if (isExcluded && !slot.desired().stream().allMatch(budget::tryDisrupt)) {
                plan.recheckAt(DisruptionBudget.retryAt(turn));
            } else if (isExcluded && plan.hasRoom()) {
                slot.desired().forEach(task -> plan.put(task.withDesiredState(TaskState.SHUTDOWN)));
            }
        }
    }

    /// Returns the slots that a rolling update may fill: the slots on eligible nodes.
    static List<Slot> updatableSlots(
            Service service, NavigableMap<Slot.Key, Slot> slots, Collection<Node> nodes, View view) {
        return eligibleNodes(service, nodes, view).stream()
                .flatMap(node -> Optional.ofNullable(slots.get(Slot.Key.on(node))).stream())
                .toList();
    }

    /// Returns true if a node's slot needs no new task: the slot has a desired task, or the last task has exited
    /// and the restart policy forbids a replacement.
    static boolean isSatisfied(Slot slot, Restarts restarts) {
        boolean endedByItself = switch (slot.newest().status().state()) {
            case COMPLETE, FAILED, REJECTED -> true;
            case NEW, PENDING, ASSIGNED, ACCEPTED, PREPARING, READY, STARTING, RUNNING -> false;
            case SHUTDOWN, REMOVE, ORPHANED -> false;
        };
        return !slot.desired().isEmpty() || (endedByItself && !restarts.allowsRestart(slot.newest()));
    }

    /// Returns the nodes that accept tasks, and match the service's constraints and platforms.
    static List<Node> eligibleNodes(Service service, Collection<Node> nodes, View view) {
        Revision revision = view.revisions().require(service.revision());
        List<Constraint> constraints = Constraint.of(revision.spec());
        return nodes.stream()
                .filter(Filters::acceptsTasks)
                .filter(node -> Constraint.allMatch(constraints, node))
                .filter(node -> Filters.supportsPlatform(revision.spec(), node))
                .toList();
    }
}
