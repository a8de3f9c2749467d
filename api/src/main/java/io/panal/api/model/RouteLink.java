package io.panal.api.model;

import java.util.stream.Stream;

/// The relations by which services are indexed for resolving HTTP routes, such as defining a Traefik middleware or
/// using a forward-auth service.
public enum RouteLink {
    /// The names of the Traefik middlewares that a service defines.
    DEFINES,
    /// The names of the forward-auth services in a service's labels.
    ASKS,
    /// The names of a service's forward-auth services and dependencies. The index also covers the previous spec.
    NEEDS,
    /// A service's own name and network aliases.
    IS_CALLED,
    /// The host and path prefixes ([Route#keys]) that a service's Traefik routers match, plus [#ANY_HOST] if the
    /// routers may match further hosts.
    COVERS;

    /// The index key for a Traefik router whose hosts cannot be enumerated.
    public static final String ANY_HOST = "?";

    /// Returns a service's index keys for this relation, such as the names of the Traefik middlewares that the
    /// service defines.
    public Stream<String> namesOf(ServiceSpec spec) {
        return switch (this) {
            case DEFINES -> TraefikMiddleware.allOf(spec.labels()).keySet().stream();
            case ASKS -> RouteClaim.authServices(spec.labels(), true).stream().map(RouteRule.ForwardAuth::service);
            case NEEDS -> Stream.concat(ASKS.namesOf(spec), spec.extensions().dependsOn().keySet().stream());
            case IS_CALLED ->
                Stream.concat(
                        Stream.of(spec.name()),
                        spec.desiredNetworks().stream().flatMap(target -> target.aliases().stream()));
            case COVERS ->
                spec.routeClaim().routers().stream()
                        .flatMap(router -> Stream.concat(
                                router.routes().stream().flatMap(route -> route.keys().stream()),
                                router.mayOverlapOtherKeys() ? Stream.of(ANY_HOST) : Stream.empty()));
        };
    }
}
