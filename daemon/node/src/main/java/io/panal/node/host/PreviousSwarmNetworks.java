package io.panal.node.host;

import io.panal.containers.lifecycle.Containers;
import io.panal.containers.plan.Container;
import java.io.IOException;

/// Removes swarm networks from this host's containers after the host has left the swarm. The containers keep all
/// other networks and can still start, as in dockerd.
public record PreviousSwarmNetworks(Containers containers, ContainerNetworks networks) {
    /// Removes every network that is not local from the stored settings of all containers.
    public void removeSwarmNetworks() throws IOException {
        for (Container container : containers.list()) {
            ContainerDetails now = ContainerDetails.of(container);
            ContainerDetails left = now;
            for (EndpointSettings endpoint : now.endpoints()) {
                if (networks.findLocal(endpoint.network()).isEmpty()) {
                    left = left.withoutNetwork(endpoint.network());
                }
            }
            if (!left.equals(now)) {
                containers.updateOrigin(container.id(), left.origin());
            }
        }
    }
}
