package io.panal.containers.lifecycle;

import io.panal.containers.plan.Container;
import io.panal.containers.plan.Health;
import java.time.Instant;

/// A lifecycle event of a container. [Containers] reports each event once.
public sealed interface ContainerEvent {
    /// Returns the ID of the container that the event concerns.
    String id();

    /// The container was created, and has no process yet.
    record Created(Container container, Instant at) implements ContainerEvent {
        @Override
        public String id() {
            return container.id();
        }
    }

    /// The container's main process has started.
    record Started(String id, int pid, Instant at) implements ContainerEvent {}

    /// The container's main process has exited. A restarted daemon does not repeat this event, because the exit is
    /// in the stored state.
    record Exited(String id, int code, Instant at, boolean outOfMemory) implements ContainerEvent {}

    /// A signal was sent to the container's main process.
    record Signalled(String id, int signal, Instant at) implements ContainerEvent {}

    /// The container has ended after [Containers#stop]. This event follows [Exited].
    record Stopped(String id, Instant at) implements ContainerEvent {}

    /// The container has been removed.
    ///
    /// @param container the container's last state
    record Removed(Container container, Instant at) implements ContainerEvent {
        @Override
        public String id() {
            return container.id();
        }
    }

    /// The kernel killed a process in the container because memory ran out. The container may still run.
    record OutOfMemory(String id, Instant at) implements ContainerEvent {}

    /// The container was paused: all processes are frozen.
    record Paused(String id, Instant at) implements ContainerEvent {}

    /// The health check has changed the container's status.
    record HealthChanged(String id, Health.Status status, Instant at) implements ContainerEvent {}

    /// The container's processes continue after a pause.
    record Resumed(String id, Instant at) implements ContainerEvent {}
}
