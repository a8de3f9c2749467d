package io.panal.network.dataplane;

import java.util.Optional;

/// Registers with the host firewall the TCP ports on which the daemon listens for other hosts.
@FunctionalInterface
public interface NodeListeners {
    /// An implementation that ignores all registrations, for a daemon without a data plane.
    NodeListeners NONE = (_, _) -> {};

    /// The function of a listening port, which determines the hosts that the firewall admits.
    enum Purpose {
        /// The swarm manager's port. Open to nodes, and to everybody during an invitation or until this daemon
        /// has received the list of nodes.
        MANAGER,
        /// The port for image and volume transfers. Open to nodes only.
        TRANSFER,
        /// The port of `panal swarm invite`, through which new nodes join. Open to everybody.
        INVITATION,
        /// The Engine API port for users with keys. Open to everybody.
        USERS,
        /// The HTTP port of the reverse proxy for routes. Open to everybody.
        HTTP,
        /// The HTTPS port of the reverse proxy for routes. Open to everybody.
        HTTPS
    }

    /// Opens the firewall for a listener's TCP port, or withdraws the opening.
    ///
    /// @param port the port number; empty if the listener has closed
    void setPort(Purpose purpose, Optional<Integer> port);
}
