package io.panal.client.progress;

import io.panal.client.json.JsonObject;
import io.panal.client.text.Text;
import java.util.Comparator;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// A task's states in their order.
final class TaskStateRanks {
    static final int RUNNING = 9;
    static final int COMPLETE = 10;

    /// Prefers the task with the lower state.
    static final Comparator<JsonObject> BY_STATE = Comparator.comparingInt(TaskStateRanks::actual);
    /// Prefers the task with the lower desired state, then the one with the lower state.
    static final Comparator<JsonObject> BY_WISH =
            Comparator.comparingInt(TaskStateRanks::desired).thenComparing(BY_STATE);

    private static final int LONGEST = 9;
    private static final int LONGEST_ERROR = 75;

    private TaskStateRanks() {}

    /// The state's position in this order; zero if it is unknown.
    static int number(String state) {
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

    static int desired(JsonObject task) {
        return number(task.text("DesiredState"));
    }

    static int actual(JsonObject task) {
        return number(task.text("Status.State"));
    }

    static boolean isKnown(JsonObject task) {
        return desired(task) != 0 && actual(task) != 0;
    }

    static boolean isRunning(JsonObject task) {
        return desired(task) <= RUNNING && actual(task) == RUNNING;
    }

    /// Shows a task on its line: its error, or its state with a bar.
    static void show(ProgressDisplay display, String name, JsonObject task, boolean endedToo) {
        String error = task.text("Status.Err");
        if (!error.isEmpty()) {
            display.line(name, Text.cut(error.replace('\n', ' '), LONGEST_ERROR));
            return;
        }
        if (endedToo || (desired(task) <= RUNNING && actual(task) <= RUNNING)) {
            String state = task.text("Status.State");
            display.bar(name, state + " ".repeat(Math.max(0, LONGEST - state.length())), actual(task), RUNNING);
        }
    }

    static void overall(ProgressDisplay display, int running, long desired, boolean rollback) {
        String start = rollback ? "rolling back update: " : "";
        display.line("overall progress", start + running + " out of " + desired + " tasks");
    }

    /// One task for each place, ordered by the places.
    ///
    /// @param first the order in which the tasks of one place are preferred
    static <P extends Comparable<P>> Map<P, JsonObject> chosen(
            Stream<JsonObject> tasks, Function<JsonObject, P> place, Comparator<JsonObject> first) {
        return tasks.filter(TaskStateRanks::isKnown)
                .collect(Collectors.toMap(place, task -> task, BinaryOperator.minBy(first), TreeMap::new));
    }
}
