package io.panal.node.invitation;

import io.panal.consensus.identity.NodeRole;
import io.panal.http.HttpRefusal;

/// The manager address and the token that a host needs to join the swarm.
///
/// @param manager this manager's `host:port`, by which a host can detect being in this swarm already
/// @param token the join token for the invited role
public record JoinTicket(String manager, String token) {

    /// Creates join tickets from this node's copy of the cluster state, without blocking.
    @FunctionalInterface
    public interface Issuer {
        /// Returns this manager's address and the current join token for a role.
        ///
        /// @throws HttpRefusal if this node is not a manager
        JoinTicket ticket(NodeRole role) throws HttpRefusal;
    }
}
