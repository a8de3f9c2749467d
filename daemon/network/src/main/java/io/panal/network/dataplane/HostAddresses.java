package io.panal.network.dataplane;

import io.panal.kernel.netlink.Links;
import io.panal.kernel.netlink.Netlink;
import io.panal.kernel.netlink.Routes;
import io.panal.network.plan.Cidr;
import java.io.IOException;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Lists the addresses and subnets that this host uses, from interface addresses and route destinations.
public final class HostAddresses {
    /// Limits the subnets reported to the leader, because a router may have a route for every network of the
    /// internet.
    private static final int SUBNETS_MAX = 2000;

    /// Limits the number of this host's IP addresses that [#local] reports.
    private static final int ADDRESSES_MAX = 256;

    /// The interfaces whose subnets are not reported as used outside the swarm.
    private static final Set<String> IGNORED_INTERFACES = Set.of("lo", HostTable.INGRESS);

    /// The virtual IPs that keepalived may assign to this host. Tracked here because the kernel has no address
    /// marker that works for both IPv4 and IPv6.
    private static final Set<InetAddress> MOVING_ADDRESSES = ConcurrentHashMap.newKeySet();

    private HostAddresses() {}

    /// Returns the IPv4 subnets that this host uses outside the swarm, such as `192.168.1.0/24`. The leader avoids
    /// these subnets for new networks.
    public static List<String> nonSwarmSubnets() throws IOException {
        try (Netlink here = Netlink.routeHere()) {
            Set<Integer> ownLinks = Links.list(here).stream()
                    .filter(link -> IGNORED_INTERFACES.contains(link.name()))
                    .map(Links.Link::index)
                    .collect(Collectors.toSet());
            Stream<Cidr> addresses = Routes.addresses(here).stream()
                    .filter(held -> !ownLinks.contains(held.link()))
                    .map(held -> new Cidr(held.address(), held.prefix()).network());
            Stream<Cidr> routes = Routes.destinations(here).stream()
                    .filter(route -> route.prefix() > 0 && !ownLinks.contains(route.link()))
                    .flatMap(route -> route.network().map(to -> new Cidr(to, route.prefix())).stream());
            return Stream.concat(addresses, routes)
                    .filter(subnet -> !subnet.isIpv6())
                    .map(Cidr::toString)
                    .distinct()
                    .sorted()
                    .limit(SUBNETS_MAX)
                    .toList();
        }
    }

    /// Returns up to 256 addresses of this host's interfaces, sorted. Omits addresses that do not identify this
    /// host: link-local addresses, keepalived's moving addresses, and the addresses of Panal's interfaces and
    /// Docker's bridges.
    public static List<String> local() throws IOException {
        try (Netlink here = Netlink.routeHere()) {
            return externalAddresses(here).stream()
                    .map(held -> Cidr.formatAddress(held.address()))
                    .distinct()
                    .sorted()
                    .limit(ADDRESSES_MAX)
                    .toList();
        }
    }

    /// Returns this host's addresses with the interface indexes, in kernel order. Like [#local], omits link-local
    /// addresses, moving addresses, Panal's interfaces and Docker's bridges.
    public static List<Routes.LinkAddress> externalAddresses(Netlink here) throws IOException {
        List<Routes.LinkAddress> all = Routes.addresses(here);
        Set<Integer> outer = Links.list(here).stream()
                .filter(link -> !link.name().startsWith("panal")
                        && !link.alias().startsWith(BridgeDevice.ALIAS_PREFIX)
                        && !HostNetworks.isDockerBridgeName(link.name()))
                .map(Links.Link::index)
                .collect(Collectors.toSet());
        return all.stream()
                .filter(held -> !held.address().isLinkLocalAddress()
                        && outer.contains(held.link())
                        && isPermanent(held.address()))
                .toList();
    }

    /// Returns whether a local address can identify this node; false for a moving address that keepalived moves
    /// between hosts.
    public static boolean isPermanent(InetAddress address) {
        return !MOVING_ADDRESSES.contains(address);
    }

    /// Registers or unregisters an address as a virtual IP that keepalived may assign to this host.
    public static void setMoving(InetAddress address, boolean isMoving) {
        boolean _ = isMoving ? MOVING_ADDRESSES.add(address) : MOVING_ADDRESSES.remove(address);
    }

    /// Returns all interface addresses and non-default route destinations of the host, in a new mutable list.
    static List<Cidr> inUse(Netlink host) throws IOException {
        List<Cidr> taken = new ArrayList<>();
        Routes.addresses(host).forEach(held -> taken.add(new Cidr(held.address(), held.prefix())));
        Routes.destinations(host).stream()
                .filter(destination -> destination.prefix() > 0)
                .forEach(destination ->
                        destination.network().ifPresent(network -> taken.add(new Cidr(network, destination.prefix()))));
        return taken;
    }
}
