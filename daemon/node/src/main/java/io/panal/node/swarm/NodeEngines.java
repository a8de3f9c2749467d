package io.panal.node.swarm;

import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.consensus.link.ByteStream;
import java.io.IOException;

/// Connects a manager to the Engine APIs of the swarm's nodes.
@FunctionalInterface
public interface NodeEngines {
    /// Opens an HTTP/1.1 connection to a node's Engine API, for one request.
    ///
    /// The engine serves only requests about the containers of tasks. Empty messages in the response must be
    /// ignored.
    ///
    /// @throws IOException if the node does not respond
    ByteStream connect(Id<Node> node) throws IOException, InterruptedException;
}
