package io.panal.proxy.haproxy;

import io.panal.api.model.Dashboard;
import io.panal.api.model.HttpsSettings;
import io.panal.api.model.Route;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;

/// The configuration that a HAProxy process has loaded: backends, maps, certificates and settings.
///
/// HAProxy 2.6 cannot add a backend at runtime, and a reload with a thousand certificates takes seconds. So
/// HAProxy starts with spare backends, and a target (a service and port) keeps the same backend as long as the
/// target has routes.
///
/// @param backends the backends; the index is the number in a backend's name
/// @param maps the entries of each of [#MAPS]
/// @param certificates the digest of each certificate, by host name
/// @param passwords the htpasswd lines, as in [Sites], for a daemon that starts without a leader
/// @param settings the global settings, whose change needs a reload
/// @param dashboard the served dashboard, also for a daemon that starts without a leader
record HaproxyLayout(
        List<Backend> backends,
        Map<String, Map<String, String>> maps,
        Map<String, String> certificates,
        Map<String, List<String>> passwords,
        HttpsSettings settings,
        Optional<Dashboard> dashboard) {
    /// The empty configuration, without backends, routes or certificates.
    static final HaproxyLayout NONE =
            new HaproxyLayout(List.of(), Map.of(), Map.of(), Map.of(), HttpsSettings.NONE, Optional.empty());

    /// The HAProxy map from a backend's name to the time until which requests wait for a ready task, in seconds
    /// since 1970.
    private static final String AWAITED_MAP = "awaited.map";
    /// Marks a service that is scaled to zero and starts on demand. The value takes the place of a deadline in
    /// HAProxy's [#AWAITED_MAP].
    ///
    /// Each HTTP request for such a service asks for a task, and waits with a separate timeout. `routes.lua`
    /// contains the same number.
    private static final String ON_DEMAND = "99999999999";

    /// The HAProxy map from the token of an ACME HTTP-01 challenge to the response.
    private static final String CHALLENGES_MAP = "challenges.map";
    /// The HAProxy map from a target (`SERVICE_ID:PORT`) to the name of the target's backend.
    private static final String TARGETS_MAP = "targets.map";
    /// The HAProxy map that holds the rules of all routes, as [RuleLines] serializes them.
    private static final String RULES_MAP = "rules.map";
    /// The HAProxy map from each key of a route (host and path) to the backend's name and the ID of the route's
    /// rules.
    private static final String ROUTES_MAP = "routes.map";
    /// The HAProxy map that holds the addresses of the swarm's nodes; see [Sites#nodes].
    private static final String NODES_MAP = "nodes.map";

    /// The file names of the layout's HAProxy maps, in dependency order: a map's entries may refer to earlier
    /// maps.
    static final List<String> MAPS =
            List.of(NODES_MAP, AWAITED_MAP, CHALLENGES_MAP, TARGETS_MAP, RULES_MAP, ROUTES_MAP);

    /// The minimum number of unused backends to preallocate, so that new routes need no HAProxy reload.
    private static final int SPARE_BACKENDS_MIN = 16;

    /// The time for which requests wait for a new task, from the moment in which a service loses the last ready
    /// task.
    ///
    /// By default a task has 10 s to stop, and the next task's health is checked after 30 s. Clients and proxies
    /// often give up after a minute.
    private static final Duration WAIT_FOR_TASK = Duration.ofSeconds(50);

    /// A HAProxy backend, which balances requests over the ready tasks of a service.
    ///
    /// @param target the service and port, as in [Sites]; empty for a spare backend
    /// @param servers the `IP:PORT` of each ready task
    record Backend(String target, List<String> servers) {
        /// An unused, preallocated backend that a new route can take without a reload.
        static final Backend SPARE = new Backend("", List.of());

        /// Returns an HAProxy server for each address of this backend.
        ///
        /// @param number the backend's index in the layout
        List<Server> serversAt(int number) {
            return servers.stream()
                    .map(address -> new Server(number, address, target.endsWith(Sites.TLS_SUFFIX)))
                    .toList();
        }
    }

    /// A server of a HAProxy backend, which stands for a port of a task.
    ///
    /// @param backend the backend's number
    /// @param address the task's `IP:PORT`
    record Server(int backend, String address, boolean usesTls) {
        /// Returns the server's name in HAProxy. A TLS server gets a suffix, to avoid a clash with a retired
        /// server that has the same address and the other protocol.
        String name() {
            return address.replace(':', '_') + (usesTls ? "_tls" : "");
        }

        InetSocketAddress socketAddress() {
            int colon = address.lastIndexOf(':');
            return new InetSocketAddress(
                    InetAddress.ofLiteral(address.substring(0, colon)), Integer.parseInt(address.substring(colon + 1)));
        }
    }

    /// Returns the HAProxy configuration for a new set of routes. Each service port that is still routed keeps the
    /// same HAProxy backend. Adds backends only if the unused backends do not suffice.
    ///
    /// @param digests the digests of the certificates, by host name
    HaproxyLayout withSites(Sites desired, Map<String, String> digests, Instant now) {
        List<Backend> next = new ArrayList<>();
        Map<String, Integer> numbers = new HashMap<>();
        // A backend that becomes spare in this step is not reused yet: the previous routes still point there while
        // the new routes are added.
        Deque<Integer> spare = new ArrayDeque<>();
        for (Backend backend : backends) {
            List<String> servers = desired.servers().get(backend.target());
            if (servers != null) {
                numbers.put(backend.target(), next.size());
            } else if (backend.target().isEmpty()) {
                spare.add(next.size());
            }
            next.add(servers == null ? Backend.SPARE : new Backend(backend.target(), servers));
        }
        int missing = desired.servers().size() - numbers.size() - spare.size();
        for (int more = missing > 0
                        ? missing
                                + Math.max(SPARE_BACKENDS_MIN, desired.servers().size() / 4)
                        : 0;
                more > 0;
                more--) {
            spare.add(next.size());
            next.add(Backend.SPARE);
        }
        desired.servers()
                .forEach((target, servers) ->
                        next.set(numbers.computeIfAbsent(target, _ -> spare.remove()), new Backend(target, servers)));
        return new HaproxyLayout(
                next,
                buildMaps(desired, numbers, now),
                digests,
                desired.passwords(),
                desired.settings(),
                desired.dashboard());
    }

    /// Returns the entries of all HAProxy map files for the desired routes, by file name.
    ///
    /// @param backendNumbers the backend index of each `SERVICE_ID:PORT`
    private Map<String, Map<String, String>> buildMaps(
            Sites desired, Map<String, Integer> backendNumbers, Instant now) {
        Map<String, String> targets = new TreeMap<>();
        Map<String, String> rules = new TreeMap<>();
        Map<String, String> routes = new TreeMap<>();
        backendNumbers.forEach((target, number) -> targets.put(target, "b" + number));
        desired.routes().forEach((key, site) -> {
            site.rules().addTo(rules);
            String backend =
                    site.target().equals(DashboardLink.BACKEND) ? DashboardLink.BACKEND : targets.get(site.target());
            routes.put(key, backend + site.rules().suffix());
        });
        return Map.of(
                NODES_MAP,
                desired.nodes(),
                AWAITED_MAP,
                buildAwaitedMap(desired, backendNumbers, now),
                CHALLENGES_MAP,
                desired.challenges(),
                TARGETS_MAP,
                targets,
                RULES_MAP,
                rules,
                ROUTES_MAP,
                routes);
    }

    /// Returns the entries of the named HAProxy map file.
    Map<String, String> map(String name) {
        return maps.getOrDefault(name, Map.of());
    }

    /// Computes until when HAProxy holds requests for each backend that has no ready task, as the new entries of
    /// [#AWAITED_MAP].
    ///
    /// Requests do not wait for a service that has never had a ready task, unless the service starts on demand.
    /// Existing deadlines are matched by service, because the port may have changed.
    private Map<String, String> buildAwaitedMap(Sites desired, Map<String, Integer> numbers, Instant now) {
        Map<String, String> byService = new HashMap<>();
        for (int number = 0; number < backends.size(); number++) {
            Backend backend = backends.get(number);
            String until = map(AWAITED_MAP).get("b" + number);
            if (until != null || !backend.servers().isEmpty()) {
                byService.put(
                        Sites.serviceIdOf(backend.target()),
                        until != null && !until.equals(ON_DEMAND)
                                ? until
                                : Long.toString(now.plus(WAIT_FOR_TASK).getEpochSecond()));
            }
        }
        Map<String, String> next = new TreeMap<>();
        desired.awaited()
                .forEach((target, isOnDemand) -> Optional.ofNullable(
                                isOnDemand ? ON_DEMAND : byService.get(Sites.serviceIdOf(target)))
                        .ifPresent(until -> next.put("b" + numbers.get(target), until)));
        return next;
    }

    /// Returns whether HAProxy serves a default certificate for unknown SNI names, for the routes without a host.
    /// A change of this value requires a reload.
    boolean hasDefaultCertificate() {
        return certificates.containsKey(Route.DEFAULT_CERTIFICATE_HOST) && hasHostlessRoutes();
    }

    /// Returns whether a route matches any host, so that HAProxy must also look requests up by path alone. A
    /// change of this value requires a reload.
    boolean hasHostlessRoutes() {
        return map(ROUTES_MAP).keySet().stream().anyMatch(key -> key.startsWith(Route.ANY_HOST + "/"));
    }

    /// Returns whether any route has access control: an IP allowlist, passwords or forward authentication.
    boolean hasGuards() {
        return map(RULES_MAP).values().stream().anyMatch(RuleLines::isGuard);
    }

    /// Returns whether any service has no ready task and starts on the first request.
    boolean hasSleepingServices() {
        return map(AWAITED_MAP).containsValue(ON_DEMAND);
    }

    /// Returns the targets (service and port) for which HAProxy still holds requests until a task is ready.
    List<String> awaitedTargets(Instant now) {
        return IntStream.range(0, backends.size())
                .filter(number ->
                        Long.parseLong(map(AWAITED_MAP).getOrDefault("b" + number, "0")) > now.getEpochSecond())
                .mapToObj(number -> backends.get(number).target())
                .toList();
    }

    /// Returns the task endpoints of all HAProxy backends, as a new mutable set.
    Set<Server> servers() {
        Set<Server> servers = new LinkedHashSet<>();
        for (int number = 0; number < backends.size(); number++) {
            servers.addAll(backends.get(number).serversAt(number));
        }
        return servers;
    }
}
