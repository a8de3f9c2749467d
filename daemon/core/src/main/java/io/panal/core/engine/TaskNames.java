package io.panal.core.engine;

import io.panal.api.model.Id;
import io.panal.api.model.Task;
import io.panal.api.model.TaskState;
import io.panal.core.store.View;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/// Resolves a name that a user enters to a task and its container, anywhere in the swarm.
///
/// Accepts the names that `docker service ps` and `docker ps` show: `web.2`, `web.2.TASK`, for global services
/// `web.NODE` and `web.NODE.TASK`, a task ID or a container ID. IDs may be shortened as in `docker`'s output.
public final class TaskNames {
    /// Matches a full or shortened container ID.
    private static final Pattern CONTAINER_ID = Pattern.compile("[0-9a-f]{12,64}");
    /// The shortest prefix accepted for a task ID or container ID.
    private static final int ID_LENGTH_MIN = 12;
    /// The number of hexadecimal digits in a full container ID.
    private static final int CONTAINER_ID_LENGTH = 64;
    /// Ranks matching tasks so that the maximum is a running task if possible, and then the most recently updated.
    private static final Comparator<Task> PREFERENCE = Comparator.<Task, Boolean>comparing(
                    task -> task.status().state() == TaskState.RUNNING)
            .thenComparing(task -> task.status().timestamp())
            .thenComparing(task -> task.id().toString());

    private TaskNames() {}

    /// A resolved task with its container's ID.
    public record Found(Task task, String container) {}

    /// Resolves a task name, task ID or container ID; empty if no task with a container matches. A running task is
    /// preferred among several matches.
    public static Optional<Found> find(View view, String name) {
        List<String> parts = List.of(name.split("\\.", -1));
        return parts.size() == 1 ? findById(view, name) : findByName(view, parts);
    }

    /// Resolves a task name such as `web.2` or `web.2.TASK`, already split at the dots.
    private static Optional<Found> findByName(View view, List<String> parts) {
        if (parts.size() > 3) {
            return Optional.empty();
        }
        String idPrefix = parts.size() == 3 ? parts.get(2) : "";
        return view.serviceNamed(parts.get(0))
                .flatMap(service -> bestMatch(
                        view.tasksOf(service.id()),
                        candidate -> matchesSlotOrNode(candidate, parts.get(1))
                                && candidate.id().toString().startsWith(idPrefix)));
    }

    /// Returns whether a task matches the second part of a task name.
    ///
    /// @param place a slot number, or a node ID prefix for a global service
    private static boolean matchesSlotOrNode(Task task, String place) {
        return task.origin().slot() == Task.Origin.GLOBAL
                ? !place.isEmpty()
                        && task.nodeId()
                                .map(Id::toString)
                                .filter(id -> id.startsWith(place))
                                .isPresent()
                : Integer.toString(task.origin().slot()).equals(place);
    }

    /// Resolves a prefix of a task ID, or else an unambiguous prefix of a container ID.
    private static Optional<Found> findById(View view, String id) {
        if (id.length() < ID_LENGTH_MIN) {
            return Optional.empty();
        }
        Optional<Found> task = bestMatch(view.tasks().findByIdPrefix(id), _ -> true);
        if (task.isPresent() || !CONTAINER_ID.matcher(id).matches()) {
            return task;
        }
        List<Task> claiming = view.tasks().all().stream()
                .filter(candidate -> validContainerId(candidate)
                        .filter(containerId -> containerId.startsWith(id))
                        .isPresent())
                .toList();
        // Nodes report these IDs, and a compromised node could claim another node's container to capture the
        // container's input.
        return claiming.size() == 1 ? bestMatch(claiming, _ -> true) : Optional.empty();
    }

    /// Selects a matching task that has a container, preferring running tasks, then the most recently updated.
    private static Optional<Found> bestMatch(Collection<Task> tasks, Predicate<Task> matches) {
        return tasks.stream()
                .filter(task ->
                        task.nodeId().isPresent() && validContainerId(task).isPresent())
                .filter(matches)
                .max(PREFERENCE)
                .map(task -> new Found(task, validContainerId(task).orElseThrow()));
    }

    /// Returns the container ID that a task's node has reported, if the ID is well-formed.
    private static Optional<String> validContainerId(Task task) {
        return task.status()
                .containerId()
                .filter(id -> id.length() == CONTAINER_ID_LENGTH
                        && CONTAINER_ID.matcher(id).matches());
    }
}
