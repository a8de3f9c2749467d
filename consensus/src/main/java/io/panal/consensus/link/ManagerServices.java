package io.panal.consensus.link;

import io.panal.consensus.identity.NodeName;
import io.panal.consensus.identity.NodeRole;
import io.panal.consensus.log.ChangeResult;
import io.panal.consensus.log.Member;
import java.time.Duration;
import java.util.Optional;

/// Answers other nodes' requests to this manager. Each call has its own virtual thread and may block.
public interface ManagerServices {
    /// Handles a node that has connected.
    SessionDecision onSessionOpened(NodeSession session);

    /// Handles a message on an accepted session; calls for one session come one after the other, in order.
    void onSessionMessage(NodeSession session, byte[] message);

    /// Handles the end of an accepted session; called once, after its last message.
    void onSessionClosed(NodeSession session, String reason);

    /// Answers another manager's request to the leader.
    ///
    /// @param timeout how long the caller still waits
    /// @return empty if this member does not lead: it has not processed the request
    Optional<byte[]> onForwardedRequest(NodeName peer, byte[] request, Duration timeout);

    /// Handles a manager's request for a vote. After [ChangeResult.Failed] it asks again.
    ///
    /// @param newestKey the number of the newest data key that it has
    ChangeResult onVoteRequested(Member joiner, int newestKey) throws InterruptedException;

    /// Returns a node's role in this manager's copy of the state; empty if the state does not contain the node. Must
    /// not block.
    Optional<NodeRole> roleOf(String nodeId);

    /// Whether this manager leads, so that its state is the newest. Must not block.
    boolean isLeading();

    /// The decision about a new session.
    sealed interface SessionDecision {
        record Accepted() implements SessionDecision {}

        /// Another manager leads.
        ///
        /// @param address its `host:port`
        record Redirect(String address) implements SessionDecision {}

        /// @param reason reason for the node, which tries another manager or waits
        record Refused(String reason) implements SessionDecision {}
    }
}
