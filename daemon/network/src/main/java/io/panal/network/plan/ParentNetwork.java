package io.panal.network.plan;

import io.panal.kernel.netlink.Links;
import java.net.InetAddress;
import java.util.List;

/// The desired state of a macvlan or ipvlan network on this host. The containers' interfaces sit on a parent
/// interface of the host, and so share a link with other machines.
///
/// @param childType the type and mode of the containers' interfaces
/// @param nextHops the default gateways, at most 1 per address family; none in an internal network
/// @param onLinkSubnets the subnets that containers reach without a next hop: all addresses in ipvlan's l3 modes,
///     where the host routes
public record ParentNetwork(
        String id,
        String name,
        Parent parent,
        Links.ChildType childType,
        List<InetAddress> nextHops,
        List<Cidr> onLinkSubnets)
        implements HostNetwork {
    public ParentNetwork {
        nextHops = List.copyOf(nextHops);
        onLinkSubnets = List.copyOf(onLinkSubnets);
    }

    /// The host interface on which a macvlan or ipvlan network is based.
    public sealed interface Parent {
        /// Returns the name of the parent interface, at most 15 bytes.
        String device();

        /// A parent interface that must already exist on the host, and that Panal does not manage.
        record Present(String device) implements Parent {}

        /// A VLAN parent interface, which Panal creates if missing.
        ///
        /// @param below the underlying interface that carries the tagged frames
        /// @param number the VLAN ID, 1 to 4094
        record Vlan(String device, String below, int number) implements Parent {}

        /// A substitute parent interface without external connectivity, created for a single network whose
        /// containers reach only each other.
        record Isolated(String device) implements Parent {}
    }
}
