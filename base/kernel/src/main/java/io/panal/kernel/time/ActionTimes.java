package io.panal.kernel.time;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Keeps a histogram of durations for each of a fixed set of named actions.
public final class ActionTimes {
    /// The histograms of durations, by action name.
    private final Map<String, Histogram> byAction = new LinkedHashMap<>();

    /// Creates an empty histogram for each action.
    ///
    /// @param actions the names of all actions that can be recorded
    public ActionTimes(String... actions) {
        for (String action : List.of(actions)) {
            byAction.put(action, new Histogram());
        }
    }

    /// Records the duration of an action that has just finished.
    ///
    /// @param begin a stopwatch that was started when the action began
    /// @throws IllegalStateException if the action's name is unknown
    public void recordDuration(String action, Stopwatch begin) {
        Histogram times = byAction.get(action);
        if (times == null) {
            throw new IllegalStateException("unknown action: " + action);
        }
        times.observe(begin.elapsed());
    }

    /// Returns the live histograms, by action name.
    public Map<String, Histogram> byAction() {
        return Map.copyOf(byAction);
    }
}
