package io.panal.network.plan;

import com.fasterxml.jackson.annotation.JsonFormat;
import io.panal.kernel.netlink.Links;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// A task's interface and addresses on a single network.
///
/// @param device the interface name in the task's namespace, such as `eth0`
/// @param moreAddresses the additional addresses; see [TaskNetwork.Attachment]
/// @param onLinkSubnets the other subnets that are reached without a next hop
/// @param local the settings for a host-local network; empty on an overlay
public record TaskEndpoint(
        String networkId,
        String device,
        Cidr address,
        List<Cidr> moreAddresses,
        List<Cidr> onLinkSubnets,
        Optional<Local> local) {
    public TaskEndpoint {
        moreAddresses = List.copyOf(moreAddresses);
        onLinkSubnets = List.copyOf(onLinkSubnets);
    }

    /// Describes a task's interface `device` from the desired attachment; `network` is empty for an overlay.
    static TaskEndpoint of(TaskNetwork.Attachment attachment, String device, Optional<HostNetwork> network) {
        return new TaskEndpoint(
                attachment.networkId(),
                device,
                Cidr.of(attachment.addressCidr()),
                attachment.moreAddresses().stream().map(Cidr::of).toList(),
                attachment.onLinkSubnets().stream().map(Cidr::of).toList(),
                network.map(ofHost -> Local.of(ofHost, attachment)));
    }

    /// The additional settings of an endpoint on a host-local network.
    ///
    /// @param networkName the network's name; among equal priorities, the first name gets the default route
    /// @param gateways the default gateways; none in an internal network
    /// @param mac the user-specified MAC, or empty
    /// @param priority the gateway priority; see [TaskNetwork.Attachment]
    /// @param childKind the type `macvlan` or `ipvlan`; empty on a bridge
    record Local(
            String networkName,
            @JsonFormat(shape = JsonFormat.Shape.NUMBER) List<InetAddress> gateways,
            String mac,
            long priority,
            String childKind) {
        /// Orders endpoints by descending priority and then by network name, so that the first endpoint gets
        /// the default route.
        static final Comparator<Local> DEFAULT_ROUTE_FIRST = Comparator.comparingLong(
                        (Local endpoint) -> -endpoint.priority())
                .thenComparing(Local::networkName);

        Local {
            gateways = List.copyOf(gateways);
        }

        /// Collects the gateways, MAC and route priority of a container's interface on a host-local network.
        private static Local of(HostNetwork network, TaskNetwork.Attachment attachment) {
            return new Local(
                    network.name(),
                    network.nextHops().stream()
                            .filter(hop -> !(hop instanceof Inet6Address) || attachment.hasIpv6())
                            .toList(),
                    attachment.mac(),
                    attachment.priority(),
                    switch (network) {
                        case BridgeNetwork _ -> "";
                        case ParentNetwork parent -> parent.childType().kind();
                    });
        }
    }

    /// Returns whether this ingress endpoint exists only so that the nodes' HTTP proxies can reach the task. Such
    /// an endpoint affects nothing else in the task.
    public boolean isForRoutes() {
        return local.isEmpty() && device.equals(TaskNetwork.Attachment.ROUTES_DEVICE);
    }

    /// Returns all addresses of this interface, IPv4 first.
    public List<Cidr> addresses() {
        return Stream.concat(Stream.of(address), moreAddresses.stream()).toList();
    }

    /// Returns the first IPv6 or IPv4 address that is not link-local, if any.
    public Optional<InetAddress> routableAddress(boolean ipv6) {
        return addresses().stream()
                .filter(cidr -> cidr.isIpv6() == ipv6 && !cidr.address().isLinkLocalAddress())
                .map(Cidr::address)
                .findFirst();
    }

    /// Returns the name and MAC of the interface to create. The MAC is user-specified or derived from the IP
    /// address.
    public Links.NamespaceLink link() {
        String chosen = local.map(Local::mac).orElse("");
        if (!chosen.isEmpty()) {
            return new Links.NamespaceLink(device, chosen);
        }
        if (isOnParent() && address.isIpv6()) {
            // Its neighbours may be in other subnets with the same last bytes, so the MAC depends on the
            // whole address.
            int hash = Arrays.hashCode(address.address().getAddress());
            return new Links.NamespaceLink(
                    device,
                    "02:42:%02x:%02x:%02x:%02x"
                            .formatted(hash >>> 24, hash >>> 16 & 0xff, hash >>> 8 & 0xff, hash & 0xff));
        }
        return Links.NamespaceLink.of(device, address.address());
    }

    /// Returns whether this interface has the given type, `macvlan` or `ipvlan`.
    public boolean isChildOfKind(String kind) {
        return local.filter(endpoint -> endpoint.childKind().equals(kind)).isPresent();
    }

    /// Returns whether this is a macvlan or ipvlan interface rather than the end of a veth pair.
    public boolean isOnParent() {
        return local.filter(endpoint -> !endpoint.childKind().isEmpty()).isPresent();
    }

    /// Returns the IPv6 or IPv4 gateway of a host-local network. Returns empty on an overlay or an internal
    /// network.
    public Optional<InetAddress> gateway(boolean ipv6) {
        return local.stream()
                .flatMap(endpoint -> endpoint.gateways().stream())
                .filter(hop -> ipv6 == hop instanceof Inet6Address)
                .findFirst();
    }
}
