package io.panal.node.host;

import io.panal.containers.lifecycle.Containers;
import io.panal.containers.plan.Container;
import java.io.IOException;

/// The parts that manage this host's containers.
public record ContainerServices(
        Containers containers,
        ContainerLookup lookup,
        ContainerWatch watch,
        ContainerNetworks networks,
        ContainerVolumes volumes,
        BuildCaches caches,
        EventFeed events) {
    /// Finds a container; if it is just being started, waits for its process, as dockerd does.
    public Container settled(String name) throws IOException {
        Container seen = lookup.require(name);
        return seen.state().isRunning()
                ? seen
                : containers.betweenSteps(
                        seen.id(), () -> containers.find(seen.id()).orElse(seen));
    }
}
