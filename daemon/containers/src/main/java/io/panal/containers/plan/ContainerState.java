package io.panal.containers.plan;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import java.time.Instant;
import java.util.Optional;

/// The lifecycle state of a container: created, running or exited.
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "kind")
@JsonSubTypes({
    @JsonSubTypes.Type(value = ContainerState.Created.class, name = "created"),
    @JsonSubTypes.Type(value = ContainerState.Running.class, name = "running"),
    @JsonSubTypes.Type(value = ContainerState.Exited.class, name = "exited")
})
public sealed interface ContainerState {
    /// The container was never started, or the first start failed.
    ///
    /// @param code the exit code: 0, or after a failed start Docker's 126 or 127 for a command that cannot run,
    ///     otherwise 128
    /// @param error the reason for the failed start; empty without a failure
    record Created(int code, String error) implements ContainerState {}

    /// The container has a process, which may be paused.
    ///
    /// @param pid the host PID of the main process
    record Running(Instant startedAt, int pid, boolean paused) implements ContainerState {}

    /// The container's process has exited.
    ///
    /// @param code the exit code; 128 plus the number of a fatal signal; 255 if no daemon saw the exit; after a
    ///     failed restart, Docker's code for that failure
    /// @param outOfMemory whether the kernel's OOM killer killed a process in the container
    /// @param asked whether a user has stopped or killed the container
    /// @param error the reason why the last restart failed, if any
    /// @param withHost whether a host shutdown or power loss ended the container
    record Exited(
            Instant startedAt,
            Instant finishedAt,
            int code,
            boolean outOfMemory,
            boolean asked,
            Optional<String> error,
            boolean withHost)
            implements ContainerState {
        /// Returns a copy with the exit code and the error message of a failed restart.
        public Exited withFailedStart(int exitCode, String message) {
            return new Exited(startedAt, finishedAt, exitCode, false, asked, Optional.of(message), false);
        }

        /// Returns a copy marked as stopped by a user, for a container that was waiting for a restart.
        public Exited withUserStop() {
            return new Exited(startedAt, finishedAt, code, outOfMemory, true, error, withHost);
        }

        /// Returns a copy no longer marked as stopped by a user, after a new daemon has decided to start the
        /// container.
        public Exited withoutUserStop() {
            return new Exited(startedAt, finishedAt, code, outOfMemory, false, error, withHost);
        }
    }

    /// Returns whether the container has a process, even if paused.
    default boolean isRunning() {
        return this instanceof Running;
    }
}
