package io.panal.core.agent;

import io.panal.core.model.Id;
import io.panal.core.model.Task;
import io.panal.core.model.TaskState;
import io.panal.core.model.TaskStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;

/// Batches and delays task status reports to the leader, because each report costs the managers a Raft log entry.
///
/// The states PREPARING and STARTING usually pass quickly, and are reported only after a delay. Reports in quick
/// succession are batched: the more tasks are starting, the longer the interval. After a pause, a report is sent
/// immediately. A task's exit does not wait for starting tasks, because clients may still be routed to the exited
/// task.
final class PendingReports {
    private static final Duration TRANSIENT_STATE_DELAY = Duration.ofMillis(200);
    private static final Duration INTERVAL_MIN = Duration.ofMillis(40);
    private static final Duration INTERVAL_PER_STARTING_TASK = Duration.ofMillis(3);
    private static final Duration INTERVAL_MAX = Duration.ofMillis(160);

    /// The earliest time at which a task's status is reported.
    ///
    /// @param urgent whether to use the shortest interval, regardless of starting tasks
    private record Due(Instant at, boolean urgent) {
        Due merge(Due other) {
            return new Due(at.isBefore(other.at) ? at : other.at, urgent || other.urgent);
        }
    }

    private final TreeMap<Id<Task>, Due> unreported = new TreeMap<>();
    private final TreeSet<Id<Task>> startingTasks = new TreeSet<>();
    private Instant lastReportAt = Instant.EPOCH;

    void add(Id<Task> task, TaskStatus status) {
        boolean isTransient = isTransient(status.state());
        if (isTransient) {
            startingTasks.add(task);
        } else {
            startingTasks.remove(task);
        }
        Instant at = isTransient ? status.timestamp().plus(TRANSIENT_STATE_DELAY) : status.timestamp();
        unreported.merge(task, new Due(at, status.state().isTerminal()), Due::merge);
    }

    private static boolean isTransient(TaskState state) {
        return state == TaskState.PREPARING || state == TaskState.STARTING;
    }

    void remove(Id<Task> task) {
        unreported.remove(task);
        startingTasks.remove(task);
    }

    /// Discards all pending reports, for a new session.
    void clear() {
        unreported.clear();
        startingTasks.clear();
        lastReportAt = Instant.EPOCH;
    }

    /// Shifts all stored times by a jump of the agent's clock.
    void onClockJump(Duration by) {
        unreported.replaceAll((_, due) -> new Due(due.at().plus(by), due.urgent()));
        lastReportAt = lastReportAt.plus(by);
    }

    /// Returns the time at which the next report is due; empty if nothing is pending.
    Optional<Instant> dueAt() {
        return unreported.values().stream().map(this::earliestSendTime).min(Instant::compareTo);
    }

    private Instant earliestSendTime(Due due) {
        Instant spaced = lastReportAt.plus(due.urgent() ? INTERVAL_MIN : batchInterval());
        return due.at().isBefore(spaced) ? spaced : due.at();
    }

    private Duration batchInterval() {
        Duration desired = INTERVAL_PER_STARTING_TASK.multipliedBy(startingTasks.size());
        Duration most = desired.compareTo(INTERVAL_MAX) < 0 ? desired : INTERVAL_MAX;
        return most.compareTo(INTERVAL_MIN) < 0 ? INTERVAL_MIN : most;
    }

    /// Removes and returns the tasks whose status must be reported now.
    List<Id<Task>> takeDue(Instant now) {
        if (unreported.values().stream().allMatch(due -> earliestSendTime(due).isAfter(now))) {
            return List.of();
        }
        List<Id<Task>> taken = unreported.entrySet().stream()
                .filter(entry -> !entry.getValue().at().isAfter(now))
                .map(Map.Entry::getKey)
                .toList();
        taken.forEach(unreported::remove);
        lastReportAt = now;
        return taken;
    }
}
