package io.panal.client.migration;

import io.panal.api.model.TaskState;
import io.panal.api.request.Operation;
import io.panal.client.engine.EngineClient;
import io.panal.client.engine.RequestPath;
import io.panal.client.progress.MissingTaskReasons;
import io.panal.client.progress.ProgressState;
import io.panal.client.progress.ServiceConditions;
import io.panal.client.session.CommandFailure;
import io.panal.client.view.ServiceView;
import io.panal.client.view.TaskView;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/// Polls the tasks of Docker's or Panal's swarm during a migration, to detect when services have stopped or
/// started.
final class TaskWaits {
    /// The time for which tasks must keep running to count as started. A program that fails at startup often runs
    /// for a moment.
    static final Duration MONITOR_PERIOD = Duration.ofSeconds(5);

    private TaskWaits() {}

    /// Returns whether the task's state is `starting` or `running`.
    static boolean hasProcess(TaskView task) {
        return task.hasState(TaskState.STARTING, TaskState.RUNNING);
    }

    /// Returns whether the task is on a reachable node, and has a process or is about to start.
    static boolean isLive(TaskView task, Set<String> activeNodes) {
        boolean isAboutToStart = task.hasDesiredState(TaskState.RUNNING)
                && task.hasState(TaskState.ASSIGNED, TaskState.ACCEPTED, TaskState.PREPARING, TaskState.READY);
        return activeNodes.contains(task.nodeId()) && (hasProcess(task) || isAboutToStart);
    }

    static List<TaskView> tasksOf(EngineClient engine, Collection<String> services) throws IOException {
        return services.isEmpty()
                ? List.of()
                : TaskView.listOf(
                        engine.list(RequestPath.of(Operation.TASK_LIST).filters(Map.of("service", services))));
    }

    /// Returns the ids of the Docker services that still have live tasks on the nodes that were ready before the
    /// stop.
    ///
    /// @param before Docker's state before the services were stopped
    static Set<String> liveServices(EngineClient docker, List<DockerService> services, Inventory before)
            throws IOException {
        Set<String> nodes = before.nodes().stream()
                .filter(Inventory::isReady)
                .map(node -> node.id())
                .collect(Collectors.toSet());
        return tasksOf(docker, services.stream().map(DockerService::id).toList()).stream()
                .filter(task -> isLive(task, nodes))
                .map(task -> task.serviceId())
                .collect(Collectors.toSet());
    }

    /// Waits until all services have had enough running tasks for [#MONITOR_PERIOD], and prints the progress.
    ///
    /// @param counts the required number of running tasks, by service name
    /// @return the reasons why services do not run at the timeout; empty if all services run
    static List<String> awaitRunning(
            MigrationSwarms swarms, EngineClient engine, Map<String, Long> counts, Duration timeout)
            throws CommandFailure, IOException {
        List<String> names = List.copyOf(counts.keySet());
        Duration began = swarms.session().monotonicTime();
        Duration lastIncompleteAt = began;
        Set<String> printedLines = new HashSet<>();
        while (!names.isEmpty() && !swarms.hasPassed(lastIncompleteAt, MONITOR_PERIOD)) {
            swarms.pause();
            Map<ServiceView, ProgressState> states =
                    fetchProgress(engine, names, swarms.session().now());
            states.forEach((service, state) ->
                    progressLine(service, state).filter(printedLines::add).ifPresent(swarms::printLine));
            states.values().removeIf(ProgressState::isDone);
            states.entrySet()
                    .removeIf(state -> state.getValue().running()
                            >= counts.getOrDefault(state.getKey().name(), 0L));
            if (states.isEmpty()) {
                continue;
            }
            lastIncompleteAt = swarms.session().monotonicTime();
            if (swarms.hasPassed(began, timeout)) {
                List<String> lines = new ArrayList<>();
                var reasons = new MissingTaskReasons(engine, swarms.session().now());
                for (Map.Entry<ServiceView, ProgressState> state : states.entrySet()) {
                    lines.addAll(reasons.explain(state.getKey(), state.getValue()));
                }
                return lines;
            }
        }
        return List.of();
    }

    /// Returns a message that the service runs, or the first error of the missing tasks; empty if there is nothing
    /// to report.
    private static Optional<String> progressLine(ServiceView service, ProgressState state) {
        String name = service.name();
        return state.isDone() && state.running() > 0
                ? Optional.of("Service %s runs".formatted(name))
                : state.lacking().stream()
                        .flatMap(List::stream)
                        .map(task -> task.error())
                        .filter(error -> !error.isEmpty())
                        .findFirst()
                        .map(error -> "Waiting for service %s: %s".formatted(name, error));
    }

    /// Fetches the named services, each mapped to the state of the service's up-to-date tasks.
    private static Map<ServiceView, ProgressState> fetchProgress(EngineClient engine, List<String> names, Instant now)
            throws IOException {
        Map<String, List<TaskView>> tasks = TaskView.listOf(engine.list(RequestPath.of(Operation.TASK_LIST)
                        .filters(Map.of("service", names, "_up-to-date", List.of("true")))))
                .stream()
                .collect(Collectors.groupingBy(task -> task.serviceId()));
        var conditions = new ServiceConditions(engine, now);
        Map<ServiceView, ProgressState> states = new LinkedHashMap<>();
        for (ServiceView service : ServiceView.listOf(engine.list(ServiceConditions.listPath()))) {
            if (names.contains(service.name())) {
                states.put(service, conditions.findProgress(service, tasks.getOrDefault(service.id(), List.of())));
            }
        }
        return states;
    }
}
