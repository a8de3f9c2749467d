package io.panal.network.dataplane;

import java.util.Optional;

/// Tells the host's firewall on which TCP ports the daemon listens for other hosts.
@FunctionalInterface
public interface NodeListeners {
    /// For a daemon without a data plane.
    NodeListeners NONE = (_, _) -> {};

    /// What a port is for, which decides who may reach it.
    enum Purpose {
        /// Open to nodes; to everybody during an invitation, and until this daemon has learned who the
        /// nodes are.
        MANAGER,
        /// Images and volumes; open to nodes.
        TRANSFER,
        /// Open to everybody.
        INVITATION,
        /// The Engine API for users with keys; open to everybody.
        USERS,
        /// The two ports of the proxy for routes; open to everybody.
        HTTP,
        HTTPS
    }

    /// @param port empty if the listener has closed
    void setPort(Purpose purpose, Optional<Integer> port);
}
