package io.panal.api.model;

import io.panal.api.reason.LabelText;
import io.panal.api.setting.ValueType;
import io.panal.api.text.Booleans;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/// The HTTPS routes that a service's labels request. [io.panal.api.route.RouteResolver] later resolves the
/// references to other objects.
///
/// @param isOfTraefik whether the routes come from Traefik's labels, which apply only if enabled in
///     [HttpsSettings]
/// @param problem the reason why there are no routes, or why the routes reject every client; empty if there is no
///     problem
/// @param routers the Traefik routers whose rule can be parsed. If there is a problem, the ports of these routes
///     are meaningless
/// @param warnings the Traefik features that Panal ignores, none of which restricts access
public record RouteClaim(
        List<Route> routes, boolean isOfTraefik, String problem, List<Router> routers, List<String> warnings) {
    /// The value for a service whose labels request no HTTPS routes.
    public static final RouteClaim NONE = new RouteClaim(List.of(), false, "", List.of());

    /// The warning that Traefik's sticky sessions are unsupported, which matters only for a service with several
    /// tasks.
    public static final String NOT_STICKY = LabelText.NOT_STICKY.format();

    /// A Traefik router, with the routes derived from the router's rule.
    ///
    /// @param vagueHosts the substrings that a host must contain to match, for each part of the rule that yields
    ///     no route
    /// @param priority the priority; the highest wins in Traefik
    /// @param needsGuard whether Traefik 1 labels restrict access to the router
    public record Router(
            List<Route> routes,
            List<List<String>> vagueHosts,
            long priority,
            List<String> entryPoints,
            List<String> middlewares,
            boolean hasTls,
            String tlsOptions,
            boolean needsGuard) {
        /// Parses a Traefik router's options. The priority defaults to the length of the rule.
        ///
        /// @param options the options, by lower-case name; a priority must be a number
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

        /// Returns a copy of this Traefik router with the routes replaced.
        public Router withRoutes(List<Route> newRoutes) {
            return new Router(
                    newRoutes, vagueHosts, priority, entryPoints, middlewares, hasTls, tlsOptions, needsGuard);
        }

        /// Returns a copy of this Traefik router whose routes make the proxy connect to the tasks over TLS.
        public Router withBackendTls() {
            return withRoutes(routes.stream()
                    .map(route ->
                            route.withRules(Stream.concat(route.rules().stream(), Stream.of(new RouteRule.BackendTls()))
                                    .toList()))
                    .toList());
        }

        /// Returns whether Panal can translate a Traefik router rule to routes that match exactly the same
        /// requests.
        public static boolean isRuleSupported(String rule) {
            return new TraefikRule(rule, 1).isUnderstood();
        }

        /// Returns whether a lookup by [Route#keys] could miss routes that overlap with this Traefik router.
        /// This is the case for hosts that are not known exactly, a catch-all host, and paths with any of
        /// `+@:=`.
        public boolean mayOverlapOtherKeys() {
            return !vagueHosts.isEmpty() || routes.stream().anyMatch(Route::hasExtendedName);
        }

        /// Returns whether an untranslatable part of this Traefik router's rule, such as a host regex, may
        /// match requests for `host`.
        public boolean mayMatch(String host) {
            return vagueHosts.stream().anyMatch(words -> words.stream().allMatch(host::contains));
        }
    }

    public RouteClaim {
        routes = List.copyOf(routes);
        routers = List.copyOf(routers);
        warnings = List.copyOf(warnings);
    }

    /// Creates a service's request for HTTPS routes, without warnings.
    public RouteClaim(List<Route> routes, boolean isOfTraefik, String problem, List<Router> routers) {
        this(routes, isOfTraefik, problem, routers, List.of());
    }

    /// Collects the HTTPS routes that a service requests through Traefik routers. If the same host and path lead
    /// to two ports, the result has an error message and no routes.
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

    /// Returns the service's requested routes, extended by the routers in Traefik's configuration files that
    /// target the service.
    ///
    /// Adds nothing if the service uses Panal's own route label, which overrides these routers. Also adds nothing
    /// if the routers in the service's Traefik labels were rejected.
    public RouteClaim withFileRouters(List<Router> fileRouters) {
        boolean takesRouters = equals(NONE) || (isOfTraefik && (problem.isEmpty() || routers.isEmpty()));
        return takesRouters && !fileRouters.isEmpty()
                ? ofRouters(
                        Stream.concat(routers.stream(), fileRouters.stream()).toList(), warnings)
                : this;
    }

    /// Returns a copy in which the service's requested HTTPS routes are rejected. The copy has no routes, has
    /// `reason` as the error, and keeps the Traefik routers.
    public RouteClaim withRejection(String reason) {
        return new RouteClaim(List.of(), isOfTraefik, reason, routers);
    }

    /// Returns the requested routes that apply under the swarm's HTTPS settings. The result is [#NONE] if the
    /// routes come from Traefik's labels and the settings disable these labels.
    public RouteClaim effectiveUnder(HttpsSettings settings) {
        return isOfTraefik && !settings.readsTraefikLabels() ? NONE : this;
    }

    /// Returns the distinct host names of the requested routes.
    public List<String> hosts() {
        return routes.stream().map(Route::host).distinct().toList();
    }

    /// Returns the forward-auth targets in a service's labels, including targets of Traefik middlewares that only
    /// other services use.
    public static List<RouteRule.ForwardAuth> authServices(Map<String, String> labels, boolean readsTraefik) {
        Stream<RouteRule.ForwardAuth> parsed = readsTraefik
                ? TraefikMiddleware.allOf(labels).values().stream()
                        .flatMap(middleware -> middleware.authService().stream())
                : Stream.empty();
        return Stream.concat(Settings.ofService(labels).find(Label.HTTPS_AUTH).stream(), parsed)
                .toList();
    }
}
