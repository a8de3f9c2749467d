package io.panal.proxy.haproxy;

import io.panal.api.model.Certificate;
import io.panal.api.model.Dashboard;
import io.panal.api.model.HttpsSettings;
import io.panal.api.model.Id;
import io.panal.api.model.Route;
import io.panal.api.model.RouteRule;
import io.panal.api.model.Service;
import io.panal.core.agent.NetworkOrders;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The desired state of this node's proxy, derived from the leader's orders. A *target* is a service and a port of
/// the service's tasks.
///
/// @param routes the sites, by each of [Route#keys]
/// @param servers the address and port of each ready task, by target
/// @param awaited the targets that have no ready task but expect a task; the value is true if the task starts on
///     demand
/// @param certificates the PEM text by host name
/// @param challenges the responses to ACME HTTP-01 challenges, by token
/// @param passwords the lists of htpasswd lines, by the digest of each list
/// @param nodes the addresses of the swarm's nodes; the value is `named` if a trusted proxy has exactly this
///     address, otherwise `unnamed`
/// @param dashboard the dashboard that this manager serves
record Sites(
        Map<String, Site> routes,
        Map<String, List<String>> servers,
        Map<String, Boolean> awaited,
        Map<String, String> certificates,
        Map<String, String> challenges,
        Map<String, List<String>> passwords,
        Map<String, String> nodes,
        HttpsSettings settings,
        Optional<Dashboard> dashboard) {
    /// The proxy's desired state when no service has a route.
    static final Sites NONE = empty(HttpsSettings.NONE, Optional.empty());

    /// The name of a placeholder backend without tasks, for routes that must respond with 503.
    private static final String CLOSED_TARGET = "closed";

    /// The suffix of a backend target (service and port) whose tasks expect TLS connections from the proxy.
    static final String TLS_SUFFIX = ":tls";

    /// The destination of a route, and the rules that apply to the route's requests.
    ///
    /// @param target the destination as `SERVICE_ID:PORT`
    record Site(String target, RuleLines rules) {}

    /// Returns a proxy state without routes, with mutable maps for the caller to fill.
    private static Sites empty(HttpsSettings settings, Optional<Dashboard> dashboard) {
        return new Sites(
                new TreeMap<>(),
                new TreeMap<>(),
                new TreeMap<>(),
                new TreeMap<>(),
                new TreeMap<>(),
                new TreeMap<>(),
                new TreeMap<>(),
                settings,
                dashboard);
    }

    /// Derives the proxy's desired state from a node's network orders.
    ///
    /// @throws IllegalArgumentException if the orders contain a value that the leader should have rejected
    static Sites of(NetworkOrders orders) {
        return of(proxiedServices(orders), orders.https(), orders.nodes());
    }

    /// Derives the proxy's desired state from the services' routes and the HTTPS settings.
    ///
    /// @param nodes the IP addresses of the swarm's nodes
    static Sites of(List<NetworkOrders.BalancedService> services, NetworkOrders.Https https, List<String> nodes) {
        if (https.dashboard().isEmpty()
                && services.stream().allMatch(service -> service.routes().isEmpty())) {
            return NONE;
        }
        Sites sites = empty(https.settings(), https.dashboard());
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
        https.dashboard().ifPresent(sites::addDashboard);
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

    /// Gives all paths of the dashboard's name to the dashboard, also those that a rejected route has closed.
    private void addDashboard(Dashboard served) {
        routes.keySet().removeIf(key -> key.startsWith(served.name() + "/"));
        var site = new Site(DashboardLink.BACKEND, RuleLines.of(served));
        served.route().keys().forEach(key -> routes.put(key, site));
    }

    /// Makes the proxy respond with 503 for a route key (host and path), unless a route already serves the key.
    private void addClosedRoute(String key) {
        routes.putIfAbsent(key, new Site(CLOSED_TARGET, new RuleLines(List.of(), false, false, false)));
        servers.put(CLOSED_TARGET, List.of());
    }

    /// Lets requests for paths that a host's route excludes fall through to the matching routes that apply to any
    /// host.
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

    /// Returns the longest route key that is a prefix of a request's host and path, or an empty string if no key
    /// matches.
    private String findLongestKey(String request) {
        String key = request;
        while (!key.isEmpty() && !routes.containsKey(key)) {
            key = key.substring(0, key.length() - 1);
        }
        return key;
    }

    /// Builds a lookup table from host names to the routes that restrict access to a path. Each route is listed
    /// under the route's host, and under the wildcard that covers the host. The route is also listed under
    /// [Route#ANY_HOST] if the host's requests can fall through to a catch-all route.
    private static Map<String, List<Route>> indexGuardedRoutes(
            List<NetworkOrders.BalancedService> services, List<Route> closed) {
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

    /// Finds the access-restricted routes whose restrictions a client could bypass through `route`, and returns
    /// the host and path of each. These routes lie below the path of `route`, which would receive their requests
    /// if a client spelt the path differently.
    private static List<String> findGuardedKeysBelow(Route route, Map<String, List<Route>> guarded) {
        String path = route.keys().getFirst().substring(route.host().length());
        return guarded.getOrDefault(route.host(), List.of()).stream()
                .filter(other -> !other.equals(route))
                .flatMap(other -> other.keys().stream()
                        .filter(key -> key.startsWith(path, other.host().length())))
                .toList();
    }

    /// Records the IP addresses of the swarm's nodes, and whether each address is explicitly listed as a trusted
    /// proxy.
    private void addNodes(List<String> addresses) {
        List<String> named = settings.trustedProxies().stream()
                .flatMap(
                        network -> normalizeAddress(network.replaceFirst(network.contains(":") ? "/128$" : "/32$", "")))
                .toList();
        addresses.stream()
                .flatMap(Sites::normalizeAddress)
                .forEach(address -> nodes.put(address, named.contains(address) ? "named" : "unnamed"));
    }

    /// Returns the canonical form of an IP address, or nothing for a loopback address or invalid text. Nodes
    /// report their own addresses, so the text is untrusted.
    private static Stream<String> normalizeAddress(String text) {
        try {
            InetAddress address = InetAddress.ofLiteral(text.split("%", 2)[0]);
            return address.isLoopbackAddress() ? Stream.empty() : Stream.of(address.getHostAddress());
        } catch (IllegalArgumentException _) {
            return Stream.empty();
        }
    }

    /// Registers a service's route, with the backend servers and password lists. A host and path that is claimed
    /// twice responds with 503.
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

    /// Adds a service's tasks as the HAProxy servers for one port of the service. Also records whether requests
    /// must wait until a task is ready.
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

    /// Returns the services in the ingress network that have routes, or that act as the forward authentication
    /// server of a route.
    static List<NetworkOrders.BalancedService> proxiedServices(NetworkOrders orders) {
        return orders.overlays().stream()
                .filter(NetworkOrders.Overlay::ingress)
                .flatMap(overlay -> overlay.services().stream())
                .filter(service ->
                        !service.routes().isEmpty() || !service.authPorts().isEmpty())
                .toList();
    }

    /// Returns the name under which the proxy identifies a service's port as a backend: `SERVICE_ID:PORT`.
    static String target(Id<Service> service, int port) {
        return service + ":" + port;
    }

    /// Extracts the service ID from a backend target of the form `SERVICE_ID:PORT`.
    static String serviceIdOf(String target) {
        return target.split(":", -1)[0];
    }

    /// Returns this proxy configuration without the backend tasks on the given hosts. A service port that would
    /// lose all backends stays unchanged, as in the load balancing of virtual IPs.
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
        return new Sites(routes, rest, awaited, certificates, challenges, passwords, nodes, settings, dashboard);
    }

    /// Returns a copy without the TLS certificates of the given host names.
    Sites withoutCertificates(Set<String> hosts) {
        Map<String, String> rest = new TreeMap<>(certificates);
        rest.keySet().removeAll(hosts);
        return new Sites(routes, servers, awaited, rest, challenges, passwords, nodes, settings, dashboard);
    }
}
