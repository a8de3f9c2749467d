package io.panal.containers.plan;

/// Counts the restarts by policy since a user or a new daemon last started the container.
///
/// @param count the number of restarts, including pending and failed restarts
/// @param pending whether the container has exited and waits for a restart, which Docker shows as `restarting`
public record RestartCount(int count, boolean pending) {
    /// The count for a container with no restart so far, and no restart scheduled.
    public static final RestartCount NONE = new RestartCount(0, false);
}
