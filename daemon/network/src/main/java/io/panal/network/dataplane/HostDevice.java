package io.panal.network.dataplane;

import io.panal.kernel.netlink.Links;
import io.panal.kernel.netlink.Netlink;
import io.panal.kernel.netlink.Routes;
import io.panal.network.plan.Cidr;
import io.panal.network.task.Deviations;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/// The desired state of a network interface: up, with the given addresses and the routes to the subnets.
///
/// @param where the interface's owner, as in `Deviation.where`
/// @param onLink the additional IPv4 subnets that are reached directly, from the first address
record HostDevice(String where, String name, List<Cidr> addresses, List<Cidr> onLink) {
    /// The word in drift reports for an interface, address or route that does not exist.
    static final String MISSING = "missing";

    HostDevice {
        addresses = List.copyOf(addresses);
        onLink = List.copyOf(onLink);
    }

    HostDevice(String where, String name, List<Cidr> addresses) {
        this(where, name, addresses, List.of());
    }

    /// A snapshot of the addresses and IPv4 routes in a network namespace.
    record KernelState(List<Routes.LinkAddress> addresses, List<Routes.Destination> routes) {
        /// Reads the current addresses and routes of the socket's network namespace.
        static KernelState of(Netlink route) throws IOException {
            return new KernelState(Routes.addresses(route), Routes.destinations(route));
        }

        private boolean hasAddress(Links.Link link, Cidr address) {
            return addresses.contains(new Routes.LinkAddress(link.index(), address.address(), address.prefix()));
        }

        private boolean hasRoute(Links.Link link, Cidr network) {
            return routes.contains(
                    new Routes.Destination(link.index(), Optional.of(network.address()), network.prefix()));
        }
    }

    /// Brings the interface up, and adds missing addresses and routes.
    ///
    /// @return the interface; empty if the interface does not exist
    Optional<Links.Link> reconcile(Netlink route, KernelState existing, Deviations findings) throws IOException {
        Optional<Links.Link> found = Links.find(route, name);
        if (found.isEmpty()) {
            return found;
        }
        Links.Link link = found.get();
        if (findings.reportUnless(link.up(), where, "interface " + name, "down", Deviations.UP)) {
            route.send(Links.up(link.index()));
        }
        for (Cidr address : addresses) {
            boolean hasAddress = existing.hasAddress(link, address);
            if (findings.reportUnless(
                    hasAddress, where, "address " + address + " of " + name, MISSING, Deviations.PRESENT)) {
                route.send(Routes.addAddress(link.index(), address.address(), address.prefix()));
            }
            if (link.up() && hasAddress) {
                reconcileRoute(route, link, address, existing, findings);
            }
        }
        for (Cidr subnet : onLink) {
            String what = "route " + subnet + " of " + name;
            if (findings.reportUnless(existing.hasRoute(link, subnet), where, what, MISSING, Deviations.PRESENT)) {
                route.send(Routes.connectedRoute(
                        link.index(), addresses.getFirst().address(), subnet.address(), subnet.prefix()));
            }
        }
        return found;
    }

    /// Restores the subnet route of an IPv4 address. The kernel adds the route together with the address, so the
    /// route is missing only if deleted later.
    private void reconcileRoute(Netlink route, Links.Link link, Cidr address, KernelState existing, Deviations findings)
            throws IOException {
        if (address.isIpv6() || address.prefix() >= 31) {
            return;
        }
        Cidr network = address.network();
        if (findings.reportUnless(
                existing.hasRoute(link, network),
                where,
                "route " + network + " of " + name,
                MISSING,
                Deviations.PRESENT)) {
            route.send(Routes.connectedRoute(link.index(), address.address(), network.address(), network.prefix()));
        }
    }
}
