package io.panal.containers.lifecycle;

import java.io.IOException;
import java.time.Instant;

/// What a [ContainerLife] hears. Each `at` is a time of the host's clock, which is only shown to users.
sealed interface LifeEvent {
    /// @param ticket identifies the request's [LifeEffect.Respond]
    record RequestReceived(long ticket, LifeRequest request, Instant at) implements LifeEvent {}

    /// The caller of a [LifeRequest.Wait] has left, and needs no answer.
    record Withdrawn(long ticket) implements LifeEvent {}

    /// containerd reports the end of a first process. The report may come late, or twice.
    record ProcessEnded(int pid, ProcessExit end) implements LifeEvent {}

    /// The daemon is ready to restart and remove containers. Until now the policy was unknown.
    record Supervised(LifePolicy policy) implements LifeEvent {}

    /// The container is new, and the daemon is ready.
    record Created(LifePolicy policy) implements LifeEvent {}

    /// `docker update` may have changed the policy.
    record PolicySet(LifePolicy policy) implements LifeEvent {}

    /// The daemon stops; the next one applies the policy.
    record Unsupervised() implements LifeEvent {}

    /// The time of [ContainerLife#wakeAt] has come.
    record Due() implements LifeEvent {}

    /// How a process has ended.
    record ProcessExit(int code, Instant at, boolean outOfMemory, boolean isUnseen) {
        ProcessExit(int code, Instant at, boolean outOfMemory) {
            this(code, at, outOfMemory, false);
        }

        /// Nobody has seen the process end, so the code is not its own.
        ProcessExit asUnobserved() {
            return new ProcessExit(code, at, outOfMemory, true);
        }
    }

    /// The result of a [LifeEffect.Action].
    sealed interface Result extends LifeEvent {}

    record Succeeded(LifeEffect.Action action, Instant at) implements Result {}

    record Failed(LifeEffect.Action action, IOException reason) implements Result {}

    record TaskCreated(int pid, Instant at) implements Result {}

    record FoundRunning(int pid, boolean paused, Instant at) implements Result {}

    /// The task has ended, or there is none.
    record FoundEnded(ProcessExit end) implements Result {}

    /// The task was created, but nobody has started it.
    record FoundUnstarted(Instant at) implements Result {}
}
