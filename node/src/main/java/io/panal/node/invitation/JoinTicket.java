package io.panal.node.invitation;

import io.panal.consensus.identity.NodeRole;
import io.panal.http.HttpRefusal;

/// What a host needs to join.
///
/// @param manager this manager's `host:port`; a host that is already in the swarm recognises it
/// @param token join token for the invited role
public record JoinTicket(String manager, String token) {

    /// Creates tickets from this node's copy of the swarm's state; never waits.
    @FunctionalInterface
    public interface Issuer {
        /// @throws HttpRefusal on a node that is no manager
        JoinTicket ticket(NodeRole role) throws HttpRefusal;
    }
}
