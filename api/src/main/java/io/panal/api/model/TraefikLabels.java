package io.panal.api.model;

import io.panal.api.reason.TraefikText;
import io.panal.api.setting.ValueType;
import io.panal.api.text.Booleans;
import io.panal.api.text.Printable;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Parses the routers and ports in the labels of Traefik 2 and 3.
///
/// An unsupported label that could restrict or change a request fails the whole parse, because that label may be
/// the password protection.
final class TraefikLabels {
    /// The key of the label that exposes a service through Traefik.
    static final String ENABLE = "traefik.enable";

    /// Matches, as lower-case `NAME=VALUE`, the Traefik labels that are supported or safe to ignore, such as
    /// labels that choose networks and certificates or repeat a default.
    ///
    /// Middlewares are validated where used.
    private static final Pattern HARMLESS = Pattern.compile("""
            (?xs) traefik \\. (
                ( enable | (docker|swarm)\\.(network|lbswarm) ) = .*
              | http\\.middlewares\\. .*
              | http\\.routers\\.[^.]+\\.
                  ( rule | service | entrypoints | middlewares | rulesyntax | observability\\.\\w+
                  | tls | tls\\.(certresolver|options) | tls\\.domains\\[\\d+]\\.(main|sans) ) = .*
              | http\\.routers\\.[^.]+\\.priority = -?\\d{1,18}
              | http\\.services\\.[^.]+\\.loadbalancer\\.
                  ( server\\.port = \\d{1,5} | server\\.scheme = (https?|h2c) | passhostheader = (true|t|1)
                  | responseforwarding\\.flushinterval = .* | serverstransport = .* )
            )""");
    /// Matches the label keys of Traefik 1, which later Traefik versions ignore.
    private static final Pattern TRAEFIK_1_LABEL = Pattern.compile(
            "traefik\\.(?!(http|tcp|udp)\\.)([^.]+\\.)?(port|protocol|weight|domain|backend|frontend|redirectorservice)(\\..*)?");

    /// Matches the user-defined `traefik.*` label keys, which configure no routing. Traefik uses such labels only
    /// to filter services, in a provider's `constraints`.
    private static final Pattern CONSTRAINT_MARKER =
            Pattern.compile("(?s)traefik\\.(?!http|tcp|udp|tls|docker|swarm|enable).*");

    /// Matches the keys of Traefik's health check labels, which Panal ignores with a warning.
    private static final Pattern HEALTH_CHECK =
            Pattern.compile("traefik\\.http\\.services\\.[^.]+\\.loadbalancer\\.healthcheck\\..+");
    /// Matches the keys of Traefik's sticky session labels, which Panal ignores with a warning.
    private static final Pattern STICKY =
            Pattern.compile("traefik\\.http\\.services\\.[^.]+\\.loadbalancer\\.sticky(\\..+)?");
    /// Matches the keys of Traefik's TCP and UDP labels, which Panal ignores with a warning.
    private static final Pattern NOT_HTTP = Pattern.compile("traefik\\.(tcp|udp)\\..+");
    /// Matches the key of an HTTP router label, capturing the router's name and the option.
    private static final Pattern ROUTER = Pattern.compile("(?i)traefik\\.http\\.routers\\.([^.]+)\\.(.+)");
    /// Matches the key of the label with a backend's port, capturing the Traefik service's name.
    private static final Pattern PORT =
            Pattern.compile("traefik\\.http\\.services\\.([^.]+)\\.loadbalancer\\.server\\.port");
    /// Matches the key of the label with a backend's URL scheme, capturing the Traefik service's name.
    private static final Pattern SCHEME =
            Pattern.compile("traefik\\.http\\.services\\.([^.]+)\\.loadbalancer\\.server\\.scheme");
    /// The names of the Traefik entry points that are assumed to serve HTTP without TLS.
    private static final List<String> PLAIN_ENTRY_POINTS = List.of("web", "http");

    /// Limits the Traefik routers in one service's labels.
    private static final int ROUTERS_MAX = 100;

    /// The parsed router options, by lower-case router name and then by option name.
    private final Map<String, Map<String, String>> routers = new TreeMap<>();
    /// The container port of each Traefik service, by that service's name.
    private final Map<String, Integer> ports = new TreeMap<>();
    /// The backend scheme (`http`, `https` or `h2c`) of each Traefik service, by that service's name.
    private final Map<String, String> schemes = new TreeMap<>();
    /// The errors found in the labels. Any error leaves the service without routes.
    private final List<String> problems = new ArrayList<>();
    /// The messages about Traefik features that Panal ignores.
    private final Set<String> warnings = new TreeSet<>();
    /// Indicates that a label in Traefik 1 syntax restricts access by authentication or IP allowlist.
    private boolean hasGuardOfTraefik1;

    private TraefikLabels() {}

    /// Returns whether the labels set `traefik.enable` to true.
    static boolean isEnabled(Map<String, String> labels) {
        return Booleans.isTrue(labels.getOrDefault(ENABLE, ""));
    }

    /// Returns a Traefik name without the suffix `@docker` or `@swarm`.
    static String stripProviderSuffix(String name) {
        return name.replaceFirst("@(docker|swarm)$", "");
    }

    /// Returns the routes that a service's Traefik labels request; no routes if Traefik is disabled for the
    /// service.
    static RouteClaim parseClaim(Map<String, String> labels) {
        boolean isOff = labels.containsKey(ENABLE)
                ? Booleans.parse(labels.get(ENABLE)).equals(Optional.of(false))
                : labels.keySet().stream().noneMatch(name -> name.startsWith("traefik.http.routers."));
        return isOff ? RouteClaim.NONE : new TraefikLabels().read(labels);
    }

    /// Returns the labels that only Traefik's `constraints` expression reads, such as `traefik.constraint-label`.
    /// Such a label may select a Traefik instance for a private network.
    static List<Map.Entry<String, String>> constraintLabels(Map<String, String> labels) {
        return labels.entrySet().stream()
                .filter(label -> {
                    String name = label.getKey().toLowerCase(Locale.ROOT);
                    return CONSTRAINT_MARKER.matcher(name).matches()
                            && !TRAEFIK_1_LABEL.matcher(name).matches();
                })
                .toList();
    }

    /// Returns whether a Traefik label is supported, or can be ignored without weakening access control.
    private static boolean isHarmless(String name, String value) {
        return !name.contains("=")
                && HARMLESS.matcher(name + "=" + value.toLowerCase(Locale.ROOT)).matches();
    }

    /// Returns the error for an unsupported Traefik label, and hides a value that could be a password hash.
    private static String unsupportedLabelMessage(String name, String value) {
        // Other values may be the hashes of passwords.
        String redactedValue = name.matches("(?i).*(constraint|\\.loadbalancer\\.).*") ? value : "...";
        return TraefikText.UNKNOWN_TRAEFIK_LABEL.format(Route.quoteForMessage(name + "=" + redactedValue), Label.HTTPS);
    }

    /// Translates a service's Traefik labels to HTTPS routes, or to a rejection with the first error.
    private RouteClaim read(Map<String, String> labels) {
        new TreeMap<>(labels).forEach((name, value) -> parseLabel(name, value.strip()));
        boolean hasDashboard = routers.values()
                .removeIf(router ->
                        router.getOrDefault("service", "").matches("(api|dashboard|ping|prometheus)@internal"));

        if (routers.size() > ROUTERS_MAX) {
            return new RouteClaim(List.of(), true, TraefikText.TOO_MANY_ROUTERS.format(ROUTERS_MAX), List.of());
        }
        int work = 0;
        for (Map<String, String> router : routers.values()) {
            work += TraefikRule.measureWork(router.getOrDefault("rule", ""));
            if (work > TraefikRule.WORK_MAX) {
                return new RouteClaim(List.of(), true, TraefikText.RULES_COMBINE_TOO_MUCH.format(), List.of());
            }
        }
        Map<String, TraefikMiddleware> middlewares = TraefikMiddleware.allOf(labels);
        routers.values().removeIf(router -> redirectsAllHosts(router, middlewares));
        dropPlainRouters(hasDashboard);
        if (routers.isEmpty() && middlewares.isEmpty()) {
            problems.add(
                    hasDashboard
                            ? TraefikText.TRAEFIKS_OWN_DASHBOARD.format()
                            : TraefikText.RULE_LABEL_MISSING.format());
        }
        List<RouteClaim.Router> parsedRouters = assignExcludedPaths(routers.entrySet().stream()
                .map(entry -> parseRouter(entry.getKey(), entry.getValue()))
                .toList());

        RouteClaim claim = RouteClaim.ofRouters(parsedRouters, List.copyOf(warnings));
        return problems.isEmpty() ? claim : claim.withRejection(problems.getFirst());
    }

    /// Splits a route that two routers share: if the higher-priority router excludes some paths, the
    /// lower-priority router is narrowed to exactly the excluded paths.
    private static List<RouteClaim.Router> assignExcludedPaths(List<RouteClaim.Router> routers) {
        List<RouteClaim.Router> assigned = new ArrayList<>(routers);
        Map<List<?>, List<String>> excluded = new LinkedHashMap<>();
        for (RouteClaim.Router router : routers.stream()
                .sorted(Comparator.comparingLong(RouteClaim.Router::priority).reversed())
                .toList()) {
            List<Route> routes = new ArrayList<>();
            for (Route route : router.routes()) {
                List<?> key = List.of(route.name(), router.entryPoints(), router.hasTls());
                List<String> paths = excluded.put(key, route.excludedPaths());
                if (paths == null || paths.isEmpty() || !route.excludedPaths().isEmpty()) {
                    routes.add(route);
                } else {
                    paths.forEach(
                            path -> routes.add(new Route(route.host(), path, route.port(), route.rules(), false)));
                }
            }
            assigned.set(routers.indexOf(router), router.withRoutes(routes));
        }
        return assigned;
    }

    /// Returns whether a Traefik router is the common catch-all that redirects HTTP to HTTPS. Panal has this
    /// redirect built in.
    private static boolean redirectsAllHosts(Map<String, String> router, Map<String, TraefikMiddleware> middlewares) {
        return isPlain(router)
                && TraefikMiddleware.parseNames(router.getOrDefault("middlewares", "")).stream()
                        .flatMap(name -> Stream.ofNullable(middlewares.get(name)))
                        .anyMatch(TraefikMiddleware::redirectsToHttps)
                && hosts(router).equals(List.of(Route.ANY_HOST));
    }

    /// Records one Traefik label as a router option, port or scheme, or adds a warning or error for the label.
    private void parseLabel(String originalKey, String value) {
        String name = originalKey.toLowerCase(Locale.ROOT);
        Matcher router = ROUTER.matcher(originalKey);
        Matcher port = PORT.matcher(name);
        Matcher scheme = SCHEME.matcher(name);
        if (TRAEFIK_1_LABEL.matcher(name).matches()) {
            hasGuardOfTraefik1 |= name.contains("frontend.auth") || name.contains("frontend.whitelist");
        } else if (HEALTH_CHECK.matcher(name).matches()) {
            warnings.add(TraefikText.TRAEFIK_HEALTH_CHECK_IGNORED.format());
        } else if (STICKY.matcher(name).matches()) {
            warnings.add(RouteClaim.NOT_STICKY);
        } else if (NOT_HTTP.matcher(name).matches()) {
            warnings.add(TraefikText.TCP_ROUTERS_IGNORED.format());
        } else if (name.startsWith("traefik.")
                && !CONSTRAINT_MARKER.matcher(name).matches()
                && !isHarmless(name, value)) {
            problems.add(unsupportedLabelMessage(originalKey, value));
        } else if (port.matches()) {
            ports.put(port.group(1), Integer.valueOf(value));
        } else if (scheme.matches()) {
            schemes.put(scheme.group(1), value.toLowerCase(Locale.ROOT));
        } else if (name.startsWith("traefik.") && name.endsWith(".loadbalancer.serverstransport")) {
            warnings.add(TraefikText.SERVERS_TRANSPORT_IGNORED.format());
        } else if (router.matches()) {
            Map<String, String> options =
                    routers.computeIfAbsent(router.group(1).toLowerCase(Locale.ROOT), _ -> new TreeMap<>());
            if (!options.computeIfAbsent(router.group(2).toLowerCase(Locale.ROOT), _ -> value)
                    .equals(value)) {
                problems.add(TraefikText.TRAEFIK_LABEL_TWICE.format(Route.quoteForMessage(name)));
            }
        }
    }

    /// Drops the plain-HTTP routers that accompany a TLS router, because Panal already redirects port 80. A plain
    /// router is kept only if serving other hosts, without middlewares.
    private void dropPlainRouters(boolean hasDashboard) {
        Set<String> secured = new TreeSet<>();
        routers.values().stream().filter(TraefikLabels::hasTls).forEach(router -> secured.addAll(hosts(router)));
        if (hasDashboard || !secured.isEmpty()) {
            routers.values()
                    .removeIf(router -> isPlain(router)
                            && (router.containsKey("middlewares")
                                    || hosts(router).stream().anyMatch(secured::contains)));
        }
    }

    /// Returns whether a Traefik router's options enable TLS, or name an entry point other than `web` and `http`.
    private static boolean hasTls(Map<String, String> router) {
        return !PLAIN_ENTRY_POINTS.containsAll(entryPoints(router))
                || Booleans.isTrue(router.getOrDefault("tls", ""))
                || router.keySet().stream().anyMatch(option -> option.startsWith("tls."));
    }

    /// Returns whether a router serves only plain HTTP. A router without entry points uses all entry points, which
    /// may include TLS.
    private static boolean isPlain(Map<String, String> router) {
        return !hasTls(router) && !entryPoints(router).isEmpty();
    }

    /// Returns the entry point names listed in a Traefik router's options.
    private static List<String> entryPoints(Map<String, String> router) {
        return ValueType.split(router.getOrDefault("entrypoints", ""));
    }

    /// Returns the host names that a Traefik router's `rule` option matches.
    private static List<String> hosts(Map<String, String> router) {
        return new TraefikRule(router.getOrDefault("rule", ""), 1)
                .routes().stream().map(Route::host).toList();
    }

    /// Builds a Traefik router's routes from the options, and records an error for a missing or unsupported rule.
    private RouteClaim.Router parseRouter(String name, Map<String, String> options) {
        String text = options.getOrDefault("rule", "");
        int port = resolveTargetPort(options);
        if (text.isEmpty()) {
            problems.add(TraefikText.ROUTER_WITHOUT_RULE.format(Route.quoteForMessage(name)));
        } else if (!new TraefikRule(text, port).isUnderstood()) {
            problems.add(TraefikText.UNKNOWN_TRAEFIK_RULE.format(Route.quoteForMessage(text)));
        }
        String service = options.getOrDefault(
                "service", ports.keySet().stream().findFirst().orElse(""));
        String scheme = schemes.getOrDefault(stripProviderSuffix(service.toLowerCase(Locale.ROOT)), "http");
        if (scheme.equals("h2c")) {
            warnings.add(TraefikText.H2C_ONLY_FOR_GRPC.format());
        }
        var router = RouteClaim.Router.of(options, port, hasGuardOfTraefik1);
        return scheme.equals("https") ? router.withBackendTls() : router;
    }

    /// Returns the container port of a router's Traefik service. If there is no single valid port, records a
    /// problem and returns 1.
    private int resolveTargetPort(Map<String, String> router) {
        String service = router.get("service");
        Optional<Integer> onlyPort = ports.size() == 1 ? ports.values().stream().findFirst() : Optional.empty();
        Optional<Integer> port = (service == null
                        ? onlyPort
                        : Optional.ofNullable(ports.get(stripProviderSuffix(service.toLowerCase(Locale.ROOT)))))
                .filter(number -> number > 0 && number <= 65_535);
        if (port.isEmpty()) {
            problems.add(
                    TraefikText.ROUTER_NEEDS_ONE_PORT.format(service == null ? "NAME" : Printable.line(service, 100)));
        }
        return port.orElse(1);
    }
}
