package io.panal.proxy.haproxy;

import io.panal.core.agent.NetworkOrders;
import io.panal.core.model.Certificate;
import io.panal.core.model.HttpsSettings;
import io.panal.core.model.Id;
import io.panal.core.model.Route;
import io.panal.core.model.RouteRule;
import io.panal.core.model.Service;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// What the orders want of the proxy. A *target* is a service and a port of its tasks.
///
/// @param routes the sites, by each of [Route#keys]
/// @param servers by target, the address and port of each ready task
/// @param awaited the targets that have no ready task, and should get one; true if that is on demand
/// @param certificates PEM by host name
/// @param challenges the answers of HTTP-01, by token
/// @param passwords lines of htpasswd, by their digest
/// @param nodes the addresses of the swarm's nodes; `named` if a trusted proxy has just this address, or `unnamed`
record Sites(
        Map<String, Site> routes,
        Map<String, List<String>> servers,
        Map<String, Boolean> awaited,
        Map<String, String> certificates,
        Map<String, String> challenges,
        Map<String, List<String>> passwords,
        Map<String, String> nodes,
        HttpsSettings settings) {
    static final Sites NONE = empty(HttpsSettings.NONE);

    /// A target that never has a task.
    private static final String CLOSED_TARGET = "closed";

    /// Ends a target whose tasks speak TLS.
    static final String TLS_SUFFIX = ":tls";

    record Site(String target, RuleLines rules) {}

    private static Sites empty(HttpsSettings settings) {
        return new Sites(
                new TreeMap<>(),
                new TreeMap<>(),
                new TreeMap<>(),
                new TreeMap<>(),
                new TreeMap<>(),
                new TreeMap<>(),
                new TreeMap<>(),
                settings);
    }

    /// @throws IllegalArgumentException if a leader has sent what it should have refused
    static Sites of(NetworkOrders orders) {
        return of(proxiedServices(orders), orders.https(), orders.nodes());
    }

    static Sites of(List<NetworkOrders.BalancedService> services, NetworkOrders.Https https, List<String> nodes) {
        if (services.stream().allMatch(service -> service.routes().isEmpty())) {
            return NONE;
        }
        Sites sites = empty(https.settings());
        sites.addNodes(nodes);
        Map<String, Id<Service>> ids = new HashMap<>();
        services.forEach(service -> ids.put(service.name(), service.id()));
        Map<String, List<Route>> guarded = indexGuardedRoutes(services, https.closed());
        for (NetworkOrders.BalancedService service : services) {
            for (Route route : service.routes()) {
                sites.add(service, route, RuleLines.of(route, findGuardedKeysBelow(route, guarded), ids));
            }
            service.authPorts().forEach(port -> sites.addTarget(service, target(service.id(), port), _ -> port));
        }
        for (Route route : https.closed()) {
            route.keys().forEach(sites::addClosedRoute);
        }
        sites.addHostlessPaths(
                services.stream().flatMap(service -> service.routes().stream()).toList());
        https.certificates().forEach(served -> sites.certificates.put(served.host(), served.pem()));
        Stream.concat(Stream.of(Certificate.Order.TEST_TOKEN), https.tokens().stream())
                .forEach(token -> {
                    if (!(token + https.thumbprint()).matches("[\\w-]*")) {
                        throw new IllegalArgumentException("a token or the thumbprint is not base64url");
                    }
                    sites.challenges.put(token, token + "." + https.thumbprint());
                });
        return sites;
    }

    /// Makes a key respond with 503, unless a route has it.
    private void addClosedRoute(String key) {
        routes.putIfAbsent(key, new Site(CLOSED_TARGET, new RuleLines(List.of(), false, false, false)));
        servers.put(CLOSED_TARGET, List.of());
    }

    /// Gives the paths that a host's route excludes to the routes without a host that have them.
    private void addHostlessPaths(List<Route> allRoutes) {
        Map<String, Site> hostless = new TreeMap<>(routes);
        hostless.keySet().removeIf(key -> !key.startsWith(Route.ANY_HOST + "/"));
        Map<String, Site> added = new TreeMap<>();
        for (Route route : allRoutes) {
            List<String> excluded =
                    route.excludedPaths().stream().map(Route::pathKey).toList();
            hostless.forEach((key, site) -> {
                String path = key.substring(Route.ANY_HOST.length());
                if (excluded.stream().anyMatch(path::startsWith)
                        && route.keys().contains(findLongestKey(route.host() + path))) {
                    added.put(route.host() + path, site);
                }
            });
        }
        added.forEach(routes::putIfAbsent);
    }

    private String findLongestKey(String request) {
        String key = request;
        while (!key.isEmpty() && !routes.containsKey(key)) {
            key = key.substring(0, key.length() - 1);
        }
        return key;
    }

    /// By their host, by the wildcard that covers it, and by [Route#ANY_HOST] if requests can fall to that.
    private static Map<String, List<Route>> indexGuardedRoutes(List<NetworkOrders.BalancedService> services, List<Route> closed) {
        Map<String, List<Route>> guarded = new HashMap<>();
        Set<String> wholeHosts = services.stream()
                .flatMap(service -> service.routes().stream())
                .filter(route -> route.path().isEmpty() && route.excludedPaths().isEmpty())
                .map(Route::host)
                .collect(Collectors.toSet());
        Stream.concat(
                        closed.stream(),
                        services.stream()
                                .flatMap(service -> service.routes().stream())
                                .filter(Route::isGuarded))
                .filter(route -> !route.path().isEmpty())
                .forEach(route -> Stream.of(
                                route.host(),
                                route.host().replaceFirst("^[^.]+", "*"),
                                wholeHosts.contains(route.host()) ? route.host() : Route.ANY_HOST)
                        .distinct()
                        .forEach(host -> guarded.computeIfAbsent(host, _ -> new ArrayList<>())
                                .add(route)));
        return guarded;
    }

    /// The keys of the guarded routes whose requests this one would get if their paths were spelt otherwise.
    private static List<String> findGuardedKeysBelow(Route route, Map<String, List<Route>> guarded) {
        String path = route.keys().getFirst().substring(route.host().length());
        return guarded.getOrDefault(route.host(), List.of()).stream()
                .filter(other -> !other.equals(route))
                .flatMap(other -> other.keys().stream()
                        .filter(key -> key.startsWith(path, other.host().length())))
                .toList();
    }

    private void addNodes(List<String> addresses) {
        List<String> named = settings.trustedProxies().stream()
                .flatMap(network -> normalizeAddress(network.replaceFirst(network.contains(":") ? "/128$" : "/32$", "")))
                .toList();
        addresses.stream()
                .flatMap(Sites::normalizeAddress)
                .forEach(address -> nodes.put(address, named.contains(address) ? "named" : "unnamed"));
    }

    /// Nodes report their addresses themselves, so the text may be anything.
    private static Stream<String> normalizeAddress(String text) {
        try {
            InetAddress address = InetAddress.ofLiteral(text.split("%", 2)[0]);
            return address.isLoopbackAddress() ? Stream.empty() : Stream.of(address.getHostAddress());
        } catch (IllegalArgumentException _) {
            return Stream.empty();
        }
    }

    private void add(NetworkOrders.BalancedService service, Route route, RuleLines rules) {
        boolean usesTls = route.rules().contains(new RouteRule.BackendTls());
        String target = target(service.id(), route.port()) + (usesTls ? TLS_SUFFIX : "");
        addTarget(service, target, task -> task.port(route));
        for (String key : route.keys()) {
            // An older leader may have accepted a second claim whose labels it did not understand.
            if (routes.put(key, new Site(target, rules)) != null) {
                routes.remove(key);
                addClosedRoute(key);
            }
        }
        for (RouteRule rule : route.rules()) {
            if (rule instanceof RouteRule.Passwords guard) {
                passwords.put(RuleLines.digest(guard.users()), guard.users());
            }
        }
    }

    private void addTarget(
            NetworkOrders.BalancedService service, String target, ToIntFunction<NetworkOrders.Backend> portOfTask) {
        if (service.awaitsTask()) {
            awaited.put(target, service.maySleep());
        }
        servers.computeIfAbsent(
                target,
                _ -> service.backends().stream()
                        .map(task ->
                                Inet4Address.ofLiteral(task.ip()).getHostAddress() + ":" + portOfTask.applyAsInt(task))
                        .toList());
    }

    /// The services that have routes, or judge the requests of others.
    static List<NetworkOrders.BalancedService> proxiedServices(NetworkOrders orders) {
        return orders.overlays().stream()
                .filter(NetworkOrders.Overlay::ingress)
                .flatMap(overlay -> overlay.services().stream())
                .filter(service ->
                        !service.routes().isEmpty() || !service.authPorts().isEmpty())
                .toList();
    }

    static String target(Id<Service> service, int port) {
        return service + ":" + port;
    }

    static String serviceIdOf(String target) {
        return target.split(":", -1)[0];
    }

    /// Without the tasks on some hosts. A target keeps them if it has no others, as a virtual address does.
    Sites withoutTasksOn(Set<InetAddress> hosts, NetworkOrders orders) {
        if (hosts.isEmpty()) {
            return this;
        }
        Set<String> avoided = orders.overlays().stream()
                .filter(NetworkOrders.Overlay::ingress)
                .flatMap(overlay -> overlay.peers().stream())
                .filter(peer -> hosts.contains(InetAddress.ofLiteral(peer.host())))
                .map(NetworkOrders.Peer::ip)
                .collect(Collectors.toSet());
        Map<String, List<String>> rest = new TreeMap<>(servers);
        rest.replaceAll((_, all) -> {
            List<String> others = all.stream()
                    .filter(server -> !avoided.contains(server.split(":", -1)[0]))
                    .toList();
            return others.isEmpty() ? all : others;
        });
        return new Sites(routes, rest, awaited, certificates, challenges, passwords, nodes, settings);
    }

    Sites withoutCertificates(Set<String> hosts) {
        Map<String, String> rest = new TreeMap<>(certificates);
        rest.keySet().removeAll(hosts);
        return new Sites(routes, servers, awaited, rest, challenges, passwords, nodes, settings);
    }
}
