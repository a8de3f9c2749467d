package io.panal.volumes.docker;

import io.panal.core.text.Printable;
import java.util.List;
import java.util.Objects;

/// A volume of Docker, as a node describes it to a manager.
///
/// @param obstacle why it could not be carried even if nothing used it; empty if it could
public record DockerVolume(String name, State state, String obstacle, List<User> users) {
    public DockerVolume {
        name = Printable.line(name);
        Objects.requireNonNull(state, "a volume needs a state");
        obstacle = Printable.line(obstacle);
        users = List.copyOf(users);
    }

    /// What Docker has under a volume's name.
    public enum State {
        FILLED,
        EMPTY,
        /// No directory.
        CARRIED,
        /// A driver or its options say where the files are.
        ELSEWHERE
    }

    /// A container of Docker.
    ///
    /// @param task the id of its task; empty outside a service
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
