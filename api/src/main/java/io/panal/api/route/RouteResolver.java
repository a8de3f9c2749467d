package io.panal.api.route;

import io.panal.api.model.HttpsSettings;
import io.panal.api.model.Label;
import io.panal.api.model.Route;
import io.panal.api.model.RouteClaim;
import io.panal.api.model.RouteLink;
import io.panal.api.model.RouteRule;
import io.panal.api.model.ServiceSpec;
import io.panal.api.model.TaskSpec;
import io.panal.api.model.TraefikFiles;
import io.panal.api.reason.RouteCheckText;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.BiPredicate;
import java.util.stream.Stream;

/// Resolves the names that a service's requested HTTPS routes ([RouteClaim]) refer to: middlewares, an
/// authentication service and passwords.
///
/// The resolver needs no Panal state, so a client can predict the routes for the services of any swarm.
///
/// @param services a lookup of the services that are related to a name in the way that a [RouteLink] specifies
/// @param reaches whether the first service may use the second service for authentication
/// @param unconfined a lookup like `services`, but only over administrators' services
/// @param isConfined whether a deployer has deployed the service to resolve
public record RouteResolver(
        HttpsSettings settings,
        TraefikFiles files,
        BiFunction<RouteLink, String, List<ServiceSpec>> services,
        BiPredicate<ServiceSpec, ServiceSpec> reaches,
        BiFunction<RouteLink, String, List<ServiceSpec>> unconfined,
        boolean isConfined) {
    /// The key of the label with a service's stack name.
    private static final String STACK = "com.docker.stack.namespace";
    /// Marks the name of an auth service that was not found. No real service name can start with this prefix.
    private static final String UNRESOLVED_PREFIX = "?";

    /// Creates a resolver over a list of service specs, without Traefik's configuration files.
    public static RouteResolver forServices(List<ServiceSpec> all, HttpsSettings settings) {
        return forServices(all, settings, TraefikFiles.NONE);
    }

    /// Creates a resolver for the references in these services' HTTPS routes, such as middlewares and auth
    /// services. No access restrictions apply, so any service may refer to any other.
    public static RouteResolver forServices(List<ServiceSpec> all, HttpsSettings settings, TraefikFiles files) {
        Map<List<?>, List<ServiceSpec>> index = new LinkedHashMap<>();
        for (RouteLink link : RouteLink.values()) {
            all.forEach(spec -> link.namesOf(spec)
                    .distinct()
                    .forEach(name -> index.computeIfAbsent(List.of(link, name), _ -> new ArrayList<>())
                            .add(spec)));
        }
        BiFunction<RouteLink, String, List<ServiceSpec>> linked =
                (link, name) -> index.getOrDefault(List.of(link, name), List.of());
        return new RouteResolver(settings, files, linked, (_, _) -> true, linked, false);
    }

    /// Returns a resolver for route references, such as middlewares, that ignores every service that a deployer
    /// has written.
    RouteResolver ofAdministrators() {
        return new RouteResolver(settings, files, unconfined, reaches, unconfined, false);
    }

    /// Returns a service's routes with all references resolved.
    ///
    /// Routes whose auth service is missing stay, and reject every client. Routes that request sticky sessions
    /// also stay, so that scaling never removes a route. Any other problem leaves no routes.
    ///
    /// @param users the lines of the secret in [Label#HTTPS_USERS]
    public RouteClaim resolve(ServiceSpec spec, List<String> users) {
        RouteClaim claim = new TraefikEntryPoints(settings, files).effectiveClaim(spec, isConfined);
        if (claim.routes().isEmpty()) {
            return claim;
        }
        try {
            Route.validateTotalRuleSize(claim.routes().size() * Route.totalLength(users.stream()));
            RouteClaim complete = claim.isOfTraefik() ? new TraefikRoutes(this, spec).resolve(claim) : claim;
            List<Route> routes = claim.isOfTraefik()
                    ? complete.routes()
                    : claim.routes().stream()
                            .map(route -> route.withRules(route.rules().stream()
                                    .map(rule -> rule instanceof RouteRule.Passwords passwords
                                            ? new RouteRule.Passwords(users, passwords.realm(), passwords.userHeader())
                                            : resolveAuthRule(rule, Optional.of(spec)))
                                    .toList()))
                            .toList();
            String problem = authServices(routes)
                    .filter(name -> name.startsWith(UNRESOLVED_PREFIX))
                    .findFirst()
                    .map(name ->
                            RouteCheckText.AUTH_SERVICE_NOT_FOUND.format(name.substring(UNRESOLVED_PREFIX.length())))
                    .orElse(
                            complete.warnings().contains(RouteClaim.NOT_STICKY) && !hasOneTask(spec)
                                    ? RouteClaim.NOT_STICKY
                                    : "");
            boolean allowsTunnels = spec.settings().value(Label.HTTPS_TUNNELS);
            return new RouteClaim(
                    routes.stream()
                            .map(route -> route.withTunnels(allowsTunnels))
                            .toList(),
                    claim.isOfTraefik(),
                    problem,
                    claim.routers(),
                    complete.warnings());
        } catch (IllegalArgumentException wrong) {
            return claim.withRejection(String.valueOf(wrong.getMessage()));
        }
    }

    /// Returns whether the service is replicated with at most a single replica, and so needs no sticky sessions.
    private static boolean hasOneTask(ServiceSpec spec) {
        return spec.mode() instanceof ServiceSpec.Mode.Replicated(Optional<Long> count) && count.orElse(1L) <= 1;
    }

    /// Returns the names of the services that these routes call for forward authentication.
    public static Stream<String> authServices(List<Route> routes) {
        return routes.stream()
                .flatMap(route -> route.rules().stream())
                .flatMap(rule ->
                        rule instanceof RouteRule.ForwardAuth auth ? Stream.of(auth.service()) : Stream.empty());
    }

    /// Returns a forward-auth rule with the auth service's full name, or with a name marked as unresolved. Other
    /// rules are returned unchanged.
    ///
    /// @param referrer the service whose labels have the rule; if empty, only a full name matches
    RouteRule resolveAuthRule(RouteRule rule, Optional<ServiceSpec> referrer) {
        if (!(rule instanceof RouteRule.ForwardAuth auth)) {
            return rule;
        }
        Optional<String> found = referrer.isPresent()
                ? resolveAuthService(auth.service(), referrer.get())
                : services.apply(RouteLink.IS_CALLED, auth.service()).stream()
                        .map(ServiceSpec::name)
                        .filter(auth.service()::equals)
                        .findFirst();
        return auth.withService(found.orElse(UNRESOLVED_PREFIX + auth.service()));
    }

    /// Resolves an auth service's name to a full service name: first in the referring service's stack, then in the
    /// swarm, then as a unique alias in a shared network.
    public Optional<String> resolveAuthService(String name, ServiceSpec referrer) {
        List<ServiceSpec> candidates = services.apply(RouteLink.IS_CALLED, name).stream()
                .filter(other -> reaches.test(referrer, other))
                .toList();
        List<String> networks = referrer.desiredNetworks().stream()
                .map(TaskSpec.NetworkTarget::target)
                .toList();
        List<String> aliasMatches = candidates.stream()
                .filter(other -> other.desiredNetworks().stream()
                        .anyMatch(target -> networks.contains(target.target())
                                && target.aliases().contains(name)))
                .map(ServiceSpec::name)
                .toList();
        return Stream.of(referrer.labels().getOrDefault(STACK, "") + "_" + name, name)
                .filter(full ->
                        candidates.stream().anyMatch(other -> other.name().equals(full)))
                .findFirst()
                .or(() -> aliasMatches.size() == 1 ? Optional.of(aliasMatches.getFirst()) : Optional.empty());
    }
}
