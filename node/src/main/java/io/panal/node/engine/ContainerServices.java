package io.panal.node.engine;

import io.panal.containers.lifecycle.Containers;
import io.panal.containers.plan.Container;
import java.io.IOException;

/// What the classes for requests about containers share.
record ContainerServices(
        Containers containers,
        ContainerLookup lookup,
        ContainerJson containerJson,
        ContainerWatch watch,
        ContainerNetworks networks,
        ContainerVolumes volumes,
        BuildCaches caches,
        UploadedArchives uploads) {
    /// Finds a container; if it is just being started, waits for its process, as dockerd does.
    Container settled(String name) throws IOException {
        Container seen = lookup.require(name);
        return seen.state().isRunning()
                ? seen
                : containers.betweenSteps(
                        seen.id(), () -> containers.find(seen.id()).orElse(seen));
    }
}
