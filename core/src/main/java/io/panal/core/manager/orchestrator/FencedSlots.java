package io.panal.core.manager.orchestrator;

import io.panal.core.fence.Fences;
import io.panal.core.manager.turn.Plan;
import io.panal.core.manager.turn.Turn;
import io.panal.core.model.Id;
import io.panal.core.model.Node;
import io.panal.core.model.Service;
import io.panal.core.model.Task;
import io.panal.core.model.TaskState;
import io.panal.core.model.TaskStatus;
import io.panal.core.store.View;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/// Ensures that at most one task runs per replica slot of a service with split-brain protection (a fence).
/// Requires a lease from the leader for each task, and delays a slot's next task until the previous task has
/// ended.
public final class FencedSlots {
    private FencedSlots() {}

    /// Plans switching the split-brain protection (fence) of assigned tasks on or off, after the service's fence
    /// label was added or removed.
    static Plan reconcile(Service service, List<Task> tasks, Turn turn) {
        View view = turn.view();
        boolean isFenced = service.spec().isFenced() && allManagersSupportLeases(view);
        if (!isFenced && view.tasksFenced().isEmpty()) {
            return Plan.NOTHING;
        }
        Plan.Builder plan = turn.newPlan();
        var placement = new Placement(view);
        for (Task task : tasks) {
            if (task.isEnded() || !task.isAssigned() || task.fence().isPresent() == isFenced) {
                continue;
            }
            // Fencing a task that was already lost would block the slot for a day. A lost task with a lease ends
            // soon anyway.
            boolean shouldChange =
                    isFenced ? task.isDesired() || !placement.isLost(task) : task.isDesired() || !task.isLeased();
            if (shouldChange && plan.hasRoom()) {
                plan.put(task.withFence(isFenced ? Optional.of(createFence(service, false, turn)) : Optional.empty()));
            }
        }
        return plan.build();
    }

    /// Returns true if every manager can grant leases. A manager of an unsupported release would renew no lease
    /// after becoming the leader.
    private static boolean allManagersSupportLeases(View view) {
        return view.managers().stream().allMatch(Fences::isSupportedBy);
    }

    /// Creates the record that puts a task under split-brain protection, so that the task runs only with a
    /// time-limited permission from the leader. The next version of the cluster state serves as the fencing token.
    private static Task.Fence createFence(Service service, boolean isEnforced, Turn turn) {
        return new Task.Fence(service.spec().name(), turn.draft().base().version() + 1, isEnforced);
    }

    /// Adds to `held` the pending tasks that must wait for the slot's previous task to end, and writes the reason
    /// to each task's status.
    ///
    /// @return the tasks with split-brain protection that may be scheduled now
    public static List<Task> hold(Turn turn, Set<Id<Task>> held) {
        View view = turn.view();
        if (view.servicesFenced().isEmpty() && view.tasksFenced().isEmpty()) {
            return List.of();
        }
        Map<String, Task> free = new TreeMap<>();
        for (Task task : turn.pendingTasks()) {
            if (task.status().state() != TaskState.PENDING
                    || held.contains(task.id())
                    || !turn.tryWorkOn(task.serviceId())) {
                continue;
            }
            Optional<String> reason = Fences.predecessor(task, view).map(other -> describeWait(other, view));
            if (reason.isPresent()) {
                held.add(task.id());
                if (!task.status().err().equals(reason.get()) && turn.hasRoomFor(task)) {
                    turn.put(task.withWaitReason(TaskStatus.Reason.SLOT_FENCED, reason.get(), turn.now()));
                }
            } else if (view.services()
                            .find(task.serviceId())
                            .filter(service -> service.spec().isFenced())
                            .isPresent()
                    && free.putIfAbsent(task.serviceId() + "/" + task.slotName(), task) != null) {
                held.add(task.id());
            }
        }
        return List.copyOf(free.values());
    }

    /// Returns the status message for a task that cannot start, because the replica's previous task may still run
    /// on an unreachable node. Returns an empty string while the previous task stops gracefully, as in every
    /// update, because clients would show a message as an error.
    private static String describeWait(Task predecessor, View view) {
        if (!new Placement(view).isLost(predecessor)) {
            return "";
        }
        String node = predecessor
                .nodeId()
                .flatMap(view.nodes()::find)
                .map(Node::hostname)
                .orElse("a removed node");
        return predecessor.isLeased()
                ? "waits for the fence to end the previous task on " + node
                : "waits for %s, which was lost before it confirmed the fence of the previous task".formatted(node);
    }

    /// Adds split-brain protection (a fence) to each candidate task that the scheduler has just assigned. A node
    /// starts such a task only with a lease from the leader.
    public static void fenceAssigned(List<Task> candidates, Turn turn) {
        if (candidates.isEmpty() || !allManagersSupportLeases(turn.view())) {
            return;
        }
        View view = turn.view();
        for (Task before : candidates) {
            Task task = view.tasks().require(before.id());
            if (task.isAssigned()) {
                boolean isEnforced = task.nodeId()
                        .flatMap(view.nodes()::find)
                        .filter(Fences::isSupportedBy)
                        .isPresent();
                turn.put(task.withFence(
                        Optional.of(createFence(view.services().require(task.serviceId()), isEnforced, turn))));
            }
        }
    }
}
