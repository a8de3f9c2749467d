package io.panal.core.sharing;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.panal.core.model.Id;
import io.panal.core.model.Node;
import java.util.List;
import java.util.Optional;

/// A message about images from the leader to a node.
@JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME, include = JsonTypeInfo.As.WRAPPER_OBJECT)
public sealed interface LeaderImageMessage {
    /// Asks which pieces of this image the node has. The node answers with [NodeImageMessage.Has].
    record Asks(String image) implements LeaderImageMessage {}

    /// The answer to a node's request.
    sealed interface Reply extends LeaderImageMessage {
        long request();
    }

    /// The keys in [NodeImageMessage.Spares] that a service needs.
    record Needs(long request, List<String> keys) implements Reply {
        public Needs {
            keys = List.copyOf(keys);
        }
    }

    /// Where the node can fetch a piece that it requested, or reach the swarm's registry.
    ///
    /// @param lender empty if the node must use the image's registry, or if the node with the swarm's registry is
    ///     unreachable
    record Source(long request, Optional<Lender> lender) implements Reply {}

    /// @param address the address without port, as in the cluster's state
    record Lender(Id<Node> node, String address, int port) {}

    /// Allows another node to fetch a piece from this node once.
    record Admits(Id<Node> node, String piece) implements LeaderImageMessage {}

    /// The node that stores the images of the swarm's own registry from now on.
    ///
    /// @param keeper empty if there is no such registry
    record Registry(Optional<Id<Node>> keeper) implements LeaderImageMessage {}
}
