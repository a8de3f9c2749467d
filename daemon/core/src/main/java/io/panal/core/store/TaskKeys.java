package io.panal.core.store;

import io.panal.api.model.Task;
import io.panal.api.model.TaskState;
import io.panal.api.model.TaskStatus;
import java.util.List;

/// Computes the keys under which the [Indexes] list a task.
final class TaskKeys {

    private TaskKeys() {}

    /// Returns whether a task should run, but has not been assigned to a node yet.
    private static boolean isWaiting(Task task) {
        return task.isDesired() && task.status().state().compareTo(TaskState.ASSIGNED) < 0;
    }

    /// Returns whether a desired task is stuck because IP address allocation has failed.
    static boolean isUnaddressed(Task task) {
        return task.status().state() == TaskState.NEW
                && task.isDesired()
                && !task.status().err().isEmpty();
    }

    /// Returns whether a desired task is pending because the scheduler has found no suitable node.
    static boolean isUnplaced(Task task) {
        return task.status().state() == TaskState.PENDING
                && task.isDesired()
                && task.status().hasReason(TaskStatus.Reason.NO_SUITABLE_NODE);
    }

    /// Returns a task's keys in the [Indexes#BY_PROPERTY] index. The index finds the tasks that await scheduling,
    /// and the live tasks with split-brain protection. Other tasks have no keys.
    static List<String> propertyKeys(Task task) {
        if (task.fence().isPresent() && !task.isEnded()) {
            String service = task.fence().get().service();
            return List.of(Indexes.FENCED, Indexes.fencedServiceKey(service), Indexes.fencedSlotKey(service, task));
        }
        return isWaiting(task) && !isUnaddressed(task) && !isUnplaced(task) ? List.of(Indexes.WAITING) : List.of();
    }

    /// Returns a task's keys for an index that groups selected tasks by service revision: the revision ID if
    /// `isListed`, and otherwise none.
    static List<String> revisionKeyIf(boolean isListed, Task task) {
        return isListed ? List.of(task.origin().revision().value()) : List.of();
    }

    /// Returns, as index keys, the ids of the networks in which a task still holds addresses.
    static List<String> networkKeys(Task task) {
        return task.networksAttachments().isEmpty() || task.isReleased()
                ? List.of()
                : task.networksAttachments().stream()
                        .map(attachment -> attachment.network().value())
                        .toList();
    }

    /// Returns a task's keys in the index of failed tasks. The key is the task's revision id if the task has
    /// failed or was rejected on a node. Other tasks have no key.
    static List<String> failureKeys(Task task) {
        boolean hasFailed =
                task.status().state() == TaskState.FAILED || task.status().state() == TaskState.REJECTED;
        return revisionKeyIf(hasFailed && task.nodeId().isPresent(), task);
    }
}
