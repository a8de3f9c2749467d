package io.panal.node.swarm;

import io.panal.api.model.Node;
import io.panal.node.host.NetworkHealth;
import java.io.IOException;

/// Runs the network check on other nodes of the swarm.
@FunctionalInterface
public interface NodeNetworks {
    /// Has a node compare the kernel's network state with the desired state. Blocks; interrupt the thread to
    /// cancel.
    ///
    /// @param repair whether the node repairs the differences
    /// @throws IOException with a message for the user, if the node cannot be queried
    NetworkHealth examine(Node node, boolean repair) throws IOException, InterruptedException;
}
