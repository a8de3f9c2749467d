package io.panal.core.route;

import io.panal.core.model.HttpsSettings;
import io.panal.core.model.Label;
import io.panal.core.model.Route;
import io.panal.core.model.RouteClaim;
import io.panal.core.model.RouteLink;
import io.panal.core.model.RouteRule;
import io.panal.core.model.ServiceSpec;
import io.panal.core.model.TaskSpec;
import io.panal.core.model.TraefikMiddleware;
import io.panal.core.text.Printable;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.stream.Stream;

/// Completes a service's [RouteClaim] with what it names elsewhere: middlewares, an auth service, passwords.
///
/// It needs no state of Panal, so a client can ask what the services of any swarm would get.
///
/// @param services the services that have a name of a [RouteLink]
/// @param reaches whether the labels of the first service may mean the second as their auth service
public record RouteResolver(
        HttpsSettings settings,
        BiFunction<RouteLink, String, List<ServiceSpec>> services,
        BiPredicate<ServiceSpec, ServiceSpec> reaches) {
    private static final String STACK = "com.docker.stack.namespace";
    /// Also ends a chain that contains itself.
    private static final int MIDDLEWARES_MAX = 50;
    /// No service can have such a name.
    private static final String UNKNOWN = "?";

    /// A middleware, and the service whose labels define it.
    private record Definition(String name, TraefikMiddleware middleware, ServiceSpec owner) {}

    public static RouteResolver among(List<ServiceSpec> all, HttpsSettings settings) {
        Map<List<?>, List<ServiceSpec>> index = new LinkedHashMap<>();
        for (RouteLink link : RouteLink.values()) {
            all.forEach(spec -> link.namesOf(spec)
                    .distinct()
                    .forEach(name -> index.computeIfAbsent(List.of(link, name), _ -> new ArrayList<>())
                            .add(spec)));
        }
        return new RouteResolver(
                settings, (link, name) -> index.getOrDefault(List.of(link, name), List.of()), (_, _) -> true);
    }

    /// Routes whose auth service is missing stay, and refuse everybody. Any other problem leaves no routes.
    ///
    /// @param users the lines of the secret in [Label#HTTPS_USERS]
    public RouteClaim resolve(ServiceSpec spec, List<String> users) {
        RouteClaim claim = spec.routeClaim().under(settings);
        if (claim.routes().isEmpty()) {
            return claim;
        }
        try {
            Route.requireWeight(claim.routes().size() * Route.weight(users.stream()));
            List<Route> routes = claim.isOfTraefik()
                    ? ofTraefik(spec, claim)
                    : claim.routes().stream()
                            .map(route -> route.withRules(route.rules().stream()
                                    .map(rule -> rule instanceof RouteRule.Passwords passwords
                                            ? new RouteRule.Passwords(users, passwords.realm(), passwords.userHeader())
                                            : located(rule, spec))
                                    .toList()))
                            .toList();
            String problem = authServices(routes)
                    .filter(name -> name.startsWith(UNKNOWN))
                    .findFirst()
                    .map(name ->
                            "clients get 503, because the auth service %s is not found: deploy it, or write its full name"
                                    .formatted(name.substring(UNKNOWN.length())))
                    .orElse("");
            boolean allowsTunnels = spec.settings().value(Label.HTTPS_TUNNELS);
            return new RouteClaim(
                    routes.stream()
                            .map(route -> route.withTunnels(allowsTunnels))
                            .toList(),
                    claim.isOfTraefik(),
                    problem,
                    claim.routers());
        } catch (IllegalArgumentException wrong) {
            return claim.refused(String.valueOf(wrong.getMessage()));
        }
    }

    static Stream<String> authServices(List<Route> routes) {
        return routes.stream()
                .flatMap(route -> route.rules().stream())
                .flatMap(rule ->
                        rule instanceof RouteRule.ForwardAuth auth ? Stream.of(auth.service()) : Stream.empty());
    }

    private List<Route> ofTraefik(ServiceSpec spec, RouteClaim claim) {
        Map<String, Route> routes = new LinkedHashMap<>();
        Map<String, List<RouteClaim.Router>> covering = new TreeMap<>();
        Map<String, Definition> definitions = new TreeMap<>();
        long weight = 0;
        for (RouteClaim.Router router : claim.routers()) {
            List<Definition> middlewares =
                    middlewares(router, name -> definitions.computeIfAbsent(name, _ -> definition(name, spec)));
            weight += router.routes().size() * Route.weight(middlewares.stream().map(Definition::middleware));
            Route.requireWeight(weight);
            for (Route named : router.routes()) {
                requireVisible(named, router, covering);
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
        return List.copyOf(routes.values());
    }

    /// In Panal the longest path wins, and in Traefik the highest priority. They must agree.
    ///
    /// @param covering the routers that have been looked up, by key
    private void requireVisible(Route route, RouteClaim.Router router, Map<String, List<RouteClaim.Router>> covering) {
        String key = route.keys().getFirst();
        // A rule that Panal does not understand may protect any part of what it covers.
        if (covering.computeIfAbsent(key, this::routersWith).stream()
                .anyMatch(other -> other.priority() > router.priority()
                        && !router.middlewares().containsAll(other.middlewares()))) {
            throw new IllegalArgumentException(
                    "another router with middlewares comes first for some requests to " + route.name());
        }
        for (int end = route.host().length() + 1; end < key.length(); end++) {
            String shorter = key.substring(0, end);
            if (covering.computeIfAbsent(shorter, this::routersWith).stream()
                    .anyMatch(other -> other.priority() > router.priority())) {
                throw new IllegalArgumentException(
                        "in Traefik, the router of %s hides that of %s: give the longer path the higher priority, or remove it"
                                .formatted(shorter, route.name()));
            }
        }
    }

    private List<RouteClaim.Router> routersWith(String key) {
        return services.apply(RouteLink.COVERS, key).stream()
                .flatMap(other -> other.routeClaim().routers().stream())
                .filter(router ->
                        router.routes().stream().anyMatch(route -> route.keys().contains(key)))
                .toList();
    }

    /// In their order, with the members of chains.
    ///
    /// @throws IllegalArgumentException with a message for the user
    private static List<Definition> middlewares(RouteClaim.Router router, Function<String, Definition> definitions) {
        List<Definition> found = new ArrayList<>();
        Deque<String> names = new ArrayDeque<>(router.middlewares());
        while (!names.isEmpty()) {
            if (found.size() == MIDDLEWARES_MAX) {
                throw new IllegalArgumentException(
                        "a router has more than %d middlewares, or a chain contains itself".formatted(MIDDLEWARES_MAX));
            }
            found.add(definitions.apply(names.remove()));
            found.getLast().middleware().members().reversed().forEach(names::push);
        }
        return found;
    }

    private Definition definition(String name, ServiceSpec user) {
        // The state may still have the user's former spec.
        List<ServiceSpec> owners = Stream.concat(
                        RouteLink.DEFINES.namesOf(user).anyMatch(name::equals) ? Stream.of(user) : Stream.empty(),
                        services.apply(RouteLink.DEFINES, name).stream()
                                .filter(other -> !other.name().equals(user.name())))
                .toList();
        List<Definition> all = owners.stream()
                .map(owner -> new Definition(
                        name,
                        Objects.requireNonNull(
                                TraefikMiddleware.allOf(owner.labels()).get(name)),
                        owner))
                .toList();
        if (all.isEmpty()) {
            throw new IllegalArgumentException(
                    "no service defines the middleware %1$s, and it may protect this one: add labels traefik.http.middlewares.%1$s.*"
                            .formatted(Printable.line(name, 100)));
        }
        for (Definition other : all) {
            if (!other.middleware().equals(all.getFirst().middleware())) {
                throw new IllegalArgumentException("the services %s and %s define the middleware %s differently"
                        .formatted(owners.getFirst().name(), other.owner().name(), Printable.line(name, 100)));
            }
        }
        return all.getFirst();
    }

    private Stream<RouteRule> rules(Definition definition, Route route) {
        try {
            return definition.middleware().rules(route.host(), settings).stream()
                    .map(rule -> located(rule, definition.owner()));
        } catch (IllegalArgumentException wrong) {
            throw new IllegalArgumentException(
                    "middleware %s: %s".formatted(Printable.line(definition.name(), 100), wrong.getMessage()), wrong);
        }
    }

    private RouteRule located(RouteRule rule, ServiceSpec asker) {
        return rule instanceof RouteRule.ForwardAuth auth
                ? auth.withService(authService(auth.service(), asker).orElse(UNKNOWN + auth.service()))
                : rule;
    }

    /// The full name of the service that another one calls so: in its stack, in the swarm, or else in its
    /// networks.
    Optional<String> authService(String name, ServiceSpec asker) {
        List<ServiceSpec> called = services.apply(RouteLink.IS_CALLED, name).stream()
                .filter(other -> reaches.test(asker, other))
                .toList();
        List<String> networks = asker.desiredNetworks().stream()
                .map(TaskSpec.NetworkTarget::target)
                .toList();
        List<String> near = called.stream()
                .filter(other -> other.desiredNetworks().stream()
                        .anyMatch(target -> networks.contains(target.target())
                                && target.aliases().contains(name)))
                .map(ServiceSpec::name)
                .toList();
        return Stream.of(asker.labels().getOrDefault(STACK, "") + "_" + name, name)
                .filter(full -> called.stream().anyMatch(other -> other.name().equals(full)))
                .findFirst()
                .or(() -> near.size() == 1 ? Optional.of(near.getFirst()) : Optional.empty());
    }
}
