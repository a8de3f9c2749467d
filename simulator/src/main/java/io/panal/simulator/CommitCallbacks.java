package io.panal.simulator;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// Callbacks that wait until a leader's log entry is applied.
final class CommitCallbacks {
    private final Map<Integer, Runnable> waiting = new TreeMap<>();
    private final Map<Integer, Runnable> vain = new TreeMap<>();

    /// @param length the length of the log including the entry
    /// @param done runs when the entry is applied
    /// @param lost runs if the leader loses its leadership before
    void add(int length, Runnable done, Runnable lost) {
        waiting.put(length, done);
        vain.put(length, lost);
    }

    void onApplied(int length) {
        vain.remove(length);
        Optional.ofNullable(waiting.remove(length)).ifPresent(Runnable::run);
    }

    void onLeadershipLost() {
        waiting.clear();
        List<Runnable> lost = List.copyOf(vain.values());
        vain.clear();
        lost.forEach(Runnable::run);
    }

    /// The process has ended, so no callback runs.
    void clear() {
        waiting.clear();
        vain.clear();
    }
}
