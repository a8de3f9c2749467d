package io.panal.core.route;

import io.panal.core.model.Route;
import io.panal.core.model.RouteClaim;
import io.panal.core.model.RouteClaim.Router;
import io.panal.core.model.RouteLink;
import io.panal.core.model.RouteRule;
import io.panal.core.model.ServiceSpec;
import io.panal.core.model.TraefikFiles;
import io.panal.core.model.TraefikMiddleware;
import io.panal.core.text.Printable;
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
import java.util.stream.Stream;

/// Gives the routers of one service their rules. Methods throw `IllegalArgumentException` with the reason for
/// which the service gets no route.
final class TraefikRoutes {
    /// Also ends a chain that contains itself.
    private static final int MIDDLEWARES_MAX = 50;

    /// @param owner the service whose labels define it; empty if it is of [TraefikFiles]
    /// @param scope resolves what the middleware names
    private record Definition(
            String name, TraefikMiddleware middleware, Optional<ServiceSpec> owner, RouteResolver scope) {}

    private final RouteResolver resolver;
    private final ServiceSpec spec;
    private final TraefikFiles files;
    private final TraefikEntryPoints entryPoints;
    private final Map<String, List<Router>> covering = new TreeMap<>();
    private final Map<String, Definition> definitions = new TreeMap<>();
    private final Set<String> warnings = new LinkedHashSet<>();

    TraefikRoutes(RouteResolver resolver, ServiceSpec spec) {
        this.resolver = resolver;
        this.spec = spec;
        this.files = resolver.files();
        this.entryPoints = new TraefikEntryPoints(resolver.settings(), files);
    }

    RouteClaim resolve(RouteClaim claim) {
        Map<String, Route> routes = new LinkedHashMap<>();
        warnings.addAll(claim.warnings());
        long weight = 0;
        for (Router router : entryPoints.serving(claim)) {
            warnings.addAll(entryPoints.checkTls(router));
            List<Definition> middlewares = middlewares(entryPoints.middlewares(router), true);
            middlewares.addAll(middlewares(router.middlewares(), false));
            weight += router.routes().size() * Route.weight(middlewares.stream().map(Definition::middleware));
            Route.requireWeight(weight);
            for (Definition used : middlewares) {
                used.middleware().warning().ifPresent(text -> warnings.add(about(used, text)));
            }
            for (Route named : router.routes()) {
                requireVisible(named, router);
                requireNoGuardElsewhere(named, router);
                Route route = named.withRules(middlewares.stream()
                        .flatMap(middleware -> rules(middleware, named))
                        .toList());
                if (router.needsGuard() && !route.isGuarded()) {
                    throw new IllegalArgumentException(
                            "only labels of Traefik 1 protect the service: replace them by a middleware, or remove them");
                }
                if (!routes.computeIfAbsent(route.name(), _ -> route).equals(route)) {
                    throw new IllegalArgumentException("two routers with different middlewares have " + route.name());
                }
            }
        }
        return new RouteClaim(List.copyOf(routes.values()), true, "", claim.routers(), List.copyOf(warnings));
    }

    /// In Panal the longest path wins, and in Traefik the highest priority. They must agree.
    private void requireVisible(Route route, Router router) {
        String key = route.keys().getFirst();
        // A rule that Panal does not understand may protect any part of what it covers.
        if (before(router, key).anyMatch(other -> !router.middlewares().containsAll(other.middlewares()))) {
            throw new IllegalArgumentException(
                    "another router with middlewares comes first for some requests to " + route.name());
        }
        for (int end = route.host().length() + 1; end < key.length(); end++) {
            String shorter = key.substring(0, end);
            if (before(router, shorter).findAny().isPresent()) {
                throw new IllegalArgumentException(
                        "in Traefik, the router of %s hides that of %s: give the longer path the higher priority, or remove it"
                                .formatted(shorter, route.name()));
            }
        }
    }

    private Stream<Router> before(Router router, String key) {
        return covering.computeIfAbsent(key, this::routersWith).stream()
                .filter(other -> other.priority() > router.priority())
                .filter(other -> !files.knowsEntryPoints() || entryPoints.competes(router, other));
    }

    private List<Router> routersWith(String key) {
        return resolver.services().apply(RouteLink.COVERS, key).stream()
                .flatMap(other -> other.routeClaim().routers().stream())
                .filter(router ->
                        router.routes().stream().anyMatch(route -> route.keys().contains(key)))
                .toList();
    }

    /// Looks at the routers in files, and at those without a plain host. [Routes#closed] has their longer paths.
    private void requireNoGuardElsewhere(Route route, Router router) {
        Map<String, Router> others = new LinkedHashMap<>(files.routers());
        if (files.knowsEntryPoints()) {
            for (ServiceSpec service : resolver.unconfined().apply(RouteLink.COVERS, RouteLink.ANY_HOST)) {
                List<Router> routers = service.routeClaim().routers();
                for (int at = 0; at < routers.size(); at++) {
                    others.put("%d of service %s".formatted(at + 1, service.name()), routers.get(at));
                }
            }
        }
        others.forEach((name, other) -> {
            if (other.priority() < router.priority() || !entryPoints.competes(router, other)) {
                return;
            }
            boolean covers = other.routes().stream()
                    .flatMap(covered -> covered.keys().stream())
                    .anyMatch(key -> route.keys().stream().anyMatch(mine -> mine.startsWith(key)));
            boolean mayCover = covers || other.mayMatch(route.host());
            if ((covers && other.priority() > router.priority()) || (mayCover && mayGuard(other, router, route))) {
                throw new IllegalArgumentException(
                        "Traefik's router %s comes first for requests to %s, and may protect it"
                                .formatted(Printable.line(name, 100), route.name()));
            }
        });
    }

    /// A router without middlewares may guard too: it leads its requests away from the application.
    private boolean mayGuard(Router other, Router router, Route route) {
        if (other.middlewares().isEmpty()) {
            return other.mayMatch(route.host());
        }
        try {
            List<String> added = other.middlewares().stream()
                    .filter(name -> !router.middlewares().contains(name))
                    .toList();
            return middlewares(added, true).stream()
                    .flatMap(middleware -> rules(middleware, route))
                    .anyMatch(RouteRule::isGuard);
        } catch (IllegalArgumentException notUnderstood) {
            return true;
        }
    }

    /// In their order, with the members of chains.
    ///
    /// @param isImposed whether Traefik's configuration names them, so that no deployer may define them
    private List<Definition> middlewares(List<String> named, boolean isImposed) {
        List<Definition> found = new ArrayList<>();
        Deque<Map.Entry<String, Boolean>> names = new ArrayDeque<>();
        named.forEach(name -> names.add(Map.entry(name, isImposed)));
        while (!names.isEmpty()) {
            if (found.size() == MIDDLEWARES_MAX) {
                throw new IllegalArgumentException(
                        "a router has more than %d middlewares, or a chain contains itself".formatted(MIDDLEWARES_MAX));
            }
            Map.Entry<String, Boolean> next = names.remove();
            Definition definition =
                    definitions.computeIfAbsent(next.toString(), _ -> definition(next.getKey(), next.getValue()));
            found.add(definition);
            boolean imposes = next.getValue() || definition.owner().isEmpty();
            definition.middleware().members().reversed().forEach(name -> names.push(Map.entry(name, imposes)));
        }
        return found;
    }

    private Definition definition(String name, boolean isImposed) {
        boolean isStored = files.middlewares().containsKey(name) && (isImposed || !resolver.isConfined());
        RouteResolver scope = isImposed || isStored ? resolver.ofAdministrators() : resolver;
        boolean definesIt = scope.isConfined() == resolver.isConfined()
                && RouteLink.DEFINES.namesOf(spec).anyMatch(name::equals);
        // The state may still have the service's former spec.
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
        if (owners.isEmpty()) {
            String advice = name.endsWith(TraefikFiles.PROVIDER)
                    ? "name its file with --traefik-file"
                    : "add labels traefik.http.middlewares.%s.*".formatted(Printable.line(name, 100));
            throw new IllegalArgumentException("no service defines the middleware %s, and it may protect this one: %s"
                    .formatted(Printable.line(name, 100), advice));
        }
        TraefikMiddleware first = Objects.requireNonNull(
                TraefikMiddleware.allOf(owners.getFirst().labels()).get(name));
        for (ServiceSpec other : owners) {
            if (!first.equals(TraefikMiddleware.allOf(other.labels()).get(name))) {
                throw new IllegalArgumentException("the services %s and %s define the middleware %s differently"
                        .formatted(owners.getFirst().name(), other.name(), Printable.line(name, 100)));
            }
        }
        return new Definition(
                name,
                scope.isConfined() ? first : first.withUsers(files.users()),
                Optional.of(owners.getFirst()),
                scope);
    }

    private Stream<RouteRule> rules(Definition definition, Route route) {
        try {
            return definition.middleware().rules(route.host(), resolver.settings()).stream()
                    .map(rule -> definition.scope().located(rule, definition.owner()));
        } catch (IllegalArgumentException wrong) {
            throw new IllegalArgumentException(about(definition, String.valueOf(wrong.getMessage())), wrong);
        }
    }

    private static String about(Definition definition, String text) {
        return "middleware %s: %s".formatted(Printable.line(definition.name(), 100), text);
    }
}
