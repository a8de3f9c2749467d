package io.panal.volumes.docker;

import io.panal.api.text.Printable;
import java.util.List;
import java.util.Objects;

/// A volume of the server's Docker, as a node reports it to a manager.
///
/// @param obstacle the reason why the volume cannot be handed over to Panal even when unused; empty if there is
///     none
/// @param users the Docker containers that mount the volume
public record DockerVolume(String name, State state, String obstacle, List<User> users) {
    public DockerVolume {
        name = Printable.line(name);
        Objects.requireNonNull(state, "a volume needs a state");
        obstacle = Printable.line(obstacle);
        users = List.copyOf(users);
    }

    /// Describes a Docker volume's data directory: filled, empty, handed over, or outside the data root.
    public enum State {
        /// The volume's data directory contains files.
        FILLED,
        /// The volume's data directory exists, and contains no files.
        EMPTY,
        /// The volume's data directory is missing, as after a move between Docker and Panal.
        CARRIED,
        /// The files are outside the data root, in a place that a volume driver or driver options define.
        ELSEWHERE
    }

    /// A Docker container that mounts a volume.
    ///
    /// @param container the container's name
    /// @param task the ID of the container's task; empty outside a service
    /// @param target the volume's path in the container
    public record User(String container, String stack, String service, String task, String target, boolean isRunning) {
        public User {
            container = Printable.line(container);
            stack = Printable.line(stack);
            service = Printable.line(service);
            task = Printable.line(task);
            target = Printable.line(target);
        }
    }
}
