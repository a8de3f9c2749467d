package io.panal.containers.plan;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import java.time.Instant;
import java.util.Optional;

/// The state of a container.
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "kind")
@JsonSubTypes({
    @JsonSubTypes.Type(value = ContainerState.Created.class, name = "created"),
    @JsonSubTypes.Type(value = ContainerState.Running.class, name = "running"),
    @JsonSubTypes.Type(value = ContainerState.Exited.class, name = "exited")
})
public sealed interface ContainerState {
    /// The container was never started, or its start failed.
    ///
    /// @param code 0, or Docker's code for a failed start: 126 or 127 if the command cannot be run, 128 otherwise
    /// @param error why the start failed; empty if there was none
    record Created(int code, String error) implements ContainerState {}

    /// The container has a process.
    ///
    /// @param pid the id of the first process, as the host sees it
    record Running(Instant startedAt, int pid, boolean paused) implements ContainerState {}

    /// The container's process has ended.
    ///
    /// @param code the exit code; 128 plus the signal if a signal ended it; 255 if no daemon saw the end. After a
    ///     failed restart, Docker's code for that failure
    /// @param outOfMemory whether the kernel killed a process in the container because memory ran out
    /// @param asked whether a user has stopped or killed the container
    /// @param error why the last restart failed, if one did
    /// @param withHost whether the host has ended it, by a shutdown or a loss of power
    record Exited(
            Instant startedAt,
            Instant finishedAt,
            int code,
            boolean outOfMemory,
            boolean asked,
            Optional<String> error,
            boolean withHost)
            implements ContainerState {
        /// The state after a failed restart.
        public Exited withFailedStart(int exitCode, String message) {
            return new Exited(startedAt, finishedAt, exitCode, false, asked, Optional.of(message), false);
        }

        /// The state after a user has stopped a container that waited for its restart.
        public Exited withUserStop() {
            return new Exited(startedAt, finishedAt, code, outOfMemory, true, error, withHost);
        }

        /// The state after a new daemon has decided to start the container, even if a user had stopped it.
        public Exited withoutUserStop() {
            return new Exited(startedAt, finishedAt, code, outOfMemory, false, error, withHost);
        }
    }

    /// Whether the container has a process.
    default boolean isRunning() {
        return this instanceof Running;
    }
}
