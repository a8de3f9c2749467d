package io.panal.network.dataplane;

import io.panal.kernel.netlink.Links;
import io.panal.kernel.netlink.Netlink;
import io.panal.kernel.netlink.Routes;
import io.panal.network.plan.Cidr;
import java.io.IOException;
import java.util.Comparator;
import java.util.Optional;

/// Adds routes for replies to clients in the ingress subnet.
///
/// The host's own route for that subnet leads into the overlay. Replies to clients outside the overlay carry a mark,
/// by which they take the route that the host would use without the overlay.
final class ReturnRoutes {
    /// The routing table has the same number.
    static final int MARK = 0x70616e61;

    private ReturnRoutes() {}

    /// Adds or updates the route. Safe to repeat.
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

    private static boolean coversSubnet(Routes.Destination to, Cidr subnet) {
        return to.network()
                .map(network ->
                        to.prefix() <= subnet.prefix() && new Cidr(network, to.prefix()).contains(subnet.address()))
                .orElse(true);
    }

    static void remove(Netlink route) throws IOException {
        route.send(Routes.removeMarkRule(false, MARK, MARK), Routes.removeDefaultRoute(MARK));
    }
}
