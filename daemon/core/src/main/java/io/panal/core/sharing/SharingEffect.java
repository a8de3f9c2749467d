package io.panal.core.sharing;

import io.panal.api.model.Id;
import io.panal.api.model.Node;

/// An image distribution message for the leader to send to a node.
///
/// @param session the node's session with this leader
public record SharingEffect(Id<Node> node, String session, LeaderImageMessage message) {}
