package io.panal.client.progress;

import io.panal.client.text.Text;
import io.panal.client.view.TaskView;
import java.util.Comparator;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Ranks the Engine API's task states in lifecycle order, to compare tasks and draw progress bars.
final class TaskStateRanks {
    /// The position of the state `running` in a task's lifecycle. All higher ranks are terminal states.
    static final int RUNNING = 9;
    /// The position of the state `complete` in a task's lifecycle.
    static final int COMPLETE = 10;

    /// Orders tasks by actual state, the earliest lifecycle state first.
    static final Comparator<TaskView> BY_STATE = Comparator.comparingInt(TaskStateRanks::actualRank);
    /// Orders tasks by desired state and then by actual state, the earliest lifecycle state first.
    static final Comparator<TaskView> BY_DESIRED_STATE =
            Comparator.comparingInt(TaskStateRanks::desiredRank).thenComparing(BY_STATE);

    private static final int STATE_COLUMN_WIDTH = 9;
    /// The number of characters to which a task's error is truncated in a progress line.
    private static final int ERROR_LENGTH_MAX = 75;

    private TaskStateRanks() {}

    /// Returns a task state's position in the lifecycle, from 1 for `new`; 0 for an unknown state.
    static int rank(String state) {
        return switch (state) {
            case "new" -> 1;
            case "allocated" -> 2;
            case "pending" -> 3;
            case "assigned" -> 4;
            case "accepted" -> 5;
            case "preparing" -> 6;
            case "ready" -> 7;
            case "starting" -> 8;
            case "running" -> RUNNING;
            case "complete" -> COMPLETE;
            case "shutdown" -> 11;
            case "failed" -> 12;
            case "rejected" -> 13;
            default -> 0;
        };
    }

    /// Returns the lifecycle position of the task's desired state; 0 for an unknown state.
    static int desiredRank(TaskView task) {
        return rank(task.desiredStateWord());
    }

    /// Returns the lifecycle position of the task's current state; 0 for an unknown state.
    static int actualRank(TaskView task) {
        return rank(task.stateWord());
    }

    /// Returns whether this client recognizes both the desired and the current state of the task.
    static boolean hasKnownStates(TaskView task) {
        return desiredRank(task) != 0 && actualRank(task) != 0;
    }

    /// Returns whether the task runs and is not being stopped.
    static boolean isRunning(TaskView task) {
        return desiredRank(task) <= RUNNING && actualRank(task) == RUNNING;
    }

    /// Updates a task's progress line with the task's error, or else with the state and a progress bar.
    ///
    /// @param includesEnded whether to show the state of a stopping or terminated task too
    static void showTask(ProgressDisplay display, String name, TaskView task, boolean includesEnded) {
        String error = task.error();
        if (!error.isEmpty()) {
            display.updateLine(name, Text.truncate(error.replace('\n', ' '), ERROR_LENGTH_MAX));
            return;
        }
        if (includesEnded || (desiredRank(task) <= RUNNING && actualRank(task) <= RUNNING)) {
            String state = task.stateWord();
            display.updateBar(
                    name,
                    state + " ".repeat(Math.max(0, STATE_COLUMN_WIDTH - state.length())),
                    actualRank(task),
                    RUNNING);
        }
    }

    /// Updates the summary line, such as `overall progress: 2 out of 3 tasks`.
    static void showOverallProgress(ProgressDisplay display, int running, long desired, boolean rollback) {
        String start = rollback ? "rolling back update: " : "";
        display.updateLine("overall progress", start + running + " out of " + desired + " tasks");
    }

    /// Selects one task for each slot or node, sorted by that key. Ignores tasks with an unknown state.
    ///
    /// @param preference the order of preference among the tasks with the same key
    static <P extends Comparable<P>> Map<P, TaskView> selectOnePerKey(
            Stream<TaskView> tasks, Function<TaskView, P> keyOf, Comparator<TaskView> preference) {
        return tasks.filter(TaskStateRanks::hasKnownStates)
                .collect(Collectors.toMap(keyOf, task -> task, BinaryOperator.minBy(preference), TreeMap::new));
    }
}
