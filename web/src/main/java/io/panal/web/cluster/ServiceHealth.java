package io.panal.web.cluster;

import io.panal.client.json.JsonObject;
import io.panal.core.model.Label;
import io.panal.core.model.Settings;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/// Derives a service's status, task counts and recent failures from the tasks, for the dashboard. Whether the
/// status is a problem is decided by the leader, except in a Docker swarm.
///
/// Only the result for a service with [#failures] can change through time alone.
final class ServiceHealth {
    /// The time for which a task failure is still shown although the service has recovered.
    private static final Duration FAILURE_RETENTION = Duration.ofMinutes(10);
    /// The threshold for detecting that a replica's task history was truncated. A service's first tasks appear
    /// within this time after the service's creation, so a later oldest task is not the first.
    private static final Duration FIRST_TASK_WINDOW = Duration.ofSeconds(2);

    /// The service as returned by the Engine API.
    private final JsonObject service;
    /// The nodes that are down, whose tasks do not count as running.
    private final DownNodes down;
    /// The current time, for computing the age of task failures.
    private final Instant now;
    /// The task history of each replica, or of each node for a global service.
    private final List<TaskSlot> slots;

    /// A summary of failed tasks.
    ///
    /// @param isAtLeast whether `count` is only a lower bound, because the swarm may have deleted older tasks
    /// @param at the time of the latest failure
    /// @param last the latest failed task; empty if the swarm retains no terminated tasks
    record Failures(long count, boolean isAtLeast, Instant at, Optional<ListedTask> last) {
        /// Combines two summaries of failed tasks, by adding the counts and keeping the latest failure.
        Failures merge(Failures other) {
            Failures later = at.isAfter(other.at) ? this : other;
            return new Failures(count + other.count, isAtLeast || other.isAtLeast, later.at, later.last);
        }
    }

    /// Groups a service's tasks into slots, ignoring earlier job iterations and tasks marked for removal.
    ///
    /// @param tasks all tasks of the service, including terminated tasks
    ServiceHealth(JsonObject service, Collection<ListedTask> tasks, DownNodes down, Instant now) {
        this.service = service;
        this.down = down;
        this.now = now;
        long run = service.number("JobStatus.JobIteration.Index");
        this.slots = TaskSlot.of(
                service,
                tasks.stream()
                        .filter(task -> task.json().number("JobIteration.Index") == run)
                        .filter(task -> !task.json().text("DesiredState").equals("remove"))
                        .toList());
    }

    private boolean isJob() {
        return service.has("Spec.Mode.ReplicatedJob") || service.has("Spec.Mode.GlobalJob");
    }

    /// Returns the desired number of replicas, or of a job's completions.
    ///
    /// Unlike `service ls`, a global service still counts a task on a down node, and a task that is no longer
    /// restarted. The loss would otherwise be displayed as `2/2`.
    long desiredCount() {
        JsonObject mode = service.tree("Spec.Mode");
        if (mode.has("Replicated")) {
            return mode.number("Replicated.Replicas");
        }
        if (mode.has("ReplicatedJob")) {
            return mode.has("ReplicatedJob.TotalCompletions")
                    ? mode.number("ReplicatedJob.TotalCompletions")
                    : Math.max(1, mode.number("ReplicatedJob.MaxConcurrent"));
        }
        return count(slot -> slot.head().isDesired()
                || slot.isGivenUp()
                || (!isJob() && down.undrained().contains(slot.head().node())));
    }

    /// Returns the number of slots with a running task on a reachable node.
    long runningCount() {
        return count(this::hasRunningTask);
    }

    /// Returns the number of a job's successfully completed tasks, or 0 for other services.
    long completedCount() {
        return isJob() ? count(slot -> slot.head().hasState("complete")) : 0;
    }

    /// Returns whether a replica has a current, running task on a node that is not down.
    private boolean hasRunningTask(TaskSlot slot) {
        return slot.tasks().stream()
                .anyMatch(task -> task.isDesired() && task.hasState("running") && !down.isStranded(task));
    }

    /// Counts the service's replicas (task slots) that match the filter.
    private long count(Predicate<TaskSlot> filter) {
        return slots.stream().filter(filter).count();
    }

    /// Returns whether any of the service's replicas (task slots) matches the filter.
    private boolean any(Predicate<TaskSlot> filter) {
        return slots.stream().anyMatch(filter);
    }

    /// Derives the service's one-word status for the dashboard, such as healthy, updating or crashing.
    ServiceCondition condition() {
        if (any(slot -> slot.isCrashLooping(now))) {
            return ServiceCondition.CRASHING;
        }
        if (isJob()) {
            return jobCondition();
        }
        if (service.has("Spec.Mode.Replicated") && desiredCount() == 0) {
            return Settings.ofService(service.strings("Spec.Labels"))
                                    .scalePolicy()
                                    .isPresent()
                            && !service.isTrue("Stopped")
                    ? ServiceCondition.ASLEEP
                    : ServiceCondition.STOPPED;
        }
        return switch (service.text("UpdateStatus.State")) {
            case "paused", "rollback_paused" -> ServiceCondition.PAUSED;
            case "updating", "rollback_started" ->
                any(slot -> slot.head().isBlocked()) ? ServiceCondition.WAITING : ServiceCondition.UPDATING;
            default ->
                desiredCount() > 0 && runningCount() >= desiredCount()
                        ? ServiceCondition.HEALTHY
                        : conditionWithMissingTasks();
        };
    }

    /// Chooses the dashboard status of a service with too few running tasks: waiting, starting, degraded, failed
    /// or completed.
    private ServiceCondition conditionWithMissingTasks() {
        if (desiredCount() == 0 || any(slot -> slot.head().isBlocked())) {
            return ServiceCondition.WAITING;
        }
        // Before there were jobs, people ran a command once with a restart policy of `none` or `on-failure`.
        if (count(TaskSlot::isGivenUp) >= desiredCount()
                && !any(slot -> slot.head().isDesired())) {
            return any(slot -> slot.head().hasFailed()) ? ServiceCondition.FAILED : ServiceCondition.COMPLETED;
        }
        return any(slot -> !hasRunningTask(slot) && hasLostTask(slot))
                ? ServiceCondition.DEGRADED
                : ServiceCondition.STARTING;
    }

    /// Returns whether the slot's newest task or the preceding task has exited without being stopped, or is on a
    /// down node.
    private boolean hasLostTask(TaskSlot slot) {
        return slot.tasks().stream()
                .limit(2)
                .anyMatch(task -> task.hasEndedByItself() || down.all().contains(task.node()));
    }

    /// Derives a job's dashboard status, such as running, scheduled, completed or failed.
    private ServiceCondition jobCondition() {
        boolean isScheduled = service.strings("Spec.Labels").containsKey(Label.SCHEDULE.key());
        if (any(slot -> slot.isGivenUp() && slot.head().hasFailed())) {
            return ServiceCondition.FAILED;
        }
        if (any(slot -> slot.head().isBlocked())) {
            return ServiceCondition.WAITING;
        }
        if (any(slot -> slot.head().isDesired() && down.isStranded(slot.head()))) {
            return ServiceCondition.DEGRADED;
        }
        if (isScheduled && !any(slot -> slot.head().isDesired() && !slot.head().hasState("complete"))) {
            return ServiceCondition.SCHEDULED;
        }
        if (desiredCount() == 0 && service.has("Spec.Mode.GlobalJob")) {
            return ServiceCondition.WAITING;
        }
        return completedCount() >= desiredCount() ? ServiceCondition.COMPLETED : ServiceCondition.RUNNING;
    }

    /// Summarizes the task failures of the last ten minutes, and older failures from which the service has not
    /// recovered; empty if there are none.
    Optional<Failures> failures() {
        boolean isLacking = (isJob() ? completedCount() : runningCount()) < desiredCount();
        return slots.stream()
                .flatMap(slot -> failures(slot, isLacking).stream())
                .reduce(Failures::merge);
    }

    /// Summarizes one replica's crash loop or recent task failures, if any.
    ///
    /// @param isLacking whether the service has too few tasks, so that old unrecovered failures count too
    private Optional<Failures> failures(TaskSlot slot, boolean isLacking) {
        boolean isLooping = slot.isCrashLooping(now);
        List<ListedTask> failed = new ArrayList<>(isLooping ? slot.crashedTasks() : List.of());
        if (!isLooping) {
            boolean isUnrecovered = isLacking && slot.isGivenUp();
            slot.tasks().stream()
                    .filter(task -> task.hasFailed()
                            && (isUnrecovered
                                    || task.since().plus(FAILURE_RETENTION).isAfter(now)))
                    .forEach(failed::add);
        }
        if (failed.isEmpty() && !isLooping) {
            return Optional.empty();
        }
        ListedTask oldest = slot.tasks().getLast();
        Instant begin = ListedTask.time(service, service.has("JobStatus") ? "JobStatus.LastExecution" : "CreatedAt");
        boolean isHistoryTruncated =
                failed.contains(oldest) && oldest.createdAt().isAfter(begin.plus(FIRST_TASK_WINDOW));
        Optional<ListedTask> last = failed.stream().max(Comparator.comparing(ListedTask::since));
        return Optional.of(new Failures(
                Math.max(failed.size(), slot.hasLeaderCrashCount() ? slot.crashCount() : 0),
                isHistoryTruncated && !slot.hasLeaderCrashCount(),
                last.map(ListedTask::since).orElse(slot.head().createdAt()),
                last));
    }
}
