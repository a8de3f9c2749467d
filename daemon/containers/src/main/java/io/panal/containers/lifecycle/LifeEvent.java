package io.panal.containers.lifecycle;

import java.io.IOException;
import java.time.Instant;

/// An input to a container's state machine, [ContainerLife]. Each `at` is a wall-clock time, for display to users.
sealed interface LifeEvent {
    /// A caller has submitted a lifecycle request.
    ///
    /// @param ticket the number that matches the request to its [LifeEffect.Respond]
    record RequestReceived(long ticket, LifeRequest request, Instant at) implements LifeEvent {}

    /// The caller of a [LifeRequest.Wait] has cancelled the wait, and needs no response.
    record Withdrawn(long ticket) implements LifeEvent {}

    /// Reports the exit of a container's main process. containerd's report may arrive late, or twice.
    record ProcessEnded(int pid, ProcessExit end) implements LifeEvent {}

    /// Enables automatic restart and removal for a container that a previous daemon left, by supplying the
    /// container's policy. Sent once this daemon is ready to apply such policies.
    record Supervised(LifePolicy policy) implements LifeEvent {}

    /// Reports that a container was created, and supplies the container's restart and removal policy. The policy
    /// applies at once.
    record Created(LifePolicy policy) implements LifeEvent {}

    /// Replaces the container's restart policy, which `docker update` may have changed.
    record PolicySet(LifePolicy policy) implements LifeEvent {}

    /// Suspends the restart policy and automatic removal, because the daemon stops. The next daemon applies the
    /// policy.
    record Unsupervised() implements LifeEvent {}

    /// The timer requested by [ContainerLife#wakeAt] has expired.
    record Due() implements LifeEvent {}

    /// The exit code and exit time of a container's main process.
    ///
    /// @param outOfMemory whether the kernel's OOM killer was the cause
    /// @param isUnseen whether the exit was not observed, so that the code is a placeholder
    record ProcessExit(int code, Instant at, boolean outOfMemory, boolean isUnseen) {
        ProcessExit(int code, Instant at, boolean outOfMemory) {
            this(code, at, outOfMemory, false);
        }

        /// Returns a copy marked as an exit that was not observed, whose code is a placeholder.
        ProcessExit asUnobserved() {
            return new ProcessExit(code, at, outOfMemory, true);
        }
    }

    /// The result of a [LifeEffect.Action].
    sealed interface Result extends LifeEvent {}

    /// The requested action on the container has succeeded.
    record Succeeded(LifeEffect.Action action, Instant at) implements Result {}

    /// The requested action on the container has failed with the given exception.
    record Failed(LifeEffect.Action action, IOException reason) implements Result {}

    /// The containerd task was created, and the process with this PID waits for the start.
    record TaskCreated(int pid, Instant at) implements Result {}

    /// An inspection has found the containerd task running or paused.
    record FoundRunning(int pid, boolean paused, Instant at) implements Result {}

    /// An inspection has found the containerd task exited or missing.
    record FoundEnded(ProcessExit end) implements Result {}

    /// An inspection has found the containerd task created but never started.
    record FoundUnstarted(Instant at) implements Result {}
}
