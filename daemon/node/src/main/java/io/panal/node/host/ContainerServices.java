package io.panal.node.host;

import io.panal.containers.lifecycle.Containers;
import io.panal.containers.plan.Container;
import io.panal.containers.specification.Volumes;
import java.io.IOException;
import java.nio.file.Path;

/// Bundles the components that manage this host's containers, for the API handlers, tasks and builds.
public record ContainerServices(
        Containers containers,
        ContainerLookup lookup,
        ContainerEventPublisher watch,
        ContainerNetworks networks,
        ContainerVolumes volumes,
        BuildCaches caches,
        EventFeed events,
        OneOffClients oneOffs) {
    /// Assembles the components around this host's containers, networks and volumes.
    ///
    /// @param watch the listener of `containers`
    /// @param dataRoot the daemon's data directory
    public static ContainerServices of(
            Containers containers,
            ContainerEventPublisher watch,
            ContainerNetworks networks,
            Volumes volumes,
            Path dataRoot) {
        return new ContainerServices(
                containers,
                new ContainerLookup(containers),
                watch,
                networks,
                new ContainerVolumes(volumes, watch.feed()),
                new BuildCaches(dataRoot.resolve("build-caches")),
                watch.feed(),
                new OneOffClients(containers));
    }

    /// Returns the container with this name or ID. If the container is just starting, waits for the process, as
    /// dockerd does.
    public Container requireSettled(String name) throws IOException {
        Container seen = lookup.require(name);
        return seen.state().isRunning()
                ? seen
                : containers.runLocked(
                        seen.id(), () -> containers.find(seen.id()).orElse(seen));
    }
}
