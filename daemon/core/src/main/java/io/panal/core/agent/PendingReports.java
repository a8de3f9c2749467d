package io.panal.core.agent;

import io.panal.api.model.Id;
import io.panal.api.model.Task;
import io.panal.api.model.TaskState;
import io.panal.api.model.TaskStatus;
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
    /// The delay before PREPARING or STARTING is reported to the leader, so that a quick start skips these
    /// reports.
    private static final Duration TRANSIENT_STATE_DELAY = Duration.ofMillis(200);
    /// The minimum time between two batches of task status reports to the leader.
    private static final Duration INTERVAL_MIN = Duration.ofMillis(40);
    /// The delay between task status reports, per task that is currently starting. The more tasks start at once,
    /// the longer reports are batched.
    private static final Duration INTERVAL_PER_STARTING_TASK = Duration.ofMillis(3);
    /// Caps the batching interval of task status reports, however many tasks are starting.
    private static final Duration INTERVAL_MAX = Duration.ofMillis(160);

    /// The earliest time at which a task's status is reported to the leader.
    ///
    /// @param urgent whether to use the shortest batching interval, even while other tasks are starting
    private record Due(Instant at, boolean urgent) {
        /// Combines two pending reports of a task: the earlier time applies, and the result is urgent if
        /// either report is.
        Due merge(Due other) {
            return new Due(at.isBefore(other.at) ? at : other.at, urgent || other.urgent);
        }
    }

    /// The due time of each task's status that has not been sent to the leader yet.
    private final TreeMap<Id<Task>, Due> unreported = new TreeMap<>();
    /// The tasks that are preparing or starting. The number of these tasks determines how long status reports to
    /// the leader are batched.
    private final TreeSet<Id<Task>> startingTasks = new TreeSet<>();
    /// The time at which the previous batch of task statuses was sent to the leader.
    private Instant lastReportAt = Instant.EPOCH;

    /// Schedules a task's changed status to be reported to the leader.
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

    /// Returns whether a task state usually passes quickly: PREPARING or STARTING.
    private static boolean isTransient(TaskState state) {
        return state == TaskState.PREPARING || state == TaskState.STARTING;
    }

    /// Discards the unsent status report of a removed task.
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

    /// Returns when a task status report may be sent to the leader: once the report is due, and the minimum
    /// interval since the previous batch has passed.
    private Instant earliestSendTime(Due due) {
        Instant spaced = lastReportAt.plus(due.urgent() ? INTERVAL_MIN : batchInterval());
        return due.at().isBefore(spaced) ? spaced : due.at();
    }

    /// Returns the current pause between status reports, which grows with the number of starting tasks.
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
