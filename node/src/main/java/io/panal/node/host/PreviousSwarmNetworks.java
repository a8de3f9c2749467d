package io.panal.node.host;

import io.panal.containers.lifecycle.Containers;
import io.panal.containers.plan.Container;
import java.io.IOException;

/// Removes the swarm's networks from this host's containers after the host has left the swarm. The containers stay on
/// their other networks and start without the removed ones, as in dockerd.
public record PreviousSwarmNetworks(Containers containers, ContainerNetworks networks) {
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
