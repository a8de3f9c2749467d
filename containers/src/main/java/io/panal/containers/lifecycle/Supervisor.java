package io.panal.containers.lifecycle;

import io.panal.containers.plan.Container;
import java.io.IOException;
import java.util.List;

/// The steps in a container's life that need the rest of the daemon. See [Containers#supervise].
///
/// Each method runs on the container's own thread, while nothing else changes the container. It may change the
/// container's plan, but must not start, stop or remove the container.
public interface Supervisor {
    /// For containers that need nothing but their plan.
    Supervisor NONE = new Supervisor() {
        @Override
        public LifePolicy policy(Container container) {
            return LifePolicy.NONE;
        }

        @Override
        public void connect(Container container) {}

        @Override
        public void disconnect(Container container) {}

        @Override
        public void removeVolumes(Container removed) {}
    };

    /// Read after the container's creation, and after each change of its stored request.
    LifePolicy policy(Container container);

    /// Attaches the container to its networks before each start. The start fails with the exception.
    void connect(Container container) throws IOException;

    /// A container that another one links to on the default network.
    ///
    /// @param name `/container/alias`
    /// @param ports the ports that it exposes, as `number/protocol`
    record Link(String name, String otherId, String address, List<String> ports) {}

    /// Read after [#connect].
    default List<Link> links(Container container) throws IOException {
        return List.of();
    }

    /// Undoes [#connect], or the part of it that has succeeded. Must be safe to repeat.
    void disconnect(Container container) throws IOException;

    /// Removes the anonymous volumes of a removed container.
    void removeVolumes(Container removed) throws IOException;
}
