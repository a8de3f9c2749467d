package io.panal.core.manager.orchestrator;

import io.panal.api.model.Id;
import io.panal.api.model.Rebalance;
import io.panal.api.model.Revision;
import io.panal.api.model.Service;
import io.panal.api.model.Task;
import io.panal.api.model.TaskState;
import io.panal.core.access.StackMemory;
import io.panal.core.manager.turn.Plan;
import io.panal.core.manager.turn.Turn;
import io.panal.core.store.Kind;
import io.panal.core.store.View;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;

/// Deletes old objects: tasks beyond a slot's history limit, removed tasks that have ended, and unused revisions.
final class Reaper {
    /// The number of tasks kept per slot, unless `--task-history-limit` is set.
    private static final long DEFAULT_TASK_HISTORY_LIMIT = 5;

    private Reaper() {}

    /// Plans the deletion of removed tasks that have ended, and of old tasks beyond the task history limit.
    static Plan reconcile(Id<Service> service, Collection<Task> tasks, Collection<Slot> slots, Turn turn) {
        View view = turn.view();
        Plan.Builder plan = turn.newPlan();
        for (Task task : tasks) {
            if (task.desiredState().compareTo(TaskState.REMOVE) >= 0
                    && (task.isEnded() || !task.isAssigned())
                    && plan.hasRoom()) {
                plan.delete(Kind.TASK, task.id());
            }
        }
        long historyLimit = view.cluster()
                .flatMap(cluster -> cluster.spec().orchestration().taskHistoryRetentionLimit())
                .orElse(DEFAULT_TASK_HISTORY_LIMIT);
        // Ended tasks keep their revisions in the heap.
        boolean lacksMemory = view.revisionsOf(service).size() > 1
                && view.services()
                        .find(service)
                        .filter(owner -> StackMemory.isInFullStack(owner, view))
                        .isPresent();
        historyLimit = lacksMemory && historyLimit != 0 ? 1 : historyLimit;
        if (historyLimit >= 0) {
            Optional<Instant> updating = view.services().find(service).flatMap(Reaper::replacingSince);
            NavigableSet<Long> expiredIterations = findExpiredIterations(service, historyLimit, view);
            for (Slot slot : slots) {
                if (expiredIterations.contains(slot.key().iteration())) {
                    for (Task task : slot.tasks()) {
                        if (plan.hasRoom()) {
                            plan.delete(Kind.TASK, task.id());
                        }
                    }
                } else {
                    pruneSlotHistory(slot, historyLimit, updating, plan, view);
                }
            }
        }
        return plan.build();
    }

    /// Returns the start time of the service's unfinished update or rebalance, if any.
    private static Optional<Instant> replacingSince(Service service) {
        return service.updateStatus()
                .filter(status -> status.completedAt().isEmpty())
                .flatMap(Service.UpdateStatus::startedAt)
                .or(() -> service.rebalanceUnderWay().map(Rebalance::startedAt));
    }

    /// Returns the numbers of a cron job's finished runs that are old enough to delete. The task history limit
    /// determines how many of the newest runs are kept.
    private static NavigableSet<Long> findExpiredIterations(Id<Service> service, long historyLimit, View view) {
        if (view.services()
                .find(service)
                .flatMap(stored -> stored.spec().extensions().schedule())
                .isEmpty()) {
            return new TreeSet<>();
        }
        NavigableSet<Long> iterations = new TreeSet<>();
        NavigableSet<Long> live = new TreeSet<>();
        for (Task task : view.tasksOf(service)) {
            iterations.add(task.origin().jobIteration());
            if (!task.isReleased()) {
                live.add(task.origin().jobIteration());
            }
        }
        iterations.descendingSet().stream()
                .limit(Math.max(1, historyLimit))
                .toList()
                .forEach(iterations::remove);
        iterations.removeAll(live);
        return iterations;
    }

    /// Plans deleting a slot's oldest ended tasks beyond the history limit. Keeps the tasks from which a running
    /// update measures progress.
    private static void pruneSlotHistory(
            Slot slot, long historyLimit, Optional<Instant> updateStart, Plan.Builder plan, View view) {
        if (slot.tasks().size() == 1 && slot.desired().size() == 1) {
            return;
        }
        List<Task> past = new ArrayList<>();
        for (Task task : slot.tasks()) {
            boolean isOver = !task.isDesired() && (task.isEnded() || !task.isAssigned());
            if (isOver && !isNeededForUpdateProgress(slot, task, updateStart)) {
                past.add(task);
            }
        }
        boolean isNodeRemoved = slot.key().isGlobal()
                && view.nodes().find(new Id<>(slot.key().node())).isEmpty();
        // A finished slot keeps its last task, which shows that the slot is done.
        boolean isFinished = slot.desired().isEmpty() && !isNodeRemoved;
        long room = isNodeRemoved
                ? 0
                : Math.max(isFinished ? 1 : 0, historyLimit - slot.desired().size());
        for (int i = 0; i < past.size() - room && plan.hasRoom(); i++) {
            plan.delete(Kind.TASK, past.get(i).id());
        }
    }

    /// Returns true if the task is the slot's last task before a running update, or the first task after the
    /// update's start. The update needs both to measure progress.
    private static boolean isNeededForUpdateProgress(Slot slot, Task task, Optional<Instant> updateStart) {
        if (updateStart.isEmpty()) {
            return false;
        }
        int split = 0;
        while (split < slot.tasks().size()
                && slot.tasks().get(split).meta().createdAt().isBefore(updateStart.get())) {
            split++;
        }
        int index = slot.tasks().indexOf(task);
        return index == split - 1 || index == split;
    }

    /// Plans the deletion of a service's revisions that no task, current spec or rollback needs. Must run after
    /// tasks are deleted.
    static Plan deleteUnusedRevisions(Id<Service> service, Turn turn) {
        View view = turn.view();
        Plan.Builder plan = turn.newPlan();
        for (Revision revision : view.revisionsOf(service)) {
            boolean isKept = view.services()
                    .find(service)
                    .filter(known -> known.revision().equals(revision.id()) || revision.isKeptForRollbackOf(known))
                    .isPresent();
            if (!isKept && !view.loads().isUsed(revision.id())) {
                plan.delete(Kind.REVISION, revision.id());
            }
        }
        return plan.build();
    }
}
