package io.panal.containers.lifecycle;

import java.time.Duration;

/// A request to change or await a container's state. [ContainerLife] responds to each request exactly once;
/// [Containers] documents the details.
sealed interface LifeRequest {
    /// Starts the container, as `docker start` does.
    record Start() implements LifeRequest {}

    /// Stops the container with a signal, as `docker stop` does.
    ///
    /// @param grace the time until SIGKILL; negative for no limit
    record Stop(int signal, Duration grace) implements LifeRequest {}

    /// Stops the container with the signal and grace period and then starts a new process, as `docker restart`
    /// does.
    record Restart(int signal, Duration grace) implements LifeRequest {}

    /// Stops the container for a host shutdown. The next daemon still applies the restart policy.
    record EndWithHost(int signal, Duration grace) implements LifeRequest {}

    /// Sends a signal to the container, as `docker kill` does.
    ///
    /// @param stops whether the signal counts as a user's stop, so that no restart follows the exit; true for
    ///     SIGKILL
    record Kill(int signal, boolean stops) implements LifeRequest {}

    /// Freezes the container's processes, as `docker pause` does.
    record Pause() implements LifeRequest {}

    /// Resumes a paused container, as `docker unpause` does.
    record Unpause() implements LifeRequest {}

    /// Removes the container, as `docker rm` does.
    ///
    /// @param force whether to kill a running container
    /// @param removesVolumes whether to remove the anonymous volumes too
    record Remove(boolean force, boolean removesVolumes) implements LifeRequest {}

    /// Waits until the container meets the condition, and responds with the exit code, as `docker wait` does.
    record Wait(WaitCondition condition) implements LifeRequest {}

    /// Reconciles the container's state with containerd's task, because events may have been lost.
    record Check() implements LifeRequest {}
}
