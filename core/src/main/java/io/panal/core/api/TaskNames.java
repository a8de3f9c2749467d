package io.panal.core.api;

import io.panal.core.model.Id;
import io.panal.core.model.Task;
import io.panal.core.model.TaskState;
import io.panal.core.store.View;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/// Finds a task with a container anywhere in the swarm by the name that a user gives.
///
/// Accepts the names that `docker service ps` and `docker ps` show: `web.2`, `web.2.TASK`, for global services
/// `web.NODE` and `web.NODE.TASK`, the task's id, or the container's. Ids may be shortened, as `docker` shows
/// them.
public final class TaskNames {
    private static final Pattern CONTAINER_ID = Pattern.compile("[0-9a-f]{12,64}");
    private static final int ID_LENGTH_MIN = 12;
    private static final int CONTAINER_ID_LENGTH = 64;
    /// Running tasks first, then the most recently updated.
    private static final Comparator<Task> PREFERENCE = Comparator.<Task, Boolean>comparing(
                    task -> task.status().state() == TaskState.RUNNING)
            .thenComparing(task -> task.status().timestamp())
            .thenComparing(task -> task.id().toString());

    private TaskNames() {}

    /// A task and the id of its container.
    public record Found(Task task, String container) {}

    public static Optional<Found> find(View view, String name) {
        List<String> parts = List.of(name.split("\\.", -1));
        return parts.size() == 1 ? findById(view, name) : findByName(view, parts);
    }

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

    /// @param place a slot, or the id of a global service's node
    private static boolean matchesSlotOrNode(Task task, String place) {
        return task.origin().slot() == Task.Origin.GLOBAL
                ? !place.isEmpty()
                        && task.nodeId()
                                .map(Id::toString)
                                .filter(id -> id.startsWith(place))
                                .isPresent()
                : Integer.toString(task.origin().slot()).equals(place);
    }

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
        // Nodes report these ids, and a compromised one may claim another's container to get its input.
        return claiming.size() == 1 ? bestMatch(claiming, _ -> true) : Optional.empty();
    }

    private static Optional<Found> bestMatch(Collection<Task> tasks, Predicate<Task> matches) {
        return tasks.stream()
                .filter(task -> task.nodeId().isPresent() && validContainerId(task).isPresent())
                .filter(matches)
                .max(PREFERENCE)
                .map(task -> new Found(task, validContainerId(task).orElseThrow()));
    }

    private static Optional<String> validContainerId(Task task) {
        return task.status()
                .containerId()
                .filter(id ->
                        id.length() == CONTAINER_ID_LENGTH && CONTAINER_ID.matcher(id).matches());
    }
}
