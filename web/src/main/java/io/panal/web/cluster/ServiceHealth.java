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

/// Describes what a service's tasks do. Whether that is a problem, the leader decides, unless it is Docker's.
///
/// Only the result for a service with [#failures] changes with time alone.
final class ServiceHealth {
    /// A failure that has been made good is told for this long.
    private static final Duration FAILURE_RETENTION = Duration.ofMinutes(10);
    /// A task that is created so soon after its service is the first of its slot.
    private static final Duration FIRST_TASK_WINDOW = Duration.ofSeconds(2);

    private final JsonObject service;
    private final DownNodes down;
    private final Instant now;
    private final List<TaskSlot> slots;

    /// @param isAtLeast whether the swarm may have forgotten earlier ones
    /// @param last empty if the swarm keeps no ended tasks
    record Failures(long count, boolean isAtLeast, Instant at, Optional<ListedTask> last) {
        Failures merge(Failures other) {
            Failures later = at.isAfter(other.at) ? this : other;
            return new Failures(count + other.count, isAtLeast || other.isAtLeast, later.at, later.last);
        }
    }

    /// @param tasks all tasks of the service, including ended ones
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

    /// Replicas, or a job's completions. Unlike in `service ls`, a global service still wants its task on a node
    /// that is down, and one that was given up: otherwise the loss would read as `2/2`.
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

    /// The slots with a task that runs on a node that answers.
    long runningCount() {
        return count(this::hasRunningTask);
    }

    long completedCount() {
        return isJob() ? count(slot -> slot.head().hasState("complete")) : 0;
    }

    private boolean hasRunningTask(TaskSlot slot) {
        return slot.tasks().stream().anyMatch(task -> task.isDesired() && task.hasState("running") && !down.isStranded(task));
    }

    private long count(Predicate<TaskSlot> filter) {
        return slots.stream().filter(filter).count();
    }

    private boolean any(Predicate<TaskSlot> filter) {
        return slots.stream().anyMatch(filter);
    }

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
            default -> desiredCount() > 0 && runningCount() >= desiredCount() ? ServiceCondition.HEALTHY : conditionWithMissingTasks();
        };
    }

    private ServiceCondition conditionWithMissingTasks() {
        if (desiredCount() == 0 || any(slot -> slot.head().isBlocked())) {
            return ServiceCondition.WAITING;
        }
        // Before there were jobs, people ran a command once with a restart policy of `none` or `on-failure`.
        if (count(TaskSlot::isGivenUp) >= desiredCount() && !any(slot -> slot.head().isDesired())) {
            return any(slot -> slot.head().hasFailed()) ? ServiceCondition.FAILED : ServiceCondition.COMPLETED;
        }
        return any(slot -> !hasRunningTask(slot) && hasLostTask(slot)) ? ServiceCondition.DEGRADED : ServiceCondition.STARTING;
    }

    /// Whether the newest task, or the one that it replaces, has ended by itself or lost its node.
    private boolean hasLostTask(TaskSlot slot) {
        return slot.tasks().stream()
                .limit(2)
                .anyMatch(task -> task.hasEndedByItself() || down.all().contains(task.node()));
    }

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

    /// The failures of the last minutes, and older ones from which the service has not recovered.
    Optional<Failures> failures() {
        boolean isLacking = (isJob() ? completedCount() : runningCount()) < desiredCount();
        return slots.stream()
                .flatMap(slot -> failures(slot, isLacking).stream())
                .reduce(Failures::merge);
    }

    private Optional<Failures> failures(TaskSlot slot, boolean isLacking) {
        boolean isLooping = slot.isCrashLooping(now);
        List<ListedTask> failed = new ArrayList<>(isLooping ? slot.crashedTasks() : List.of());
        if (!isLooping) {
            boolean isUnrecovered = isLacking && slot.isGivenUp();
            slot.tasks().stream()
                    .filter(task -> task.hasFailed()
                            && (isUnrecovered || task.since().plus(FAILURE_RETENTION).isAfter(now)))
                    .forEach(failed::add);
        }
        if (failed.isEmpty() && !isLooping) {
            return Optional.empty();
        }
        ListedTask oldest = slot.tasks().getLast();
        Instant begin = ListedTask.time(service, service.has("JobStatus") ? "JobStatus.LastExecution" : "CreatedAt");
        boolean isHistoryTruncated = failed.contains(oldest) && oldest.createdAt().isAfter(begin.plus(FIRST_TASK_WINDOW));
        Optional<ListedTask> last = failed.stream().max(Comparator.comparing(ListedTask::since));
        return Optional.of(new Failures(
                Math.max(failed.size(), slot.hasLeaderCrashCount() ? slot.crashCount() : 0),
                isHistoryTruncated && !slot.hasLeaderCrashCount(),
                last.map(ListedTask::since).orElse(slot.head().createdAt()),
                last));
    }
}
