package io.panal.network.dataplane;

import io.panal.kernel.netlink.Links;
import io.panal.kernel.netlink.Netlink;
import io.panal.kernel.netlink.Routes;
import io.panal.network.plan.BridgeNetwork;
import io.panal.network.plan.Cidr;
import io.panal.network.plan.NetworkState;
import io.panal.network.plan.OverlayNetwork;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// Finds other programs' addresses and routes that overlap Panal's subnets, and so divert packets to the wrong
/// interface.
final class SubnetConflicts {
    private SubnetConflicts() {}

    /// An address or route on an interface that does not belong to Panal.
    ///
    /// @param kind the keyword `address` or `route`, as in `ip` commands
    private record ForeignPrefix(String kind, Cidr network, String device) {
        /// Returns whether this address or route captures packets meant for a subnet. The longest prefix wins,
        /// and a local address always wins.
        boolean divertsTrafficOf(Cidr subnet) {
            return subnet.contains(network.address())
                    && (kind.equals("address") || network.prefix() >= subnet.prefix());
        }

        /// Builds the message for operators about this address or route overlapping a Panal subnet, with the
        /// fix.
        String conflictMessage(String panalDevice, Cidr subnet) {
            return ("the %s %s of %s on this node takes packets away from %s, the network of %s: if it is not needed, run"
                            + " `ip %s delete %s dev %s`, else give one of the two networks another subnet")
                    .formatted(kind, network, device, subnet.network(), panalDevice, kind, network, device);
        }
    }

    /// Returns the IPv4 subnet of each of Panal's interfaces in the host's namespace, by interface name.
    static Map<String, Cidr> panalSubnets(
            Optional<NetworkState> state, Optional<Cidr> gateway, List<BridgeNetwork> bridges) {
        Map<String, Cidr> subnets = new TreeMap<>();
        gateway.ifPresent(address -> subnets.put(HostTable.GATEWAY, address));
        state.flatMap(NetworkState::ingress)
                .flatMap(OverlayNetwork::hostAddress)
                .ifPresent(cidr -> subnets.put(HostTable.INGRESS, Cidr.of(cidr)));
        for (BridgeNetwork bridge : bridges) {
            bridge.gateways().stream()
                    .filter(address -> !address.isIpv6())
                    .forEach(address -> subnets.put(bridge.device(), address));
        }
        return subnets;
    }

    /// Returns a message with a remedy for each address or route that conflicts with Panal's subnets.
    ///
    /// @param panalSubnets the subnets, by interface name
    static List<String> problems(Netlink route, Map<String, Cidr> panalSubnets) throws IOException {
        List<ForeignPrefix> prefixes = listForeignPrefixes(route, panalSubnets.keySet());
        return panalSubnets.entrySet().stream()
                .flatMap(subnet -> prefixes.stream()
                        .filter(prefix -> prefix.divertsTrafficOf(subnet.getValue()))
                        .map(prefix -> prefix.conflictMessage(subnet.getKey(), subnet.getValue())))
                .toList();
    }

    /// Lists the addresses and routes of all host interfaces except Panal's.
    private static List<ForeignPrefix> listForeignPrefixes(Netlink route, Set<String> panalDevices) throws IOException {
        List<Routes.LinkAddress> addresses = Routes.addresses(route);
        List<Routes.Destination> routes = Routes.destinations(route);
        List<ForeignPrefix> prefixes = new ArrayList<>();
        Set<Integer> indexes = new TreeSet<>();
        addresses.forEach(held -> indexes.add(held.link()));
        routes.forEach(destination -> indexes.add(destination.link()));
        for (int index : indexes) {
            // Most of the possibly hundreds of interfaces have no address, and are
            // never read.
            Optional<Links.Link> found = Links.find(route, index);
            if (found.isEmpty() || panalDevices.contains(found.get().name())) {
                continue;
            }
            Links.Link link = found.get();
            List<Cidr> ofLink = addresses.stream()
                    .filter(held -> held.link() == link.index())
                    .map(held -> new Cidr(held.address(), held.prefix()))
                    .toList();
            ofLink.forEach(address -> prefixes.add(new ForeignPrefix("address", address, link.name())));
            routes.stream()
                    .filter(destination -> destination.link() == link.index())
                    .flatMap(destination ->
                            destination.network().stream().map(network -> new Cidr(network, destination.prefix())))
                    // The kernel adds a route together with
                    // each address.
                    .filter(network -> ofLink.stream()
                            .noneMatch(address -> address.network().equals(network)))
                    .forEach(network -> prefixes.add(new ForeignPrefix("route", network, link.name())));
        }
        return prefixes;
    }
}
