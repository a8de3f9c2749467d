package io.panal.core.sharing;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.panal.api.model.Id;
import io.panal.api.model.Node;
import java.util.List;
import java.util.Optional;

/// A message of the image distribution protocol, from the leader to a node.
@JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME, include = JsonTypeInfo.As.WRAPPER_OBJECT)
public sealed interface LeaderImageMessage {
    /// Queries which blobs of an image the node has. The node responds with [NodeImageMessage.Has].
    record Asks(String image) implements LeaderImageMessage {}

    /// The leader's response to a node's numbered request about images.
    sealed interface Reply extends LeaderImageMessage {
        /// Returns the number of the node's request that this message responds to.
        long request();
    }

    /// Lists the images that the node must keep, because services still need these images. Responds to
    /// [NodeImageMessage.Spares].
    record Needs(long request, List<String> keys) implements Reply {
        public Needs {
            keys = List.copyOf(keys);
        }
    }

    /// Names the peer to connect to, in response to a request for an image blob or for the swarm's registry.
    ///
    /// @param lender the peer; empty if the node must use the image's registry, or if the node with the swarm's
    ///     registry is unreachable
    record Source(long request, Optional<Lender> lender) implements Reply {}

    /// A peer node that serves image blobs or the swarm's registry.
    ///
    /// @param address the address without port, as in the cluster state
    record Lender(Id<Node> node, String address, int port) {}

    /// Authorizes another node to fetch an image blob from the receiving node once.
    record Admits(Id<Node> node, String piece) implements LeaderImageMessage {}

    /// Announces the node that stores the images of the swarm's built-in registry from now on.
    ///
    /// @param keeper the registry's node; empty if there is no such registry
    record Registry(Optional<Id<Node>> keeper) implements LeaderImageMessage {}
}
