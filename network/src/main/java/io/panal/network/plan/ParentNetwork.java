package io.panal.network.plan;

import io.panal.kernel.netlink.Links;
import java.net.InetAddress;
import java.util.List;

/// A macvlan or ipvlan network of this host. Its containers have interfaces on one of the host's interfaces, and so
/// are direct neighbours of other machines there.
///
/// @param childType type and mode of the containers' interfaces
/// @param nextHops the next hops, at most one of each family; none in an internal network
/// @param onLinkSubnets subnets that containers reach without a next hop: all addresses in ipvlan's l3 modes, where
///   the host routes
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

    /// The parent interface on the host; its name has at most 15 bytes.
    public sealed interface Parent {
        String device();

        /// An interface that exists independently of Panal.
        record Present(String device) implements Parent {}

        /// A VLAN interface, which is created if it is missing.
        ///
        /// @param below the interface that carries the tagged frames
        /// @param number VLAN id, 1 to 4094
        record Vlan(String device, String below, int number) implements Parent {}

        /// An interface that is created for this network and leads nowhere, so that its
        /// containers reach only each other.
        record Isolated(String device) implements Parent {}
    }
}
