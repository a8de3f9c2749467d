package io.panal.simulator;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// Holds the callbacks that wait until log entries of a simulated Raft leader are applied.
final class CommitCallbacks {
    /// The callbacks to run when a Raft entry is applied, by the entry's one-based index.
    private final Map<Integer, Runnable> successCallbacks = new TreeMap<>();
    /// The callbacks to run if the leadership is lost before a Raft entry is applied, by the entry's one-based
    /// index.
    private final Map<Integer, Runnable> failureCallbacks = new TreeMap<>();

    /// Registers the callbacks for a log entry.
    ///
    /// @param length the length of the log including the entry
    /// @param done the callback to run when the entry is applied
    /// @param lost the callback to run if the leadership is lost first
    void add(int length, Runnable done, Runnable lost) {
        successCallbacks.put(length, done);
        failureCallbacks.put(length, lost);
    }

    /// Runs the success callback of the Raft entry with the one-based index `length`.
    void onApplied(int length) {
        failureCallbacks.remove(length);
        Optional.ofNullable(successCallbacks.remove(length)).ifPresent(Runnable::run);
    }

    /// Runs the failure callbacks of all pending Raft entries.
    void onLeadershipLost() {
        successCallbacks.clear();
        List<Runnable> lost = List.copyOf(failureCallbacks.values());
        failureCallbacks.clear();
        lost.forEach(Runnable::run);
    }

    /// Discards all callbacks without running any, because the simulated daemon has exited.
    void clear() {
        successCallbacks.clear();
        failureCallbacks.clear();
    }
}
