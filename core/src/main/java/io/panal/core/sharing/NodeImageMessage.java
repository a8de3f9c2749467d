package io.panal.core.sharing;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.panal.core.model.Id;
import io.panal.core.model.Node;
import java.util.List;

/// A message about images from a node to the leader. Images and pieces (layers, configurations, manifests) are
/// identified by digests such as `sha256:...`.
@JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME, include = JsonTypeInfo.As.WRAPPER_OBJECT)
public sealed interface NodeImageMessage {
    /// The first message of each session: other nodes can fetch pieces from this node.
    ///
    /// @param port the port at the node's address; 0 if it serves no pieces
    record Lends(int port) implements NodeImageMessage {
        public Lends {
            if (port < 0 || port > 0xffff) {
                throw new IllegalArgumentException("%d is no port".formatted(port));
            }
        }
    }

    /// The node needs a piece of an image for a task. The leader answers with [LeaderImageMessage.Source].
    ///
    /// @param request a number that the node uses only once
    /// @param without nodes that did not send the piece, or sent wrong data
    record Seeks(long request, String image, String piece, List<Id<Node>> without) implements NodeImageMessage {
        private static final int EXCLUDED_NODES_MAX = 100;

        public Seeks {
            checkLength(piece);
            without = without.stream().limit(EXCLUDED_NODES_MAX).toList();
            without.forEach(node -> checkLength(node.value()));
        }
    }

    /// A client on this node uses the swarm's own registry. The leader answers with [LeaderImageMessage.Source].
    ///
    /// @param isPush whether the node's daemon wants a permit to push; only managers get one
    record Visits(long request, boolean isPush) implements NodeImageMessage {}

    /// The node would like to remove images. The leader answers with [LeaderImageMessage.Needs].
    ///
    /// @param keys the images' keys, as of [NeededImages#key]
    record Spares(long request, List<String> keys) implements NodeImageMessage {
        public Spares {
            keys = List.copyOf(keys);
        }
    }

    /// The node is still receiving the piece.
    record Goes(long request) implements NodeImageMessage {}

    /// The node has received the piece, or no longer fetches it.
    record Ends(long request) implements NodeImageMessage {}

    /// The node has these pieces of an image and can send them to others.
    ///
    /// @param pieces the pieces that have just arrived, or all after [LeaderImageMessage.Asks]; none if the node
    ///     does not have the image
    record Has(String image, List<String> pieces) implements NodeImageMessage {
        public Has {
            pieces = List.copyOf(pieces);
            pieces.forEach(NodeImageMessage::checkLength);
        }
    }

    /// The leader keeps these names, and the node may be compromised.
    private static void checkLength(String name) {
        if (name.length() > "sha512:".length() + 128) {
            throw new IllegalArgumentException("a name is longer than any digest");
        }
    }
}
