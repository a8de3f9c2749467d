package io.panal.core.model;

import io.panal.core.setting.ValueType;
import io.panal.core.text.Booleans;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/// The routes that a service's labels ask for. [io.panal.core.route.RouteResolver] adds what they need of others.
///
/// @param isOfTraefik whether they come from Traefik's labels, which count only if [HttpsSettings] says so
/// @param problem why there are no routes, or why they refuse everybody; empty if all is well
/// @param routers the routers of Traefik whose rule can be read. With a problem, the ports of their routes mean
///     nothing
/// @param warnings what Traefik does and Panal does not; none of it keeps a client out
public record RouteClaim(
        List<Route> routes, boolean isOfTraefik, String problem, List<Router> routers, List<String> warnings) {
    public static final RouteClaim NONE = new RouteClaim(List.of(), false, "", List.of());

    /// One of the warnings. It matters only with several tasks.
    public static final String NOT_STICKY =
            "sticky sessions have no effect: run one task, or let the tasks share their sessions";

    /// @param vagueHosts for each part of the rule that gives no route, the words that a host needs to match it
    /// @param priority the highest wins in Traefik
    /// @param needsGuard whether labels of Traefik 1 protect it
    public record Router(
            List<Route> routes,
            List<List<String>> vagueHosts,
            long priority,
            List<String> entryPoints,
            List<String> middlewares,
            boolean hasTls,
            String tlsOptions,
            boolean needsGuard) {
        /// @param options the options, by their names in lower case; a priority must be a number
        public static Router of(Map<String, String> options, int port, boolean needsGuard) {
            String text = options.getOrDefault("rule", "");
            var rule = new TraefikRule(text, port);
            long priority = Long.parseLong(options.getOrDefault("priority", "0"));
            return new Router(
                    rule.routes(),
                    rule.vagueHosts(),
                    priority == 0 ? text.length() : priority,
                    ValueType.split(options.getOrDefault("entrypoints", "").toLowerCase(Locale.ROOT)),
                    TraefikMiddleware.parseNames(options.getOrDefault("middlewares", "")),
                    Booleans.isTrue(options.getOrDefault("tls", ""))
                            || options.keySet().stream().anyMatch(name -> name.startsWith("tls.")),
                    options.getOrDefault("tls.options", ""),
                    needsGuard);
        }

        /// Returns this router with other routes.
        public Router withRoutes(List<Route> newRoutes) {
            return new Router(newRoutes, vagueHosts, priority, entryPoints, middlewares, hasTls, tlsOptions, needsGuard);
        }

        /// Returns this router with routes that connect to the tasks by TLS.
        public Router withBackendTls() {
            return withRoutes(routes.stream()
                    .map(route ->
                            route.withRules(Stream.concat(route.rules().stream(), Stream.of(new RouteRule.BackendTls()))
                                    .toList()))
                    .toList());
        }

        /// Returns whether the routes of a rule cover exactly what the rule does.
        public static boolean isRuleSupported(String rule) {
            return new TraefikRule(rule, 1).isUnderstood();
        }

        /// Returns whether the router can affect routes with which it shares no key.
        public boolean mayOverlapOtherKeys() {
            return !vagueHosts.isEmpty() || routes.stream().anyMatch(Route::hasExtendedName);
        }

        /// Whether it may get requests for a host beside those of its routes.
        public boolean mayMatch(String host) {
            return vagueHosts.stream().anyMatch(words -> words.stream().allMatch(host::contains));
        }
    }

    public RouteClaim {
        routes = List.copyOf(routes);
        routers = List.copyOf(routers);
        warnings = List.copyOf(warnings);
    }

    /// A claim without warnings.
    public RouteClaim(List<Route> routes, boolean isOfTraefik, String problem, List<Router> routers) {
        this(routes, isOfTraefik, problem, routers, List.of());
    }

    /// Returns the claim of some routers, which is refused if one name leads to two ports.
    public static RouteClaim ofRouters(List<Router> routers, List<String> warnings) {
        try {
            List<Route> routes = Route.distinct(routers.stream()
                    .flatMap(router -> router.routes().stream())
                    .map(route -> route.rules().isEmpty() ? route : route.withRules(List.of()))
                    .toList());
            return new RouteClaim(routes, true, "", routers, warnings);
        } catch (IllegalArgumentException conflict) {
            return new RouteClaim(List.of(), true, String.valueOf(conflict.getMessage()), routers);
        }
    }

    /// Returns this claim together with the routers of Traefik's files that lead to the same service. Panal's
    /// own label replaces those too.
    public RouteClaim withFileRouters(List<Router> fileRouters) {
        boolean takesRouters = equals(NONE) || (isOfTraefik && (problem.isEmpty() || routers.isEmpty()));
        return takesRouters && !fileRouters.isEmpty()
                ? ofRouters(Stream.concat(routers.stream(), fileRouters.stream()).toList(), warnings)
                : this;
    }

    public RouteClaim withRejection(String reason) {
        return new RouteClaim(List.of(), isOfTraefik, reason, routers);
    }

    /// Nothing, if a swarm with these settings does not read its labels.
    public RouteClaim effectiveUnder(HttpsSettings settings) {
        return isOfTraefik && !settings.readsTraefikLabels() ? NONE : this;
    }

    public List<String> hosts() {
        return routes.stream().map(Route::host).distinct().toList();
    }

    /// The auth services in a service's labels, also those of middlewares that only other services use.
    public static List<RouteRule.ForwardAuth> authServices(Map<String, String> labels, boolean readsTraefik) {
        Stream<RouteRule.ForwardAuth> parsed = readsTraefik
                ? TraefikMiddleware.allOf(labels).values().stream()
                        .flatMap(middleware -> middleware.authService().stream())
                : Stream.empty();
        return Stream.concat(Settings.ofService(labels).find(Label.HTTPS_AUTH).stream(), parsed)
                .toList();
    }
}
