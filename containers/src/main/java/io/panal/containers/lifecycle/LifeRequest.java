package io.panal.containers.lifecycle;

import java.time.Duration;

/// What a caller wants of a container. [ContainerLife] answers each request exactly once; [Containers] describes
/// them.
sealed interface LifeRequest {
    record Start() implements LifeRequest {}

    /// @param grace time until the kill; negative for none
    record Stop(int signal, Duration grace) implements LifeRequest {}

    record Restart(int signal, Duration grace) implements LifeRequest {}

    record EndWithHost(int signal, Duration grace) implements LifeRequest {}

    /// @param stops whether the signal counts as a user's stop, so that no restart follows the process's end;
    ///     true for KILL
    record Kill(int signal, boolean stops) implements LifeRequest {}

    record Pause() implements LifeRequest {}

    record Unpause() implements LifeRequest {}

    record Remove(boolean force, boolean removesVolumes) implements LifeRequest {}

    record Wait(WaitCondition condition) implements LifeRequest {}

    /// Compares the state with containerd's task, because events may have been lost.
    record Check() implements LifeRequest {}
}
