package io.panal.proxy.haproxy;

import io.panal.core.agent.NetworkOrders;
import io.panal.core.model.Id;
import io.panal.core.model.Route;
import io.panal.core.model.Service;
import java.net.Inet4Address;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// What the orders want of the proxy.
///
/// @param targets by the name of a route, a service and a port of its tasks
/// @param servers by target, the address and port of each ready task
/// @param awaited the targets that have no ready task, and should get one
/// @param certificates PEM by host name
record Sites(
        Map<String, String> targets,
        Map<String, List<String>> servers,
        Set<String> awaited,
        Map<String, String> certificates,
        String thumbprint) {
    static final Sites NONE = new Sites(Map.of(), Map.of(), Set.of(), Map.of(), "");

    /// A target that never has a task.
    private static final String CLOSED = "closed";

    /// @throws IllegalArgumentException if a leader has sent what it should have refused
    static Sites of(NetworkOrders orders) {
        Map<String, String> targets = new TreeMap<>();
        Map<String, List<String>> servers = new TreeMap<>();
        Set<String> awaited = new TreeSet<>();
        for (NetworkOrders.Balanced service : routed(orders)) {
            for (Route route : service.routes()) {
                String target = target(service.id(), route.port());
                targets.put(route.name(), target);
                if (service.awaitsTask()) {
                    awaited.add(target);
                }
                servers.computeIfAbsent(
                        target,
                        _ -> service.backends().stream()
                                .map(task ->
                                        Inet4Address.ofLiteral(task.ip()).getHostAddress() + ":" + task.port(route))
                                .toList());
            }
        }
        if (targets.isEmpty()) {
            return NONE;
        }
        for (Route route : orders.https().closed()) {
            targets.putIfAbsent(route.name(), CLOSED);
            servers.put(CLOSED, List.of());
        }
        Map<String, String> certificates = new TreeMap<>();
        orders.https().certificates().forEach(own -> certificates.put(own.host(), own.pem()));
        if (!orders.https().thumbprint().matches("[\\w-]*")) {
            throw new IllegalArgumentException("the thumbprint is not base64url");
        }
        return new Sites(targets, servers, awaited, certificates, orders.https().thumbprint());
    }

    /// The services that have routes.
    static List<NetworkOrders.Balanced> routed(NetworkOrders orders) {
        return orders.overlays().stream()
                .filter(NetworkOrders.Overlay::ingress)
                .flatMap(overlay -> overlay.services().stream())
                .filter(service -> !service.routes().isEmpty())
                .toList();
    }

    static String target(Id<Service> service, int port) {
        return service + ":" + port;
    }

    static String service(String target) {
        return target.split(":", -1)[0];
    }

    Sites withoutCertificates(Set<String> hosts) {
        Map<String, String> rest = new TreeMap<>(certificates);
        rest.keySet().removeAll(hosts);
        return new Sites(targets, servers, awaited, rest, thumbprint);
    }
}
