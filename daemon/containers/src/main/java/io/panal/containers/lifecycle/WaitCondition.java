package io.panal.containers.lifecycle;

/// The condition that ends a wait by [Containers#watch]. The removal of the container ends every wait.
public enum WaitCondition {
    /// Ends the wait at once if the container is neither running nor restarting; otherwise acts like [#NEXT_EXIT].
    NOT_RUNNING,
    /// Ends the wait when the process exits, even if a restart follows, or when a user cancels a pending restart.
    NEXT_EXIT,
    /// Ends the wait only when the container has been removed.
    REMOVED
}
