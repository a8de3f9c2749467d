package io.panal.node.swarm;

import io.panal.consensus.link.ByteStream;
import io.panal.core.model.Id;
import io.panal.core.model.Node;
import java.io.IOException;

/// Connects a manager to the Engine APIs of the swarm's nodes.
@FunctionalInterface
public interface NodeEngines {
    /// Opens a connection to a node's engine for one request: HTTP/1.1 in both directions.
    ///
    /// The engine answers only requests about containers of tasks. Empty messages in its answer mean nothing.
    ///
    /// @throws IOException if the node does not answer
    ByteStream connect(Id<Node> node) throws IOException, InterruptedException;
}
