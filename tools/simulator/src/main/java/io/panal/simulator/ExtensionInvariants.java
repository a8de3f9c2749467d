package io.panal.simulator;

import io.panal.api.model.Service;
import io.panal.api.model.Service.JobStatus;
import io.panal.api.model.ServiceExtensions.Condition;
import io.panal.api.model.ServiceExtensions.Dependency;
import io.panal.api.model.ServiceExtensions.Schedule;
import io.panal.api.model.ServiceSpec.Mode;
import io.panal.api.model.Task;
import io.panal.api.model.TaskState;
import io.panal.api.model.TaskStatus;
import io.panal.api.schedule.Cron;
import io.panal.core.store.View;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;

/// Checks the invariants of Panal's extensions to Docker's service spec: start dependencies and job schedules.
final class ExtensionInvariants {
    private ExtensionInvariants() {}

    /// Checks that the first task of a service version gets a node only after the required `depends_on` services
    /// are ready. Every replica of such a service must meet the dependency's condition.
    static void checkDependenciesRunFirst(View before, Task task, View after) {
        boolean isFirst = task.status().state() == TaskState.ASSIGNED
                && before.tasksFrom(task.origin().revision()).stream().noneMatch(Task::isAssigned);
        if (!isFirst) {
            return;
        }
        Map<String, Dependency> dependencies = after.services()
                .find(task.serviceId())
                // A rollback returns to a version that has run, though the history may have lost its tasks.
                .filter(service -> !service.isRolledBack())
                .map(service -> service.spec().extensions().dependsOn())
                .orElse(Map.of());
        dependencies.forEach((name, dependency) -> {
            if (dependency.isRequired() && !isDependencySatisfied(name, dependency.condition(), after)) {
                throw new InvariantViolation(
                        "what a task depends on runs first: task %s of %s has a node, and %s does not run"
                                .formatted(task.id(), task.serviceId(), name));
            }
        });
    }

    /// Returns whether all desired replicas of the named service meet a `depends_on` condition.
    private static boolean isDependencySatisfied(String name, Condition condition, View view) {
        Optional<Service> service = view.serviceNamed(name);
        long desired = service.map(Service::spec)
                .map(spec -> spec.mode() instanceof Mode.Replicated replicated ? replicated.count() : 1L)
                .orElse(Long.MAX_VALUE);
        return service.stream()
                        .flatMap(parent -> view.tasksOf(parent.id()).stream())
                        .filter(task -> satisfies(task.status(), condition))
                        .count()
                >= desired;
    }

    /// Returns whether a task meets a `depends_on` condition: started, healthy or completed.
    private static boolean satisfies(TaskStatus status, Condition condition) {
        TaskState state = status.state();
        return switch (condition) {
            case SERVICE_STARTED ->
                (state == TaskState.STARTING && status.hasProcess())
                        || state == TaskState.RUNNING
                        || state == TaskState.COMPLETE;
            case SERVICE_HEALTHY -> state == TaskState.RUNNING;
            case SERVICE_COMPLETED_SUCCESSFULLY -> state == TaskState.COMPLETE;
        };
    }

    /// Checks that a scheduled job starts a new run only after a time of the cron schedule has passed, and only
    /// once for that time. A forced update is exempt.
    static void checkScheduledRunIsDue(Service previous, Service current) {
        Optional<Schedule> schedule = current.spec().extensions().schedule();
        boolean isForced = previous.spec().taskTemplate().forceUpdate()
                != current.spec().taskTemplate().forceUpdate();
        if (schedule.isEmpty() || isForced || iteration(previous) == iteration(current)) {
            return;
        }
        Instant from = scheduleHandledUntil(previous);
        Instant to = scheduleHandledUntil(current);
        Cron cron = Cron.of(schedule.get().cron(), schedule.get().timeZone());
        if (iteration(current) != iteration(previous) + 1
                || cron.next(from).filter(time -> !time.isAfter(to)).isEmpty()) {
            throw new InvariantViolation(
                    "a scheduled run has its time: service %s runs for the time %d, and none was between %s and %s"
                            .formatted(current.spec().name(), iteration(current), from, to));
        }
    }

    /// Returns the number of a job's current run, or 0 for other services.
    private static long iteration(Service service) {
        return service.jobStatus().map(JobStatus::jobIteration).orElse(0L);
    }

    /// Returns the time up to which the leader has processed a job's cron schedule; the epoch if never.
    private static Instant scheduleHandledUntil(Service service) {
        return service.jobStatus().flatMap(JobStatus::settledUntil).orElse(Instant.EPOCH);
    }
}
