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

/// Gives the tasks of fenced services their fences, and a slot's next task no node before the previous one has
/// ended.
public final class FencedSlots {
    private FencedSlots() {}

    /// Follows a label that was added or removed while tasks run.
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
            // A task that was lost before the label came would hold its slot for a day, and one that is lost
            // with a lease ends soon.
            boolean shouldChange =
                    isFenced ? task.isDesired() || !placement.isLost(task) : task.isDesired() || !task.isLeased();
            if (shouldChange && plan.hasRoom()) {
                plan.put(task.withFence(isFenced ? Optional.of(createFence(service, false, turn)) : Optional.empty()));
            }
        }
        return plan.build();
    }

    /// A manager of release 0.2.0 would renew no lease if it became the leader.
    private static boolean allManagersSupportLeases(View view) {
        return view.managers().stream().allMatch(Fences::isSupportedBy);
    }

    private static Task.Fence createFence(Service service, boolean isEnforced, Turn turn) {
        return new Task.Fence(service.spec().name(), turn.draft().base().version() + 1, isEnforced);
    }

    /// Adds to `held` the tasks that wait for another one's end, and shows that in them.
    ///
    /// @return the tasks of fenced services that may get a node now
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

    /// Empty while a node stops the task in order, as in each update: clients would show that as an error.
    private static String describeWait(Task predecessor, View view) {
        if (!new Placement(view).isLost(predecessor)) {
            return "";
        }
        String node =
                predecessor.nodeId().flatMap(view.nodes()::find).map(Node::hostname).orElse("a removed node");
        return predecessor.isLeased()
                ? "waits for the fence to end the previous task on " + node
                : "waits for %s, which was lost before it confirmed the fence of the previous task".formatted(node);
    }

    /// Fences those that the scheduler has assigned. Their nodes start them only with a lease.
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
