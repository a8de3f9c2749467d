package io.panal.network.dataplane;

import io.panal.kernel.netlink.Links;
import io.panal.kernel.netlink.Netlink;
import io.panal.kernel.netlink.Routes;
import io.panal.network.plan.Cidr;
import java.io.IOException;
import java.util.Comparator;
import java.util.Optional;

/// Sets up policy routing for replies to external clients whose addresses overlap the ingress subnet.
///
/// The host's normal route for that subnet leads into the overlay. Replies to external clients carry a packet
/// mark, which selects the route that the host would use without the overlay.
final class ReturnRoutes {
    /// The packet mark of replies to external clients, and also the number of the routing table for these replies.
    static final int MARK = 0x70616e61;

    private ReturnRoutes() {}

    /// Sets up policy routing so that replies reach external clients whose addresses overlap the ingress subnet.
    /// Replies with the packet mark use the gateway that the host would choose for that subnet without the
    /// overlay. Idempotent.
    static void reconcile(Netlink route, Cidr ingress) throws IOException {
        int ingressLink = Links.require(route, HostTable.INGRESS).index();
        Optional<Routes.GatewayRoute> outside = Routes.gatewayRoutes(route).stream()
                .filter(candidate -> candidate.to().link() != ingressLink && coversSubnet(candidate.to(), ingress))
                .max(Comparator.comparingInt(candidate -> candidate.to().prefix()));
        if (outside.isPresent()) {
            route.send(
                    Routes.defaultRouteOnLink(
                            outside.get().gateway(), outside.get().to().link(), MARK),
                    Routes.markRule(false, MARK, MARK));
        }
    }

    /// Returns whether a route's destination includes the whole subnet; true for a default route.
    private static boolean coversSubnet(Routes.Destination to, Cidr subnet) {
        return to.network()
                .map(network ->
                        to.prefix() <= subnet.prefix() && new Cidr(network, to.prefix()).contains(subnet.address()))
                .orElse(true);
    }

    /// Deletes the policy routing for replies to external clients whose addresses overlap the ingress subnet.
    static void remove(Netlink route) throws IOException {
        route.send(Routes.removeMarkRule(false, MARK, MARK), Routes.removeDefaultRoute(MARK));
    }
}
