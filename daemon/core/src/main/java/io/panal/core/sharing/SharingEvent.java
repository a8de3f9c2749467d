package io.panal.core.sharing;

import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.core.store.View;

/// An input to the leader's image distribution, with the cluster state at that moment.
public sealed interface SharingEvent {
    /// Returns the cluster state at the time of the event.
    View view();

    /// Delivers an image distribution message from a node.
    ///
    /// @param session the node's session with this leader
    record MessageReceived(Id<Node> node, String session, NodeImageMessage message, View view)
            implements SharingEvent {}

    /// Reports that a node's session with the leader has ended.
    record SessionClosed(Id<Node> node, String session, View view) implements SharingEvent {}

    /// Reports that the timer requested by the image distribution has expired.
    record Woken(View view) implements SharingEvent {}
}
