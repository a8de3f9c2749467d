package io.panal.core.sharing;

import io.panal.core.model.Id;
import io.panal.core.model.Node;
import io.panal.core.store.View;

/// An event about images for the leader, with the cluster's state at that moment.
public sealed interface SharingEvent {
    View view();

    /// @param session the node's session with this leader
    record MessageReceived(Id<Node> node, String session, NodeImageMessage message, View view) implements SharingEvent {}

    record SessionClosed(Id<Node> node, String session, View view) implements SharingEvent {}

    /// The requested time has come.
    record Woken(View view) implements SharingEvent {}
}
