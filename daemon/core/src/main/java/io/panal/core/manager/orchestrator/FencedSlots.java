package io.panal.core.manager.orchestrator;

import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.api.model.Service;
import io.panal.api.model.ServiceSpec;
import io.panal.api.model.Task;
import io.panal.api.model.TaskState;
import io.panal.api.model.TaskStatus;
import io.panal.api.reason.ControlText;
import io.panal.api.reason.LeaderText;
import io.panal.core.fence.Fences;
import io.panal.core.fence.Protection;
import io.panal.core.manager.turn.Plan;
import io.panal.core.manager.turn.Turn;
import io.panal.core.store.View;
import io.panal.core.volume.SoleWrite;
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

    /// Plans changing the fences of assigned tasks, after a change of the service's labels, of the number of
    /// managers, or of what a node reports about its storage.
    static Plan reconcile(Service service, List<Task> tasks, Turn turn) {
        View view = turn.view();
        if (!service.spec().isFenced()
                && service.spec().mounts().isEmpty()
                && view.tasksFenced().isEmpty()) {
            return Plan.NOTHING;
        }
        Plan.Builder plan = turn.newPlan();
        for (Task task : tasks) {
            if (task.isEnded() || !task.isAssigned()) {
                continue;
            }
            Protection desired = Protection.of(task, service, view);
            if (task.isHeld() && !task.isLeased() && stopsSoon(task, view) && plan.hasRoom()) {
                plan.put(task.withFence(task.fence().map(Task.Fence::markEnforced)));
            } else if (desired != Protection.current(task)
                    && mayChange(task, desired, service, view)
                    && plan.hasRoom()) {
                plan.put(task.withFence(createFence(desired, service, false, turn)));
            }
        }
        return plan.build();
    }

    /// Returns whether a task ends within the time of a lease, because its host has announced its shutdown or has
    /// left the swarm. Such a host may not report the end, so the task's hold becomes a lease that nobody renews.
    private static boolean stopsSoon(Task task, View view) {
        boolean isLeaving = task.nodeId()
                .flatMap(view.nodes()::find)
                .filter(node -> node.status().hasReason(Node.Reason.SHUTTING_DOWN)
                        || node.status().hasReason(Node.Reason.LEFT))
                .isPresent();
        return isLeaving
                && view.revisionOf(task).spec().containerSpec().stream()
                        .allMatch(container -> container.grace().compareTo(Fences.LEASE) <= 0);
    }

    /// Returns whether a task's fence may change now. Fencing a task that was lost long ago would block the slot,
    /// and a lost task with a lease ends soon anyway.
    private static boolean mayChange(Task task, Protection desired, Service service, View view) {
        boolean isLost = new Placement(view).isLost(task);
        if (task.fence().isEmpty()) {
            return task.isDesired() || !isLost;
        }
        if (task.isLeased()) {
            return task.isDesired() && !(isLost && Protection.isDefault(service.spec()));
        }
        // A lost node confirms no lease.
        return !isLost || desired != Protection.LEASE;
    }

    /// Creates a task's fence. The next version of the cluster state serves as a lease's fencing token.
    private static Optional<Task.Fence> createFence(
            Protection protection, Service service, boolean isEnforced, Turn turn) {
        String name = service.spec().name();
        return switch (protection) {
            case NONE -> Optional.empty();
            case HOLD -> Optional.of(Task.Fence.hold(name));
            case LEASE -> Optional.of(new Task.Fence(name, turn.draft().base().version() + 1, isEnforced));
        };
    }

    /// Adds to `held` the pending tasks that must wait for the slot's previous task to end, and writes the reason
    /// to each task's status.
    ///
    /// @return the tasks with split-brain protection that may be scheduled now
    public static List<Task> hold(Turn turn, Set<Id<Task>> held) {
        View view = turn.view();
        Map<String, Task> free = new TreeMap<>();
        for (Task task : turn.pendingTasks()) {
            if (task.status().state() != TaskState.PENDING
                    || held.contains(task.id())
                    || !turn.tryWorkOn(task.serviceId())) {
                continue;
            }
            Optional<ServiceSpec> spec = view.services().find(task.serviceId()).map(Service::spec);
            Optional<String> reason = view.tasksFenced().isEmpty()
                    ? Optional.empty()
                    : Fences.predecessor(task, view).map(other -> describeWait(other, view));
            if (reason.isPresent()) {
                held.add(task.id());
                if (!task.status().err().equals(reason.get()) && turn.hasRoomFor(task)) {
                    turn.put(task.withWaitReason(TaskStatus.Reason.SLOT_FENCED, reason.get(), turn.now()));
                }
            } else if (spec.isPresent() && Protection.isPossible(task, spec.get(), view)) {
                boolean hasOneTask = Protection.isDefault(spec.get()) && SoleWrite.hasOneTask(spec.get());
                if (free.putIfAbsent(task.serviceId() + "/" + (hasOneTask ? "" : task.slotName()), task) != null) {
                    held.add(task.id());
                }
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
                .orElse(LeaderText.A_REMOVED_NODE.format());
        if (predecessor.isLeased()) {
            return ControlText.AWAITS_FENCE_OF_TASK.format(node);
        }
        return predecessor.isHeld()
                ? ControlText.AWAITS_WRITER_OF_SHARE.format(node)
                : ControlText.AWAITS_UNCONFIRMED_FENCE.format(node);
    }

    /// Adds split-brain protection (a fence) to each candidate task that the scheduler has just assigned. A node
    /// starts such a task only with a lease from the leader.
    public static void fenceAssigned(List<Task> candidates, Turn turn) {
        if (candidates.isEmpty()) {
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
                Service service = view.services().require(task.serviceId());
                turn.put(task.withFence(createFence(Protection.of(task, service, view), service, isEnforced, turn)));
            }
        }
    }
}
