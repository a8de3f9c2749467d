package io.panal.consensus.link;

import io.panal.consensus.identity.NodeName;
import io.panal.consensus.identity.NodeRole;
import io.panal.consensus.log.ChangeResult;
import io.panal.consensus.log.Member;
import java.time.Duration;
import java.util.Optional;

/// Handles other nodes' sessions and requests on this manager. Each call has its own virtual thread and may block.
public interface ManagerServices {
    /// Decides whether to accept, redirect or reject the session of a node that has just connected.
    SessionDecision onSessionOpened(NodeSession session);

    /// Handles a node's message on an accepted session. Calls for one session are sequential and in order.
    void onSessionMessage(NodeSession session, byte[] message);

    /// Handles the end of an accepted session. Called once, after the last message.
    void onSessionClosed(NodeSession session, String reason);

    /// Executes a request that another manager has forwarded to the leader.
    ///
    /// @param timeout the time for which the caller still waits
    /// @return the response; empty if this manager is not the leader and has not processed the request
    Optional<byte[]> onForwardedRequest(NodeName peer, byte[] request, Duration timeout);

    /// Handles a manager's request to become a voting Raft member. The joiner retries after [ChangeResult.Failed].
    ///
    /// @param newestKey the number of the joiner's newest data key
    ChangeResult onVoteRequested(Member joiner, int newestKey) throws InterruptedException;

    /// Returns a node's role in this manager's copy of the state; empty if the state does not contain the node. Must
    /// not block.
    Optional<NodeRole> roleOf(String nodeId);

    /// Returns whether this manager is the leader, and so has the newest cluster state. Must not block.
    boolean isLeading();

    /// A manager's decision on a node's new session.
    sealed interface SessionDecision {
        /// Accepts the session, after which the node's messages are delivered.
        record Accepted() implements SessionDecision {}

        /// Redirects the node's session to the leader.
        ///
        /// @param address the leader's `host:port`
        record Redirect(String address) implements SessionDecision {}

        /// Rejects the session; the node tries another manager or waits.
        ///
        /// @param reason the explanation for the node
        record Refused(String reason) implements SessionDecision {}
    }
}
