package io.panal.api.condition;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/// The tasks of one slot of a service, or of one node for a global service.
///
/// @param key the slot's number, or the node's ID
/// @param tasks the tasks, newest first; never empty
/// @param crashes the number of tasks in a row that crashed before the [#head]
/// @param isCounted whether `crashes` includes the tasks that the swarm has deleted
/// @param isLooping whether these crashes are a loop that has not ended
public record Replica(String key, List<TaskFacts> tasks, int crashes, boolean isCounted, boolean isLooping) {
    /// Orders slots by number, and nodes by ID.
    static final Comparator<Replica> BY_KEY =
            Comparator.comparingInt((Replica replica) -> replica.key.length()).thenComparing(Replica::key);

    public Replica {
        tasks = tasks.stream().sorted(TaskFacts.NEWEST_FIRST).toList();
    }

    /// Returns the newest task that should run, or else the newest task.
    TaskFacts head() {
        return tasks.stream().filter(TaskFacts::isDesired).findFirst().orElse(tasks.getFirst());
    }

    boolean isDesired() {
        return head().isDesired();
    }

    boolean isRunning() {
        return tasks.stream().anyMatch(TaskFacts::isRunning);
    }

    /// Returns whether the last task has ended by itself, and the restart policy allows no other.
    boolean isGivenUp() {
        return !isDesired() && head().hasEndedByItself();
    }

    /// Returns whether the last task has completed, and the restart policy allows no other.
    boolean isFinished() {
        return isGivenUp() && head().isComplete();
    }

    /// Returns whether the last task has failed, and the restart policy allows no other.
    boolean hasFailed() {
        return isGivenUp() && head().hasFailed();
    }

    /// Returns the crashed tasks that the swarm still has, newest first.
    List<TaskFacts> crashedTasks() {
        return tasks.stream()
                .skip(tasks.indexOf(head()) + 1L)
                .takeWhile(TaskFacts::hasEndedByItself)
                .limit(crashes)
                .toList();
    }

    /// Returns the replica with only the tasks of the present spec; empty if it has none.
    Optional<Replica> findCurrent() {
        List<TaskFacts> current = tasks.stream().filter(TaskFacts::isCurrent).toList();
        return current.isEmpty()
                ? Optional.empty()
                : Optional.of(new Replica(key, current, head().isCurrent() ? crashes : 0, isCounted, isLooping));
    }
}
