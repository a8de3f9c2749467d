package io.panal.core.agent;

import io.panal.api.model.AnonymousVolume;
import io.panal.api.model.Id;
import io.panal.api.model.Task;
import io.panal.api.model.TaskState;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Tracks the anonymous volumes of a node's tasks, and decides when a task must wait for its predecessor.
final class VolumeSuccession {
    /// The volumes of the tasks that pass some on.
    private final Map<Id<Task>, List<AnonymousVolume>> volumes = new TreeMap<>();

    /// Records a task's volumes, and returns whether they have changed.
    boolean update(Id<Task> task, List<AnonymousVolume> found) {
        return !found.equals(volumes.put(task, found));
    }

    /// Drops the volumes of a task that is gone.
    void forget(Id<Task> task) {
        volumes.remove(task);
    }

    /// Returns a task's last known volumes.
    List<AnonymousVolume> volumesOf(Id<Task> task) {
        return volumes.getOrDefault(task, List.of());
    }

    /// Returns whether a task's container must not be created yet, because its predecessor is about to stop. Some
    /// programs, such as Redis, write their first file only then.
    boolean mustDelayCreation(Assignment order, Map<Id<Task>, LocalTask> tasks) {
        return order.inheritance().isPresent()
                && volumes.keySet().stream()
                        .map(id -> tasks.getOrDefault(id, LocalTask.UNKNOWN))
                        .filter(LocalTask::hasProcess)
                        .flatMap(other -> other.order().stream())
                        .anyMatch(other ->
                                other.service().id().equals(order.service().id())
                                        && (order.desired() == TaskState.READY || !isStaying(other)));
    }

    private static boolean isStaying(Assignment order) {
        return order.inheritance().filter(Assignment.Inheritance::isDesired).isPresent();
    }

    /// Returns whether another task's process may still use one of the task's volumes.
    boolean mustDelayStart(Id<Task> task, Map<Id<Task>, LocalTask> tasks) {
        List<String> names = volumesOf(task).stream().map(AnonymousVolume::name).toList();
        return !names.isEmpty()
                && volumes.entrySet().stream()
                        .filter(other -> tasks.getOrDefault(other.getKey(), LocalTask.UNKNOWN)
                                .hasProcess())
                        .flatMap(other -> other.getValue().stream())
                        .anyMatch(volume -> names.contains(volume.name()));
    }
}
