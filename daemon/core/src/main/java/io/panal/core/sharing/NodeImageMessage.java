package io.panal.core.sharing;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.panal.api.model.Id;
import io.panal.api.model.Node;
import java.util.List;

/// A message of the image distribution protocol, from a node to the leader. Images and pieces (layers,
/// configurations, manifests) are identified by digests such as `sha256:...`.
@JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME, include = JsonTypeInfo.As.WRAPPER_OBJECT)
public sealed interface NodeImageMessage {
    /// Announces the port from which other nodes can fetch image blobs, as the first message of each session.
    ///
    /// @param port the port at the node's address; 0 if the node serves no blobs
    record Lends(int port) implements NodeImageMessage {
        public Lends {
            if (port < 0 || port > 0xffff) {
                throw new IllegalArgumentException("%d is no port".formatted(port));
            }
        }
    }

    /// Requests a source for an image blob that a task needs. The leader responds with
    /// [LeaderImageMessage.Source].
    ///
    /// @param request a number that the node uses only once
    /// @param image the image's digest; `NAME:TAG@DIGEST` if a registry has resolved a task's tag
    /// @param without the nodes to exclude, which did not send the blob or sent wrong data
    record Seeks(long request, String image, String piece, List<Id<Node>> without) implements NodeImageMessage {
        /// Limits the peers that a request for an image blob may exclude as sources.
        private static final int EXCLUDED_NODES_MAX = 100;

        public Seeks {
            checkLength(piece);
            without = without.stream().limit(EXCLUDED_NODES_MAX).toList();
            without.forEach(node -> checkLength(node.value()));
        }
    }

    /// Requests access to the swarm's built-in registry for a client on this node. The leader responds with
    /// [LeaderImageMessage.Source].
    ///
    /// @param isPush whether the node's daemon requests permission to push, which only managers get
    record Visits(long request, boolean isPush) implements NodeImageMessage {}

    /// Lists the images that the node intends to remove. The leader responds with [LeaderImageMessage.Needs].
    ///
    /// @param keys the images' keys, from [NeededImages#key]
    record Spares(long request, List<String> keys) implements NodeImageMessage {
        public Spares {
            keys = List.copyOf(keys);
        }
    }

    /// Reports that the node is still downloading a requested image blob, as a keepalive.
    record Goes(long request) implements NodeImageMessage {}

    /// Reports that the node has finished or abandoned downloading a requested image blob.
    record Ends(long request) implements NodeImageMessage {}

    /// Reports which blobs of an image the node can serve to peers.
    ///
    /// @param pieces the blobs that have just arrived, or all blobs after [LeaderImageMessage.Asks]; empty if the
    ///     node lacks the image
    record Has(String image, List<String> pieces) implements NodeImageMessage {
        public Has {
            pieces = List.copyOf(pieces);
            pieces.forEach(NodeImageMessage::checkLength);
        }
    }

    /// Rejects a name that is longer than any digest, because the leader keeps these names in memory and the node
    /// is untrusted.
    private static void checkLength(String name) {
        if (name.length() > "sha512:".length() + 128) {
            throw new IllegalArgumentException("a name is longer than any digest");
        }
    }
}
