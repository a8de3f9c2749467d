package io.panal.api.route;

import io.panal.api.model.Label;
import io.panal.api.model.Route;
import io.panal.api.model.RouteClaim;
import io.panal.api.model.RouteClaim.Router;
import io.panal.api.model.RouteLink;
import io.panal.api.model.RouteRule;
import io.panal.api.model.ServiceSpec;
import io.panal.api.model.TraefikFiles;
import io.panal.api.model.TraefikMiddleware;
import io.panal.api.reason.TraefikText;
import io.panal.api.text.Printable;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/// Translates the Traefik routers and middlewares of a service into routes with rules. Methods throw
/// `IllegalArgumentException` with the reason why the service gets no route.
final class TraefikRoutes {
    /// Limits the middlewares of a router, which also stops the expansion of a cyclic chain.
    private static final int MIDDLEWARES_MAX = 50;
    /// The middleware names that default to compression if no service defines the middleware.
    ///
    /// Many stacks expect such a middleware from Traefik's own service, which Panal replaces.
    private static final List<String> COMPRESSION_NAMES =
            List.of("gzip", "compress", "compression", "gzip-compression");

    /// A Traefik middleware together with the place of definition.
    ///
    /// @param owner the service whose labels define the middleware; empty if defined in [TraefikFiles]
    /// @param scope the resolver for the names that the middleware refers to
    private record Definition(
            String name, TraefikMiddleware middleware, Optional<ServiceSpec> owner, RouteResolver scope) {}

    /// Pairs a route with the Traefik router whose rule produced the route.
    private record RouterRoute(Router router, Route route) {}

    /// Looks up the other services that define middlewares or competing routers.
    private final RouteResolver resolver;
    /// The service whose Traefik routers are being translated.
    private final ServiceSpec spec;
    /// The configuration imported from Traefik's files.
    private final TraefikFiles files;
    /// Determines which routers are public, and which middlewares the entry points add.
    private final TraefikEntryPoints entryPoints;
    /// The swarm's public Traefik routers that match any host, and so may compete with this service's routes.
    private final List<Router> hostlessRouters;
    /// Caches the Traefik routers of all services by route key (host and path).
    private final Map<String, List<RouterRoute>> routersByKey = new TreeMap<>();
    /// Caches the lookups of Traefik middleware definitions. The key is the middleware's name, plus whether
    /// Traefik's own configuration applies the middleware.
    private final Map<String, Definition> definitions = new TreeMap<>();
    /// Collects the warnings for the user during the translation of the service's routers.
    private final Set<String> warnings = new LinkedHashSet<>();

    TraefikRoutes(RouteResolver resolver, ServiceSpec spec) {
        this.resolver = resolver;
        this.spec = spec;
        this.files = resolver.files();
        this.entryPoints = new TraefikEntryPoints(resolver.settings(), files);
        Stream<Router> ofLabels = resolver.unconfined().apply(RouteLink.COVERS, RouteLink.ANY_HOST).stream()
                .filter(service -> service.routeClaim().routers().stream().anyMatch(TraefikRoutes::isHostless))
                .filter(service ->
                        files.exclusionReason(service, resolver.settings()).isEmpty())
                .flatMap(service -> service.routeClaim().routers().stream());
        this.hostlessRouters = Stream.concat(ofLabels, files.routers().values().stream())
                .filter(router -> isHostless(router) && !entryPoints.isPrivate(router))
                .toList();
    }

    /// Returns whether a Traefik router has a route for any host, and all parts of the router's rule could be
    /// translated to routes.
    private static boolean isHostless(Router router) {
        return router.vagueHosts().isEmpty() && router.routes().stream().anyMatch(Route::matchesAnyHost);
    }

    /// Translates the Traefik routers and middlewares that a service requests into routes for Panal's proxy.
    ///
    /// @throws IllegalArgumentException with the reason why the service gets no route
    RouteClaim resolve(RouteClaim claim) {
        Map<String, Route> routes = new LinkedHashMap<>();
        warnings.addAll(claim.warnings());
        files.constraintWarning(spec, resolver.settings()).ifPresent(warnings::add);
        long weight = 0;
        List<Router> serving = entryPoints.effectiveRouters(claim);
        Set<String> namesWithTls = new TreeSet<>();
        serving.stream()
                .filter(Router::hasTls)
                .forEach(router -> router.routes().forEach(route -> namesWithTls.add(route.name())));
        for (Router router : serving) {
            warnings.addAll(entryPoints.checkTls(router));
            List<Definition> middlewares = resolveMiddlewares(entryPoints.middlewares(router), true);
            middlewares.addAll(resolveMiddlewares(router.middlewares(), false));
            weight += router.routes().size()
                    * Route.totalLength(middlewares.stream().map(Definition::middleware));
            Route.validateTotalRuleSize(weight);
            for (Definition used : middlewares) {
                used.middleware().warning().ifPresent(text -> warnings.add(formatMiddlewareMessage(used, text)));
            }
            boolean redirects =
                    middlewares.stream().anyMatch(used -> used.middleware().redirectsToHttps());
            boolean acceptsPlainHttp = entryPoints.acceptsPlainHttp(router);
            for (Route named : router.routes()) {
                boolean isRedundant = redirects
                        && !router.hasTls()
                        && namesWithTls.contains(named.name())
                        && middlewares.stream()
                                .flatMap(used -> rules(used, named))
                                .noneMatch(RouteRule::isGuard);
                if (isRedundant) {
                    continue;
                }
                if (named.matchesAnyHost() && acceptsPlainHttp && redirects) {
                    warnings.add(TraefikText.REDIRECTING_ROUTER_IGNORED.format());
                    continue;
                }
                Route route = addRules(named, router, middlewares, acceptsPlainHttp && !redirects);
                if (!routes.computeIfAbsent(route.name(), _ -> route).equals(route)) {
                    throw new IllegalArgumentException(TraefikText.ROUTERS_DIFFER.format(route.name()));
                }
            }
        }
        return new RouteClaim(List.copyOf(routes.values()), true, "", claim.routers(), List.copyOf(warnings));
    }

    /// Validates one route of a Traefik router against the other routers, and returns the route with the rules for
    /// middlewares, excluded paths and plain HTTP.
    ///
    /// @param hadPlainHttp whether the router accepts plain HTTP in Traefik
    /// @throws IllegalArgumentException if another router takes precedence, or the route would lose access
    ///     restrictions
    private Route addRules(Route baseRoute, Router router, List<Definition> middlewares, boolean hadPlainHttp) {
        requireNotShadowed(baseRoute, router);
        requireNoGuardElsewhere(baseRoute, router);
        requireNoHostlessGuard(baseRoute, router);
        List<RouteRule> rules = new ArrayList<>(baseRoute.rules());
        excludeHostlessPaths(baseRoute, router).ifPresent(rules::addFirst);
        middlewares.forEach(middleware -> rules(middleware, baseRoute).forEach(rules::add));
        if (hadPlainHttp && baseRoute.matchesAnyHost()) {
            rules.add(new RouteRule.PlainHttp());
        }
        Route route = baseRoute.withRules(rules);
        if (router.needsGuard() && !route.isGuarded()) {
            throw new IllegalArgumentException(TraefikText.PROTECTED_BY_TRAEFIK_ONE.format());
        }
        warnOfTls(route, hadPlainHttp);
        return route;
    }

    /// Adds the TLS warnings that apply to a route: unverified task certificates, no trusted certificate without a
    /// host, or a new redirect to HTTPS.
    ///
    /// @param hadPlainHttp whether the router accepts plain HTTP in Traefik
    private void warnOfTls(Route route, boolean hadPlainHttp) {
        if (route.rules().contains(new RouteRule.BackendTls())) {
            warnings.add(TraefikText.TASK_CERTIFICATES_NOT_VERIFIED.format());
        }
        if (route.matchesAnyHost()) {
            warnings.add(
                    hadPlainHttp
                            ? TraefikText.HOSTLESS_RULE_ON_HTTP.format()
                            : TraefikText.HOSTLESS_RULE_NOT_TRUSTED.format(Label.HTTPS_CERTIFICATE));
        } else if (hadPlainHttp && spec.settings().find(Label.HTTPS_CERTIFICATE).isEmpty()) {
            String remedy = switch (CertificateSource.of(route.host(), resolver.settings())) {
                case CertificateSource.PrivateCa _ -> TraefikText.CLIENTS_MUST_TRUST_CA.format();
                case CertificateSource.None(String reason) -> reason;
                case CertificateSource.Acme _, CertificateSource.UserSupplied _ ->
                    TraefikText.CA_MUST_VALIDATE_NAME.format();
            };
            warnings.add(TraefikText.PLAIN_HTTP_IS_REDIRECTED.format(remedy));
        }
    }

    /// Returns a rule that excludes sub-paths from a host's route where Traefik may prefer a catch-all router (a
    /// router without a host).
    ///
    /// @return the rule; empty if there are no such paths, the route has no host, or some nodes run an older
    ///     version
    private Optional<RouteRule> excludeHostlessPaths(Route route, Router router) {
        if (route.matchesAnyHost()) {
            return Optional.empty();
        }
        List<String> paths = hostlessRouters.stream()
                .filter(other -> mayPrecede(other, router))
                .flatMap(other -> other.routes().stream())
                .filter(other -> other.matchesAnyHost() && !other.excludes(route))
                .map(Route::path)
                .filter(path -> Route.includes(route.path(), path) && !path.equals(route.path()))
                .distinct()
                .toList();
        return paths.isEmpty() ? Optional.empty() : Optional.of(new RouteRule.Exclude(List.of(), paths));
    }

    /// Returns whether Traefik may try `other` before `router`: both compete on an entry point, and `other` has at
    /// least the same priority.
    private boolean mayPrecede(Router other, Router router) {
        return other.priority() >= router.priority() && entryPoints.competes(router, other);
    }

    /// Returns whether the Traefik router `other` matches all requests of a host-specific route, through a rule
    /// that has no host condition.
    private static boolean coversWithoutHost(Router other, Route route) {
        return !route.matchesAnyHost()
                && other.routes().stream()
                        .anyMatch(wider -> wider.matchesAnyHost()
                                && Route.includes(wider.path(), route.path())
                                && !wider.excludes(route));
    }

    /// Rejects a route that would bypass the access restrictions of a preceding catch-all Traefik router (a router
    /// without a host).
    private void requireNoHostlessGuard(Route route, Router router) {
        for (Router other : hostlessRouters) {
            // An unknown middleware for all hosts and paths is usually the redirect to HTTPS.
            boolean hasPath =
                    other.routes().stream().anyMatch(wider -> !wider.path().isEmpty());
            if (mayPrecede(other, router)
                    && coversWithoutHost(other, route)
                    && addsGuard(other, router, route, hasPath)) {
                throw new IllegalArgumentException(TraefikText.HOSTLESS_ROUTER_COMES_FIRST.format(route.name()));
            }
        }
    }

    /// Returns whether the Traefik router `other` may match some of a route's requests, in a way that Panal's
    /// proxy cannot separate.
    private boolean mayOverlap(Router other, Route route) {
        return other.mayMatch(route.host()) || coversWithoutHost(other, route);
    }

    /// Rejects a route whose requests Traefik would give to another router. In Panal the longest path wins, and in
    /// Traefik the highest priority, so both must agree.
    private void requireNotShadowed(Route route, Router router) {
        String key = route.keys().getFirst();
        // A rule that Panal does not understand may protect any part of what it covers.
        if (precedingRouters(router, route, key)
                .anyMatch(other -> !router.middlewares().containsAll(other.middlewares()))) {
            throw new IllegalArgumentException(TraefikText.OTHER_ROUTER_COMES_FIRST.format(route.name()));
        }
        for (int end = route.host().length() + 1; end < key.length(); end++) {
            String shorter = key.substring(0, end);
            if (precedingRouters(router, route, shorter).findAny().isPresent()) {
                throw new IllegalArgumentException(TraefikText.ROUTER_HIDES_LONGER_PATH.format(shorter, route.name()));
            }
        }
    }

    /// Returns the higher-priority Traefik routers that would take requests for `route` away from `router`. A
    /// router whose rule excludes `route` does not count.
    ///
    /// @param key the host and path to examine
    private Stream<Router> precedingRouters(Router router, Route route, String key) {
        return routersByKey.computeIfAbsent(key, this::routersWith).stream()
                .filter(other -> !other.route().excludes(route))
                .map(RouterRoute::router)
                .filter(other -> other.priority() > router.priority())
                .filter(other -> !files.hasEntryPoints() || entryPoints.competes(router, other));
    }

    /// Finds the Traefik routers in services' labels that serve a host and path (the route key), each with the
    /// matching route.
    ///
    /// For a key without a host, searches only administrators' services, because a deployer's rule without a host
    /// has no effect.
    private List<RouterRoute> routersWith(String key) {
        RouteResolver scope = key.startsWith(Route.ANY_HOST) ? resolver.ofAdministrators() : resolver;
        return scope.services().apply(RouteLink.COVERS, key).stream()
                .flatMap(other -> other.routeClaim().routers().stream())
                .flatMap(router -> router.routes().stream()
                        .filter(route -> route.keys().contains(key))
                        .map(route -> new RouterRoute(router, route)))
                .toList();
    }

    /// Rejects a route that could bypass another Traefik router's access restrictions. Considers routers from
    /// Traefik's files, and routers without a literal host. The leader handles the longer paths of
    /// such routers.
    private void requireNoGuardElsewhere(Route route, Router router) {
        Map<String, Router> others = new LinkedHashMap<>(files.routers());
        for (ServiceSpec service : resolver.unconfined().apply(RouteLink.COVERS, RouteLink.ANY_HOST)) {
            List<Router> routers = service.routeClaim().routers();
            for (int at = 0; at < routers.size(); at++) {
                // The state may still have the service's previous spec.
                boolean isOfThisSpec = service.labels().equals(spec.labels());
                if (service.name().equals(spec.name()) ? isOfThisSpec : files.hasEntryPoints()) {
                    others.put(TraefikText.ROUTER_OF_SERVICE.format(at + 1, service.name()), routers.get(at));
                }
            }
        }
        others.forEach((name, other) -> {
            if (other.equals(router) || !mayPrecede(other, router)) {
                return;
            }
            boolean covers = other.routes().stream()
                    .filter(covered -> !covered.excludes(route))
                    .flatMap(covered -> covered.keys().stream())
                    .anyMatch(key -> route.keys().stream().anyMatch(mine -> mine.startsWith(key)));
            boolean mayCover = covers || mayOverlap(other, route);
            if ((covers && other.priority() > router.priority()) || (mayCover && mayGuard(other, router, route))) {
                throw new IllegalArgumentException(
                        TraefikText.NAMED_ROUTER_COMES_FIRST.format(Printable.line(name, 100), route.name()));
            }
        });
    }

    /// Returns whether the router `other` may restrict access to a route. Even a router without middlewares may do
    /// so, by diverting requests from the application.
    private boolean mayGuard(Router other, Router router, Route route) {
        return other.middlewares().isEmpty() ? mayOverlap(other, route) : addsGuard(other, router, route, true);
    }

    /// Returns whether `other` has a middleware that restricts access to the route, and that `router` lacks.
    ///
    /// @param isUnknownAGuard the result if a middleware cannot be resolved or translated
    private boolean addsGuard(Router other, Router router, Route route, boolean isUnknownAGuard) {
        try {
            List<String> added = other.middlewares().stream()
                    .filter(name -> !router.middlewares().contains(name))
                    .toList();
            return resolveMiddlewares(added, true).stream()
                    .flatMap(middleware -> rules(middleware, route))
                    .anyMatch(RouteRule::isGuard);
        } catch (IllegalArgumentException notUnderstood) {
            return isUnknownAGuard;
        }
    }

    /// Resolves middleware names to definitions, in order, with chains expanded.
    ///
    /// @param isImposed whether the names come from Traefik's configuration, so that deployers' definitions do not
    ///     count
    private List<Definition> resolveMiddlewares(List<String> named, boolean isImposed) {
        List<Definition> found = new ArrayList<>();
        Deque<Map.Entry<String, Boolean>> names = new ArrayDeque<>();
        named.forEach(name -> names.add(Map.entry(name, isImposed)));
        while (!names.isEmpty()) {
            if (found.size() == MIDDLEWARES_MAX) {
                throw new IllegalArgumentException(TraefikText.TOO_MANY_MIDDLEWARES.format(MIDDLEWARES_MAX));
            }
            Map.Entry<String, Boolean> next = names.remove();
            Definition definition =
                    definitions.computeIfAbsent(next.toString(), _ -> findDefinition(next.getKey(), next.getValue()));
            found.add(definition);
            boolean imposes = next.getValue() || definition.owner().isEmpty();
            definition.middleware().chainMembers().reversed().forEach(name -> names.push(Map.entry(name, imposes)));
        }
        return found;
    }

    /// Looks up a middleware by name, in service labels and in Traefik's files.
    ///
    /// @param isImposed whether the name comes from Traefik's configuration, so that deployers' definitions do not
    ///     count
    /// @throws IllegalArgumentException if the middleware is undefined, or the definitions conflict
    private Definition findDefinition(String name, boolean isImposed) {
        boolean isStored = files.middlewares().containsKey(name) && (isImposed || !resolver.isConfined());
        RouteResolver scope = isImposed || isStored ? resolver.ofAdministrators() : resolver;
        boolean definesIt = scope.isConfined() == resolver.isConfined()
                && RouteLink.DEFINES.namesOf(spec).anyMatch(name::equals);
        // The cluster state may still have the service's previous spec.
        List<ServiceSpec> owners = Stream.concat(
                        definesIt ? Stream.of(spec) : Stream.empty(),
                        scope.services().apply(RouteLink.DEFINES, name).stream()
                                .filter(other -> !other.name().equals(spec.name())))
                .toList();
        if (isStored && (owners.isEmpty() || name.endsWith(TraefikFiles.PROVIDER))) {
            TraefikMiddleware stored =
                    Objects.requireNonNull(files.middlewares().get(name));
            return new Definition(name, stored.withUsers(files.users()), Optional.empty(), scope);
        }
        if (owners.isEmpty() && !isImposed && !files.hasEntryPoints() && COMPRESSION_NAMES.contains(name)) {
            warnings.add(TraefikText.MIDDLEWARE_TAKEN_FOR_COMPRESSION.format(name));
            return new Definition(name, new TraefikMiddleware(Map.of("compress", "true")), Optional.empty(), scope);
        }
        if (owners.isEmpty()) {
            String advice = name.endsWith(TraefikFiles.PROVIDER)
                    ? TraefikText.NAME_MIDDLEWARES_FILE.format()
                    : TraefikText.ADD_MIDDLEWARE_LABELS.format(Printable.line(name, 100));
            throw new IllegalArgumentException(
                    TraefikText.MIDDLEWARE_NOT_DEFINED.format(Printable.line(name, 100), advice));
        }
        TraefikMiddleware first = Objects.requireNonNull(
                TraefikMiddleware.allOf(owners.getFirst().labels()).get(name));
        for (ServiceSpec other : owners) {
            if (!first.equals(TraefikMiddleware.allOf(other.labels()).get(name))) {
                throw new IllegalArgumentException(TraefikText.MIDDLEWARE_DEFINED_TWICE.format(
                        owners.getFirst().name(), other.name(), Printable.line(name, 100)));
            }
        }
        return new Definition(
                name,
                scope.isConfined() ? first : first.withUsers(files.users()),
                Optional.of(owners.getFirst()),
                scope);
    }

    /// Translates a Traefik middleware into proxy rules for a route, with auth service names resolved.
    private Stream<RouteRule> rules(Definition definition, Route route) {
        try {
            return definition.middleware().toRules(route.host(), resolver.settings()).stream()
                    .map(rule -> definition.scope().resolveAuthRule(rule, definition.owner()));
        } catch (IllegalArgumentException wrong) {
            throw new IllegalArgumentException(
                    formatMiddlewareMessage(definition, String.valueOf(wrong.getMessage())), wrong);
        }
    }

    /// Prefixes a warning or error with the middleware's name.
    private static String formatMiddlewareMessage(Definition definition, String text) {
        return TraefikText.OF_MIDDLEWARE.format(Printable.line(definition.name(), 100), text);
    }
}
