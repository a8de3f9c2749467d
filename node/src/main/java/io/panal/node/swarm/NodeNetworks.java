package io.panal.node.swarm;

import io.panal.core.model.Node;
import io.panal.node.host.NetworkHealth;
import java.io.IOException;

/// Asks other nodes about their networks.
@FunctionalInterface
public interface NodeNetworks {
    /// Has the node compare its kernel's state with the wanted one. Blocks; interrupt the thread to cancel it.
    ///
    /// @param repair whether the node repairs the differences
    /// @throws IOException with the reason, as a sentence, if the node cannot be asked
    NetworkHealth examine(Node node, boolean repair) throws IOException, InterruptedException;
}
