package io.panal.core.model;

import java.util.stream.Stream;

/// How the routes of one service find another service. The state has an index of these.
public enum RouteLink {
    /// The names of the middlewares that it defines.
    DEFINES,
    /// The names of the auth services in its labels.
    ASKS,
    /// The names of its auth services and of its dependencies. The index also has those of its previous spec.
    NEEDS,
    /// Its name, and its aliases in networks.
    IS_CALLED,
    /// The [Route#keys] of its routers of Traefik, and [#ANY_HOST] if these may cover more.
    COVERS;

    public static final String ANY_HOST = "?";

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
