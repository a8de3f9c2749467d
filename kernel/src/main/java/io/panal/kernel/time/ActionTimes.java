package io.panal.kernel.time;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Measures the durations of some named actions.
public final class ActionTimes {
    private final Map<String, Histogram> byAction = new LinkedHashMap<>();

    /// @param actions the names of all actions
    public ActionTimes(String... actions) {
        for (String action : List.of(actions)) {
            byAction.put(action, new Histogram());
        }
    }

    /// Records that an action has finished.
    ///
    /// @param begin started when the action began
    public void recordDuration(String action, Stopwatch begin) {
        Histogram times = byAction.get(action);
        if (times == null) {
            throw new IllegalStateException("unknown action: " + action);
        }
        times.observe(begin.elapsed());
    }

    public Map<String, Histogram> byAction() {
        return Map.copyOf(byAction);
    }
}
