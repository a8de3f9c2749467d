package io.panal.containers.lifecycle;

/// What a caller of [Containers#watch] waits for. The removal of the container also ends each wait.
public enum WaitCondition {
    /// Holds at once if the container neither runs nor waits for a restart; otherwise as [#NEXT_EXIT].
    NOT_RUNNING,
    /// The process ends, even if a restart follows; or a user cancels a pending restart.
    NEXT_EXIT,
    REMOVED
}
