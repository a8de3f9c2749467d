package io.panal.core.manager.orchestrator;

import io.panal.api.model.Service;
import io.panal.api.model.ServiceExtensions.Condition;
import io.panal.api.model.ServiceSpec.Mode;
import io.panal.api.model.Task;
import io.panal.api.model.TaskSpec.RestartPolicy;
import io.panal.api.model.TaskState;
import io.panal.api.model.TaskStatus;
import io.panal.api.reason.PlacementText;
import io.panal.core.store.View;
import java.util.List;
import java.util.Optional;

/// The progress of a service's tasks under the current spec, for evaluating the `depends_on` conditions of other
/// services.
///
/// A task with a health check counts as running only after the check has succeeded.
///
/// @param desired the number of tasks that should run, or complete in a job
/// @param required the number of tasks that must start before the service counts as started; 1 for a job
/// @param started the number of started tasks, healthy or not
/// @param completed the number of tasks that have succeeded and will not start again
/// @param failure the error of the last failed task
/// @param isEndless whether tasks restart after a successful exit
record DependencyProgress(
        long desired,
        long required,
        long started,
        long running,
        long completed,
        Optional<String> failure,
        boolean isEndless) {
    /// Counts the started, running and completed tasks of a service's current spec, for evaluating `depends_on`
    /// conditions.
    static DependencyProgress of(Service service, View view) {
        OutdatedTasks outdated = new OutdatedTasks(view, service);
        List<Slot> slots = Slot.of(view.tasksOf(service.id()).stream()
                        .filter(task -> task.origin().jobIteration() == Jobs.iteration(service))
                        .filter(task -> Jobs.isJob(service) || !outdated.isOutdated(task))
                        .toList())
                .values()
                .stream()
                .toList();
        long desired = switch (service.spec().mode()) {
            case Mode.Replicated replicated -> replicated.count();
            // No node may take it yet: one task is awaited all the same.
            case Mode.Global _ ->
                Math.max(
                        1,
                        GlobalOrchestrator.eligibleNodes(service, view.nodes().all(), view)
                                .size());
            case Mode.ReplicatedJob job -> Jobs.totalCompletions(job);
            case Mode.GlobalJob _ -> Math.max(1, slots.size());
        };
        return new DependencyProgress(
                desired,
                Jobs.isJob(service) ? Math.min(1, desired) : desired,
                slots.stream()
                        .map(slot -> slot.newest().status())
                        .filter(DependencyProgress::hasStarted)
                        .count(),
                count(slots, TaskState.RUNNING),
                count(slots, TaskState.COMPLETE),
                slots.stream()
                        .flatMap(slot -> slot.tasks().stream())
                        .filter(DependencyProgress::hasFailed)
                        .reduce((_, last) -> last)
                        .map(task -> task.status().err()),
                !Jobs.isJob(service)
                        && service.spec().taskTemplate().restart().condition().orElse(RestartPolicy.Condition.ANY)
                                == RestartPolicy.Condition.ANY);
    }

    /// Returns the number of slots whose newest task is in this state.
    private static long count(List<Slot> slots, TaskState state) {
        return slots.stream()
                .filter(slot -> slot.newest().status().state() == state)
                .count();
    }

    /// Returns true if the task's process is running, healthy or not, or has completed successfully.
    private static boolean hasStarted(TaskStatus status) {
        return status.state() == TaskState.RUNNING
                || status.state() == TaskState.COMPLETE
                || (status.state() == TaskState.STARTING && status.hasProcess());
    }

    /// Returns true if the task's state is `FAILED` or `REJECTED`.
    static boolean hasFailed(Task task) {
        return task.status().state() == TaskState.FAILED || task.status().state() == TaskState.REJECTED;
    }

    /// Describes an unmet `depends_on` condition as the text after the service's name, such as "to start: 1 of 3
    /// tasks". Returns empty if the condition is met.
    Optional<String> describeUnmet(String name, Condition condition) {
        return switch (condition) {
            case SERVICE_STARTED ->
                describeShortfall(started, required).map(count -> PlacementText.AWAITS_START.format(name, count));
            case SERVICE_HEALTHY ->
                describeShortfall(running, required).map(count -> PlacementText.AWAITS_HEALTH.format(name, count));
            case SERVICE_COMPLETED_SUCCESSFULLY ->
                isEndless
                        ? Optional.of(PlacementText.AWAITS_ENDLESS.format(name))
                        : describeShortfall(completed, desired)
                                .map(count -> PlacementText.AWAITS_COMPLETION.format(name, count));
        };
    }

    /// Returns a text such as "to start: 1 of 3 tasks", with the last failure; empty if `done` has reached `all`.
    private Optional<String> describeShortfall(long done, long all) {
        if (done >= all) {
            return Optional.empty();
        }
        String ended = failure.map(reason -> "; " + PlacementText.ONE_HAS_FAILED.format(reason))
                .orElse("");
        return Optional.of(PlacementText.TASK_COUNT.format(done, all) + ended);
    }
}
