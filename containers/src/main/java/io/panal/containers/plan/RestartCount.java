package io.panal.containers.plan;

/// What a container's restart policy has done since a user or a new daemon last started the container.
///
/// @param count number of restarts, including the pending one and those that failed
/// @param pending whether the container has ended and waits for its next start; Docker shows it as `restarting`
public record RestartCount(int count, boolean pending) {
    public static final RestartCount NONE = new RestartCount(0, false);
}
