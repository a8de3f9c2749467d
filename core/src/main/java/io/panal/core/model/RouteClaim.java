package io.panal.core.model;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// The routes that a service's labels ask for. [io.panal.core.route.RouteResolver] adds what they need of others.
///
/// @param isOfTraefik whether they come from Traefik's labels, which count only if [HttpsSettings] says so
/// @param problem why there are no routes, or why they refuse everybody; empty if all is well
/// @param routers the routers of Traefik whose rule can be read. With a problem, the ports of their routes mean
///     nothing
public record RouteClaim(List<Route> routes, boolean isOfTraefik, String problem, List<Router> routers) {
    public static final RouteClaim NONE = new RouteClaim(List.of(), false, "", List.of());

    /// @param priority the highest wins in Traefik
    /// @param needsGuard whether labels of Traefik 1 protect it
    public record Router(
            List<Route> routes,
            long priority,
            List<String> entryPoints,
            List<String> middlewares,
            boolean needsGuard) {}

    public RouteClaim {
        routes = List.copyOf(routes);
        routers = List.copyOf(routers);
    }

    public RouteClaim refused(String reason) {
        return new RouteClaim(List.of(), isOfTraefik, reason, routers);
    }

    /// What counts of it in a swarm with these settings.
    public RouteClaim under(HttpsSettings settings) {
        if (isOfTraefik && !settings.readsTraefikLabels()) {
            return NONE;
        }
        return routers.stream()
                .flatMap(router -> router.entryPoints().stream())
                .filter(name ->
                        problem.isEmpty() && !settings.traefikEntryPoints().contains(name))
                .findFirst()
                .map(name -> refused(
                        "the entry point %s may be private: if everybody may use it, name it with --traefik-entrypoints"
                                .formatted(Route.quoted(name))))
                .orElse(this);
    }

    public List<String> hosts() {
        return routes.stream().map(Route::host).distinct().toList();
    }

    /// The auth services in a service's labels, also those of middlewares that only other services use.
    public static List<RouteRule.ForwardAuth> authServices(Map<String, String> labels, boolean readsTraefik) {
        Stream<String> ofTraefik = readsTraefik
                ? TraefikMiddleware.allOf(labels).values().stream()
                        .flatMap(middleware -> middleware.authAddress().stream())
                : Stream.empty();
        Stream<RouteRule.ForwardAuth> parsed = ofTraefik.flatMap(address -> {
            try {
                return Stream.of(RouteRule.ForwardAuth.parse(address, List.of()));
            } catch (IllegalArgumentException shownAtItsRoutes) {
                return Stream.empty();
            }
        });
        return Stream.concat(Settings.ofService(labels).find(Label.HTTPS_AUTH).stream(), parsed)
                .toList();
    }
}
