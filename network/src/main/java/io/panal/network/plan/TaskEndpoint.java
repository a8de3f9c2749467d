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

/// A task's interface on one network.
///
/// @param device name in the task's namespace, such as `eth0`
/// @param moreAddresses see [TaskNetwork.Attachment]
/// @param onLinkSubnets see [TaskNetwork.Attachment]
/// @param local present on a network of this host, absent on an overlay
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

    static TaskEndpoint of(TaskNetwork.Attachment attachment, String device, Optional<HostNetwork> network) {
        return new TaskEndpoint(
                attachment.networkId(),
                device,
                Cidr.of(attachment.addressCidr()),
                attachment.moreAddresses().stream().map(Cidr::of).toList(),
                attachment.onLinkSubnets().stream().map(Cidr::of).toList(),
                network.map(ofHost -> Local.of(ofHost, attachment)));
    }

    /// What only endpoints on networks of this host have.
    ///
    /// @param networkName among networks of equal priority, the first by name gets the default route
    /// @param gateways next hops to the outside; none in an internal network
    /// @param mac chosen by the user, or empty
    /// @param priority see [TaskNetwork.Attachment]
    /// @param childKind `macvlan` or `ipvlan`; empty on a bridge
    record Local(
            String networkName,
            @JsonFormat(shape = JsonFormat.Shape.NUMBER) List<InetAddress> gateways,
            String mac,
            long priority,
            String childKind) {
        /// The network with the default route comes first.
        static final Comparator<Local> DEFAULT_ROUTE_FIRST = Comparator.comparingLong(
                        (Local endpoint) -> -endpoint.priority())
                .thenComparing(Local::networkName);

        Local {
            gateways = List.copyOf(gateways);
        }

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

    /// Whether it only answers the nodes' proxies. All else in the task is as it would be without this endpoint.
    public boolean isForRoutes() {
        return local.isEmpty() && device.equals(TaskNetwork.Attachment.ROUTES_DEVICE);
    }

    /// All addresses, IPv4 first.
    public List<Cidr> addresses() {
        return Stream.concat(Stream.of(address), moreAddresses.stream()).toList();
    }

    /// The first address of a family that is not link-local.
    public Optional<InetAddress> routableAddress(boolean ipv6) {
        return addresses().stream()
                .filter(cidr -> cidr.isIpv6() == ipv6 && !cidr.address().isLinkLocalAddress())
                .map(Cidr::address)
                .findFirst();
    }

    /// The interface to create, with the user's MAC or one that is derived from the address.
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

    /// @param kind `macvlan` or `ipvlan`
    public boolean isChildOfKind(String kind) {
        return local.filter(endpoint -> endpoint.childKind().equals(kind)).isPresent();
    }

    /// Whether it is a macvlan or ipvlan interface, and not the end of a veth pair.
    public boolean isOnParent() {
        return local.filter(endpoint -> !endpoint.childKind().isEmpty()).isPresent();
    }

    /// The next hop of a family on a network of this host.
    public Optional<InetAddress> gateway(boolean ipv6) {
        return local.stream()
                .flatMap(endpoint -> endpoint.gateways().stream())
                .filter(hop -> ipv6 == hop instanceof Inet6Address)
                .findFirst();
    }
}
