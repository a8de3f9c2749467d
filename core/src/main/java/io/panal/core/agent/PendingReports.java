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

/// Decides which tasks to report to the leader, and when. Each report costs the managers an entry of the log.
///
/// The states PREPARING and STARTING are reported only if they last, because most are over quickly. Reports at
/// short intervals are collected: the more tasks are starting, the longer the interval. After a pause, a report is
/// sent immediately. The end of a task does not wait for starting tasks, because clients may still be sent to the
/// task that has ended.
final class PendingReports {
    private static final Duration STEP_LASTS = Duration.ofMillis(200);
    private static final Duration SPACING = Duration.ofMillis(40);
    private static final Duration SPACING_FOR_EACH = Duration.ofMillis(3);
    private static final Duration LARGEST_SPACING = Duration.ofMillis(160);

    /// @param urgent whether to use the shortest interval, regardless of starting tasks
    private record Due(Instant at, boolean urgent) {
        Due merge(Due other) {
            return new Due(at.isBefore(other.at) ? at : other.at, urgent || other.urgent);
        }
    }

    private final TreeMap<Id<Task>, Due> untold = new TreeMap<>();
    private final TreeSet<Id<Task>> onTheirWay = new TreeSet<>();
    private Instant lastTold = Instant.EPOCH;

    void add(Id<Task> task, TaskStatus status) {
        boolean step = isTransient(status.state());
        if (step) {
            onTheirWay.add(task);
        } else {
            onTheirWay.remove(task);
        }
        Instant at = step ? status.timestamp().plus(STEP_LASTS) : status.timestamp();
        untold.merge(task, new Due(at, status.state().isTerminal()), Due::merge);
    }

    private static boolean isTransient(TaskState state) {
        return state == TaskState.PREPARING || state == TaskState.STARTING;
    }

    void remove(Id<Task> task) {
        untold.remove(task);
        onTheirWay.remove(task);
    }

    /// Forgets everything, for a new session.
    void clear() {
        untold.clear();
        onTheirWay.clear();
        lastTold = Instant.EPOCH;
    }

    /// Adjusts all times after a jump of the agent's time.
    void onClockJump(Duration by) {
        untold.replaceAll((_, due) -> new Due(due.at().plus(by), due.urgent()));
        lastTold = lastTold.plus(by);
    }

    /// When [#takeDue] will return something; empty if there is nothing to report.
    Optional<Instant> dueAt() {
        return untold.values().stream().map(this::earliestSendTime).min(Instant::compareTo);
    }

    private Instant earliestSendTime(Due due) {
        Instant spaced = lastTold.plus(due.urgent() ? SPACING : batchInterval());
        return due.at().isBefore(spaced) ? spaced : due.at();
    }

    private Duration batchInterval() {
        Duration desired = SPACING_FOR_EACH.multipliedBy(onTheirWay.size());
        Duration most = desired.compareTo(LARGEST_SPACING) < 0 ? desired : LARGEST_SPACING;
        return most.compareTo(SPACING) < 0 ? SPACING : most;
    }

    /// The tasks to report now.
    List<Id<Task>> takeDue(Instant now) {
        if (untold.values().stream().allMatch(due -> earliestSendTime(due).isAfter(now))) {
            return List.of();
        }
        List<Id<Task>> taken = untold.entrySet().stream()
                .filter(each -> !each.getValue().at().isAfter(now))
                .map(Map.Entry::getKey)
                .toList();
        taken.forEach(untold::remove);
        lastTold = now;
        return taken;
    }
}
