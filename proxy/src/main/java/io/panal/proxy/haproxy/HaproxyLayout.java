package io.panal.proxy.haproxy;

import io.panal.core.model.HttpsSettings;
import io.panal.core.model.Route;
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

/// What one HAProxy process has.
///
/// HAProxy 2.6 cannot add a backend while it runs, and a reload with a thousand certificates takes seconds. So it
/// starts with spare backends, and a target keeps its backend as long as it has routes.
///
/// @param backends the position is the number in the backend's name
/// @param maps the entries of each of [#MAPS]
/// @param certificates a digest for each host name
/// @param passwords the passwords, as in [Sites]; a daemon that starts without a leader needs them
/// @param settings a change needs a reload
record HaproxyLayout(
        List<Backend> backends,
        Map<String, Map<String, String>> maps,
        Map<String, String> certificates,
        Map<String, List<String>> passwords,
        HttpsSettings settings) {
    static final HaproxyLayout NONE = new HaproxyLayout(List.of(), Map.of(), Map.of(), Map.of(), HttpsSettings.NONE);

    /// By the name of a backend, until when requests wait for a task, in seconds since 1970.
    private static final String AWAITED_MAP = "awaited.map";
    /// In place of that time: each request waits for itself, and asks for a task. `routes.lua` knows this number.
    private static final String ON_DEMAND = "99999999999";

    private static final String CHALLENGES_MAP = "challenges.map";
    /// The backend of each target.
    private static final String TARGETS_MAP = "targets.map";
    /// See [RuleLines].
    private static final String RULES_MAP = "rules.map";
    /// The backend of each key of a route, and the id of its rules.
    private static final String ROUTES_MAP = "routes.map";
    /// See [Sites#nodes].
    private static final String NODES_MAP = "nodes.map";

    /// Each may refer to those before it.
    static final List<String> MAPS = List.of(NODES_MAP, AWAITED_MAP, CHALLENGES_MAP, TARGETS_MAP, RULES_MAP, ROUTES_MAP);

    private static final int SPARE_BACKENDS_MIN = 16;

    /// From the moment in which a service loses its last task. By default a task has 10 s to stop, and the next one's
    /// health is checked after 30 s. Clients and proxies often give up after a minute.
    private static final Duration WAIT_FOR_TASK = Duration.ofSeconds(50);

    /// @param target the target, as in [Sites]; empty for a spare one
    record Backend(String target, List<String> servers) {
        static final Backend SPARE = new Backend("", List.of());

        List<Server> serversAt(int number) {
            return servers.stream()
                    .map(address -> new Server(number, address, target.endsWith(Sites.TLS_SUFFIX)))
                    .toList();
        }
    }

    /// A task's port in a backend.
    record Server(int backend, String address, boolean usesTls) {
        /// Returns the name in HAProxy, which differs from that of a retired server with the other protocol.
        String name() {
            return address.replace(':', '_') + (usesTls ? "_tls" : "");
        }

        InetSocketAddress socketAddress() {
            int colon = address.lastIndexOf(':');
            return new InetSocketAddress(
                    InetAddress.ofLiteral(address.substring(0, colon)), Integer.parseInt(address.substring(colon + 1)));
        }
    }

    /// The layout for other sites. It has more backends only if the spare ones do not suffice.
    ///
    /// @param digests the digests of the certificates, by host name
    HaproxyLayout withSites(Sites desired, Map<String, String> digests, Instant now) {
        List<Backend> next = new ArrayList<>();
        Map<String, Integer> numbers = new HashMap<>();
        // A backend that becomes spare in this step still has its former routes while the new ones are added.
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
                        ? missing + Math.max(SPARE_BACKENDS_MIN, desired.servers().size() / 4)
                        : 0;
                more > 0;
                more--) {
            spare.add(next.size());
            next.add(Backend.SPARE);
        }
        desired.servers()
                .forEach((target, servers) ->
                        next.set(numbers.computeIfAbsent(target, _ -> spare.remove()), new Backend(target, servers)));
        return new HaproxyLayout(next, buildMaps(desired, numbers, now), digests, desired.passwords(), desired.settings());
    }

    private Map<String, Map<String, String>> buildMaps(Sites desired, Map<String, Integer> backendNumbers, Instant now) {
        Map<String, String> targets = new TreeMap<>();
        Map<String, String> rules = new TreeMap<>();
        Map<String, String> routes = new TreeMap<>();
        backendNumbers.forEach((target, number) -> targets.put(target, "b" + number));
        desired.routes().forEach((key, site) -> {
            site.rules().addTo(rules);
            routes.put(key, targets.get(site.target()) + site.rules().suffix());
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

    Map<String, String> map(String name) {
        return maps.getOrDefault(name, Map.of());
    }

    /// Nobody waits for a service that has had no ready task yet. Its port may have changed.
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

    /// Returns whether clients get a certificate for any name. A change needs a reload.
    boolean hasDefaultCertificate() {
        return certificates.containsKey(Route.DEFAULT_CERTIFICATE_HOST) && hasHostlessRoutes();
    }

    /// Returns whether requests need a lookup without their host. A change needs a reload.
    boolean hasHostlessRoutes() {
        return map(ROUTES_MAP).keySet().stream().anyMatch(key -> key.startsWith(Route.ANY_HOST + "/"));
    }

    boolean hasGuards() {
        return map(RULES_MAP).values().stream().anyMatch(RuleLines::isGuard);
    }

    boolean hasSleepingServices() {
        return map(AWAITED_MAP).containsValue(ON_DEMAND);
    }

    /// The targets for whose tasks requests still wait.
    List<String> awaitedTargets(Instant now) {
        return IntStream.range(0, backends.size())
                .filter(number -> Long.parseLong(map(AWAITED_MAP).getOrDefault("b" + number, "0")) > now.getEpochSecond())
                .mapToObj(number -> backends.get(number).target())
                .toList();
    }

    Set<Server> servers() {
        Set<Server> servers = new LinkedHashSet<>();
        for (int number = 0; number < backends.size(); number++) {
            servers.addAll(backends.get(number).serversAt(number));
        }
        return servers;
    }
}
