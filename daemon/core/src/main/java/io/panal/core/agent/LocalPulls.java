package io.panal.core.agent;

import io.panal.api.model.Id;
import io.panal.api.model.Task;
import io.panal.api.model.TaskStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/// Schedules image pulls on this node ahead of time, for the tasks that will replace the node's current tasks. A
/// failed pull is retried as long as the leader requests the pull.
final class LocalPulls {
    /// The pause before a failed image pre-pull is retried.
    private static final Duration RETRY_DELAY = Duration.ofSeconds(15);

    /// The images that the leader wants pre-pulled, by the ID of the task to be replaced.
    private final TreeMap<Id<Task>, Assignment.Pull> requests = new TreeMap<>();
    /// The scheduled time of each task's next image pull attempt.
    private final TreeMap<Id<Task>, Instant> startTimes = new TreeMap<>();

    /// The last pull result of each task. A result outlives the request, because the scheduler reads the result of
    /// a stopped task.
    private final TreeMap<Id<Task>, TaskStatus.Pull> results = new TreeMap<>();

    /// Applies the leader's request to pre-pull the image for a task's replacement. A new or changed request is
    /// scheduled at once; an empty request cancels the pending pull.
    void updateRequest(Id<Task> task, Optional<Assignment.Pull> request, Instant now) {
        if (request.isEmpty()) {
            requests.remove(task);
            startTimes.remove(task);
        } else if (!request.get().equals(requests.put(task, request.get()))) {
            startTimes.put(task, now);
        }
    }

    /// Records a pull's result, and schedules a retry after a failure. The result of an outdated request is
    /// ignored.
    ///
    /// @return whether the result has changed and must be reported to the leader
    boolean onPullFinished(Id<Task> task, TaskStatus.Pull result, Instant now) {
        Assignment.Pull request = requests.get(task);
        if (request == null || !request.id().equals(result.id())) {
            return false;
        }
        if (result.failure().isPresent()) {
            startTimes.put(task, now.plus(RETRY_DELAY));
        }
        return !result.equals(results.put(task, result));
    }

    /// Returns the latest result of the image pre-pull for a task's replacement, if any.
    Optional<TaskStatus.Pull> resultOf(Id<Task> task) {
        return Optional.ofNullable(results.get(task));
    }

    /// Discards a removed task's image pull request and result.
    void forget(Id<Task> task) {
        requests.remove(task);
        startTimes.remove(task);
        results.remove(task);
    }

    /// Returns the time of the next scheduled image pull, if any.
    Optional<Instant> dueAt() {
        return startTimes.values().stream().min(Instant::compareTo);
    }

    /// Returns the pulls that are due to start, and removes those pulls from the schedule.
    List<AgentEffect.Pull> takeDue(Instant now) {
        List<AgentEffect.Pull> due = requests.entrySet().stream()
                .filter(entry ->
                        !startTimes.getOrDefault(entry.getKey(), Instant.MAX).isAfter(now))
                .map(entry -> new AgentEffect.Pull(entry.getKey(), entry.getValue()))
                .toList();
        due.forEach(pull -> startTimes.remove(pull.task()));
        return due;
    }
}
