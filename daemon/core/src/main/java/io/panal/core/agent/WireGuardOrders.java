package io.panal.core.agent;

import io.panal.api.model.Node;
import io.panal.api.model.WireGuardStage;
import java.util.List;
/// The desired state of a node's WireGuard tunnels.
///
/// @param port the UDP port on which the node listens
/// @param peers all nodes with a key, the receiver too, sorted by address; empty if the node needs no tunnel

public record WireGuardOrders(WireGuardStage stage, int port, List<Peer> peers) {
    /// The orders of a leader that has no WireGuard.
    public static final WireGuardOrders NONE = new WireGuardOrders(WireGuardStage.OFF, Node.TRANSFER_PORT, List.of());

    public WireGuardOrders {
        peers = List.copyOf(peers);
    }

    /// A node as a WireGuard peer.
    ///
    /// @param address the node's data path address, outside the tunnel and inside it
    /// @param port the UDP port on which the node listens
    public record Peer(String address, int port, String publicKey) {}

    /// Returns a copy with other peers.
    WireGuardOrders withPeers(List<Peer> others) {
        return new WireGuardOrders(stage, port, others);
    }
}
