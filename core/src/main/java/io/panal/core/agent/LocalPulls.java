package io.panal.core.agent;

import io.panal.core.model.Id;
import io.panal.core.model.Task;
import io.panal.core.model.TaskStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/// The pulls that this node makes for the successors of its tasks. A failed one is repeated while it is ordered.
final class LocalPulls {
    private static final Duration RETRY_DELAY = Duration.ofSeconds(15);

    private final TreeMap<Id<Task>, Assignment.Pull> requests = new TreeMap<>();
    private final TreeMap<Id<Task>, Instant> startTimes = new TreeMap<>();

    /// They outlast their requests, because the scheduler reads that of a task that has stopped.
    private final TreeMap<Id<Task>, TaskStatus.Pull> results = new TreeMap<>();

    void updateRequest(Id<Task> task, Optional<Assignment.Pull> request, Instant now) {
        if (request.isEmpty()) {
            requests.remove(task);
            startTimes.remove(task);
        } else if (!request.get().equals(requests.put(task, request.get()))) {
            startTimes.put(task, now);
        }
    }

    /// @return whether the leader must be told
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

    Optional<TaskStatus.Pull> resultOf(Id<Task> task) {
        return Optional.ofNullable(results.get(task));
    }

    void forget(Id<Task> task) {
        requests.remove(task);
        startTimes.remove(task);
        results.remove(task);
    }

    Optional<Instant> dueAt() {
        return startTimes.values().stream().min(Instant::compareTo);
    }

    /// The pulls to begin now.
    List<AgentEffect.Pull> takeDue(Instant now) {
        List<AgentEffect.Pull> due = requests.entrySet().stream()
                .filter(entry -> !startTimes.getOrDefault(entry.getKey(), Instant.MAX).isAfter(now))
                .map(entry -> new AgentEffect.Pull(entry.getKey(), entry.getValue()))
                .toList();
        due.forEach(pull -> startTimes.remove(pull.task()));
        return due;
    }
}
