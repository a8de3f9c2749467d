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

/// The addresses and subnets that a host uses: those of its interfaces, and the destinations of its routes.
public final class HostAddresses {
    /// A router may have a route for each network of the internet.
    private static final int SUBNETS_MAX = 2000;

    private static final int ADDRESSES_MAX = 256;

    private static final Set<String> IGNORED_INTERFACES = Set.of("lo", HostTable.INGRESS);

    /// The kernel has no mark for them that both families share.
    private static final Set<InetAddress> MOVING_ADDRESSES = ConcurrentHashMap.newKeySet();

    private HostAddresses() {}

    /// The IPv4 subnets that this host uses outside the swarm, such as `192.168.1.0/24`. The leader avoids them for
    /// new networks.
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

    /// The addresses of this host's interfaces, without those that mean something else on other hosts: link-local
    /// ones, moving ones, and those of Panal's interfaces and Docker's bridges.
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

    /// The same with their interfaces, in the kernel's order.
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

    /// Whether an address of this host stays here, so that the node may be known by it.
    public static boolean isPermanent(InetAddress address) {
        return !MOVING_ADDRESSES.contains(address);
    }

    /// Notes whether keepalived may put an address on this host.
    public static void setMoving(InetAddress address, boolean isMoving) {
        boolean _ = isMoving ? MOVING_ADDRESSES.add(address) : MOVING_ADDRESSES.remove(address);
    }

    /// All addresses and route destinations, in a new list.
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
