package io.panal.core.engine;

import io.panal.api.model.ContainerSpec;
import io.panal.api.model.Id;
import io.panal.api.model.Task;
import io.panal.api.model.TaskState;
import io.panal.api.request.ApiRefusal;
import io.panal.core.manager.orchestrator.OutdatedTasks;
import io.panal.core.store.View;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/// Handles `GET /tasks`, which lists the swarm's tasks with filters.
final class TaskCalls {
    /// The filter keys that `GET /tasks` accepts.
    private static final List<String> FILTERS =
            List.of("_up-to-date", "desired-state", "id", "label", "name", "node", "runtime", "service");
    /// The valid values of the `desired-state` filter.
    private static final List<String> STATES =
            Arrays.stream(TaskState.values()).map(TaskState::word).toList();

    private TaskCalls() {}

    /// Responds to `GET /tasks` with the visible tasks that match the filters.
    static ApiResult list(RequestContext context) {
        Filters filters = resolveFilterNames(context, Filters.of(context.query(), FILTERS));
        for (String state : filters.all("desired-state")) {
            if (!STATES.contains(state)) {
                throw new ApiRefusal(400, "Invalid desired-state filter: '%s'".formatted(state));
            }
        }
        return new ApiResult.StreamedList(ApiJson.tasks(
                context.view(),
                candidates(context.view(), filters)
                        .filter(task -> context.isVisible(task) && matchesFilters(context.view(), task, filters))));
    }

    /// Returns the tasks that may match the filters, sorted by ID. Uses an index where possible, because the
    /// client's progress display polls five times a second.
    private static Stream<Task> candidates(View view, Filters filters) {
        if (!filters.all("service").isEmpty()) {
            return unionById(filters.all("service").stream().map(id -> view.tasksOf(new Id<>(id))));
        }
        if (!filters.all("node").isEmpty()) {
            return unionById(filters.all("node").stream().map(id -> view.tasksOn(new Id<>(id))));
        }
        if (!filters.all("id").isEmpty()) {
            return unionById(filters.all("id").stream().map(view.tasks()::findByIdPrefix));
        }
        if (!filters.all("label").isEmpty()) {
            // The tasks of a removed service have labels of their own.
            return unionById(view.servicesWithTasks()
                    .filter(id -> view.services()
                            .find(id)
                            .map(service -> filters.matchesLabels(
                                    "label", service.spec().labels()))
                            .orElse(true))
                    .map(view::tasksOf));
        }
        return view.tasks().all().stream();
    }

    /// Merges collections of tasks, sorted by ID and without duplicates.
    private static Stream<Task> unionById(Stream<Collection<Task>> groups) {
        NavigableSet<Task> all = new TreeSet<>(Comparator.comparing(Task::id));
        groups.forEach(all::addAll);
        return all.stream();
    }

    /// Returns the filters with service and node names resolved to IDs, and desired states in lower case.
    private static Filters resolveFilterNames(RequestContext context, Filters filters) {
        Map<String, List<String>> values = new TreeMap<>(filters.values());
        values.computeIfPresent(
                "service",
                (_, names) -> names.stream()
                        .map(name -> Optional.of(Lookup.service(context.view(), name))
                                .filter(context::isVisible)
                                .orElseThrow(() -> ApiRefusal.notFound("service", name))
                                .id()
                                .value())
                        .toList());
        values.computeIfPresent(
                "node",
                (_, names) -> names.stream()
                        .map(name -> name.equals("self")
                                ? context.standing().self().value()
                                : Lookup.node(context.view(), name).id().value())
                        .toList());
        values.computeIfPresent(
                "desired-state",
                (_, states) -> states.stream()
                        .map(state -> state.toLowerCase(Locale.ROOT))
                        .toList());
        return new Filters(values);
    }

    /// Returns whether a task passes all filters of `GET /tasks`.
    private static boolean matchesFilters(View view, Task task, Filters filters) {
        return filters.matchesExactly("service", task.serviceId().value())
                && filters.matchesExactly(
                        "node", task.nodeId().map(Object::toString).orElse(""))
                && filters.matchesExactly("desired-state", task.desiredState().word())
                && filters.matchesPrefix("id", task.id().value())
                && filters.matchesExactly("runtime", "container")
                && (filters.all("name").isEmpty() || filters.matchesPrefix("name", ApiJson.taskName(view, task)))
                && (filters.all("label").isEmpty() || filters.matchesLabels("label", labels(view, task)))
                && matchesUpToDateFilter(view, task, filters.all("_up-to-date"));
    }

    /// Returns the labels by which a task is filtered: the service's labels, or the container's labels if the
    /// service was removed. `docker stack rm` polls for tasks with the stack's label until none remain.
    private static Map<String, String> labels(View view, Task task) {
        return view.services()
                .find(task.serviceId())
                .map(service -> service.spec().labels())
                .or(() -> view.containerOf(task).map(ContainerSpec::labels))
                .orElse(Map.of());
    }

    /// Evaluates the undocumented `_up-to-date` filter, with which the client's progress display selects the tasks
    /// that match the service's current spec.
    private static boolean matchesUpToDateFilter(View view, Task task, List<String> filterValues) {
        if (filterValues.isEmpty()) {
            return true;
        }
        boolean current = view.services()
                .find(task.serviceId())
                .filter(service -> !new OutdatedTasks(view, service).isOutdated(task))
                .isPresent();
        return filterValues.contains(String.valueOf(current));
    }
}
