package io.panal.core.health;

import io.panal.api.condition.CrashLoop;
import io.panal.api.model.Service;
import io.panal.api.model.Task;
import io.panal.api.model.TaskSpec.RestartPolicy;
import io.panal.api.model.TaskState;
import io.panal.core.store.View;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/// Detects services that should be serving but have no ready task. The outage's start is derived from the tasks,
/// and so survives a leader change.
final class Outages {
    /// The time for which a service may lack a ready task before an outage is reported. A task that has been
    /// crashing must also run this long to count as recovered.
    private static final Duration GRACE = Duration.ofSeconds(30);
    /// Docker's default restart delay; a longer delay suggests a command that runs periodically.
    private static final Duration DEFAULT_RESTART_DELAY = Duration.ofSeconds(5);

    private Outages() {}

    /// Returns whether a service has a running task that can be assumed to serve clients.
    static boolean hasReadyTask(Service service, View view) {
        return view.tasksOf(service.id()).stream().anyMatch(task -> isReady(task, view));
    }

    /// Returns whether a service has a ready task that is not in a crash loop. A task that runs for a few seconds
    /// between crashes must not lower the problem's severity.
    static boolean hasSteadyTask(Service service, Observation observation) {
        return observation.view().tasksOf(service.id()).stream()
                .filter(task -> isReady(task, observation.view()))
                .anyMatch(task -> !CrashLoop.isLoop(task.pace().crashes())
                        || observation.hasLasted(task.status().timestamp(), GRACE));
    }

    /// Returns whether a task counts as serving for outage detection: the task should run and is running. A task
    /// on a down node counts only if the task's lease was extended to cover a planned daemon stop.
    private static boolean isReady(Task task, View view) {
        return task.isDesired()
                && task.status().state() == TaskState.RUNNING
                && task.nodeId()
                        .flatMap(view.nodes()::find)
                        .filter(node -> node.isDown() && !task.hasExtendedLease())
                        .isEmpty();
    }

    /// Returns the time since which a service has had no ready task.
    ///
    /// @return empty during the first 30 s, and for a job, a completed command, or a service that is scaled to
    ///     zero
    static Optional<Instant> findOutageStart(Service service, Observation observation) {
        View view = observation.view();
        if (service.jobStatus().isPresent() || hasReadyTask(service, view)) {
            return Optional.empty();
        }
        List<Task> tasks = view.tasksOf(service.id()).stream()
                .filter(task -> task.desiredState().compareTo(TaskState.REMOVE) < 0)
                .toList();
        if (tasks.stream().noneMatch(Task::isDesired) || isPeriodic(tasks, view)) {
            return Optional.empty();
        }
        boolean hasHistory = tasks.stream().anyMatch(Task::isEnded);
        Instant lastStarted = tasks.stream()
                .flatMap(task -> task.pace().runningSince().stream())
                .max(Comparator.naturalOrder())
                .orElse(Instant.MIN);
        Instant lastStopped = tasks.stream()
                .filter(task -> task.pace().runningSince().isPresent())
                .map(task ->
                        task.isEnded() ? task.status().timestamp() : task.meta().updatedAt())
                .max(Comparator.naturalOrder())
                .orElse(Instant.MIN);
        return tasks.stream()
                .filter(task -> task.pace().runningSince().isEmpty())
                .filter(task -> task.isDesired() || task.meta().createdAt().isAfter(lastStarted))
                .map(task -> hasHistory ? task.meta().createdAt() : dueAt(task, view))
                .min(Comparator.naturalOrder())
                .map(firstAttempt -> firstAttempt.isAfter(lastStopped) ? firstAttempt : lastStopped)
                .filter(begin -> observation.hasLasted(begin, GRACE));
    }

    /// Estimates when a service's outage began if no earlier task is on record, by returning the time when this
    /// task was due to run.
    ///
    /// A long restart delay is treated as an intended pause. With a task history limit below 2, the previous
    /// task's outcome is unknown.
    private static Instant dueAt(Task task, View view) {
        RestartPolicy policy = view.revisionOf(task).spec().restart();
        Instant created = task.meta().createdAt();
        boolean mayRepeat =
                hasLongDelay(task, view) && !policy.condition().equals(Optional.of(RestartPolicy.Condition.ON_FAILURE));
        return mayRepeat ? task.pace().startAfter().orElse(created) : created;
    }

    /// Returns whether a service is pausing between runs: the last task completed, and the restart delay is long.
    private static boolean isPeriodic(List<Task> tasks, View view) {
        return tasks.stream()
                .filter(Task::isEnded)
                .max(Comparator.comparing(task -> task.status().timestamp()))
                .filter(last -> last.status().state() == TaskState.COMPLETE && hasLongDelay(last, view))
                .isPresent();
    }

    /// Returns whether a task's restart delay exceeds the default, which suggests a periodic command rather than
    /// an outage. Before Swarm had jobs, users ran periodic commands through long restart delays.
    static boolean hasLongDelay(Task task, View view) {
        return view.revisionOf(task)
                .spec()
                .restart()
                .delay()
                .filter(delay -> delay.compareTo(DEFAULT_RESTART_DELAY) > 0)
                .isPresent();
    }
}
