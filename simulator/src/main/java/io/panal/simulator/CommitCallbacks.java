package io.panal.simulator;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// Callbacks that wait until a leader's log entry is applied.
final class CommitCallbacks {
    private final Map<Integer, Runnable> successCallbacks = new TreeMap<>();
    private final Map<Integer, Runnable> failureCallbacks = new TreeMap<>();

    /// @param length the length of the log including the entry
    /// @param done runs when the entry is applied
    /// @param lost runs if the leader loses its leadership before
    void add(int length, Runnable done, Runnable lost) {
        successCallbacks.put(length, done);
        failureCallbacks.put(length, lost);
    }

    void onApplied(int length) {
        failureCallbacks.remove(length);
        Optional.ofNullable(successCallbacks.remove(length)).ifPresent(Runnable::run);
    }

    void onLeadershipLost() {
        successCallbacks.clear();
        List<Runnable> lost = List.copyOf(failureCallbacks.values());
        failureCallbacks.clear();
        lost.forEach(Runnable::run);
    }

    /// The process has ended, so no callback runs.
    void clear() {
        successCallbacks.clear();
        failureCallbacks.clear();
    }
}
