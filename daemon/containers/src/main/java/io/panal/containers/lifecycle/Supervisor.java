package io.panal.containers.lifecycle;

import io.panal.containers.plan.Container;
import java.io.IOException;
import java.util.List;

/// Supplies the lifecycle steps that need the rest of the daemon: restart policy, networks, links and volume
/// removal. See [Containers#supervise].
///
/// Each method runs on the container's own thread, while nothing else changes the container. A method may change
/// the plan, but must not start, stop or remove the container.
public interface Supervisor {
    /// The no-op supervisor, for containers that need no networks, restarts or volume removal.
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

    /// Returns a container's restart and removal policy. Called after the creation, and after each change of the
    /// stored request.
    LifePolicy policy(Container container);

    /// Attaches the container to its networks before each start. An exception fails the start.
    void connect(Container container) throws IOException;

    /// The target of a legacy `--link` on the default network.
    ///
    /// @param name the link's name, `/container/alias`
    /// @param otherId the ID of the linked container
    /// @param ports the linked container's exposed ports, as `number/protocol`
    record Link(String name, String otherId, String address, List<String> ports) {}

    /// Returns the targets of a container's legacy links. Called after [#connect].
    default List<Link> links(Container container) throws IOException {
        return List.of();
    }

    /// Detaches the container from its networks, also after a partial [#connect]. Must be idempotent.
    void disconnect(Container container) throws IOException;

    /// Removes the anonymous volumes of a removed container.
    void removeVolumes(Container removed) throws IOException;
}
