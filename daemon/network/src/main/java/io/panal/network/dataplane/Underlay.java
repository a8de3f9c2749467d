package io.panal.network.dataplane;

import io.panal.kernel.netlink.Netlink;
import java.net.InetAddress;
import java.util.List;

/// The ways by which an overlay's frames travel between this node and the others.
///
/// @param port the VXLAN UDP port
/// @param mtu the overlay's MTU in bytes
/// @param paths the ways on which frames are accepted; they are sent on the first
record Underlay(int port, int mtu, List<Path> paths) {
    /// The name of the VXLAN interface whose UDP socket is in the host's namespace.
    static final String PLAIN_DEVICE = "vx0";
    /// The name of the VXLAN interface whose UDP socket is in WireGuard's namespace.
    static final String ENCRYPTED_DEVICE = "vx1";

    Underlay {
        paths = List.copyOf(paths);
    }

    /// A VXLAN interface of an overlay.
    ///
    /// @param home a netlink socket in the namespace of the interface's UDP socket
    /// @param source the source address of its packets
    record Path(String device, Netlink home, InetAddress source) {}
}
