package io.panal.core.route;

import io.panal.core.access.ServiceBindings;
import io.panal.core.codec.Release;
import io.panal.core.model.Deployment;
import io.panal.core.model.HttpsSettings;
import io.panal.core.model.Id;
import io.panal.core.model.Label;
import io.panal.core.model.Route;
import io.panal.core.model.RouteClaim;
import io.panal.core.model.RouteLink;
import io.panal.core.model.RouteRule;
import io.panal.core.model.Secret;
import io.panal.core.model.Service;
import io.panal.core.model.ServiceSpec;
import io.panal.core.model.TraefikFiles;
import io.panal.core.setting.Setting;
import io.panal.core.store.View;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The routes of services.
public final class Routes {
    private Routes() {}

    /// The names that a service has reserved. Their rules are incomplete, so no node may get them: see [#resolve].
    ///
    /// Empty if the labels ask for none, are not understood, or are Traefik's and the swarm does not read those.
    public static List<Route> of(ServiceSpec spec, View view) {
        RouteClaim claim = spec.routeClaim();
        return claim.routes().isEmpty() && !isTargetOfFiles(spec, view)
                ? List.of()
                : new TraefikEntryPoints(view.httpsSettings(), activeTraefikFiles(view))
                        .effectiveClaim(spec, isConfined(spec, view))
                        .routes();
    }

    /// The routes that nodes serve for a service, or why they serve none.
    public static RouteClaim resolve(ServiceSpec spec, View view) {
        RouteClaim claim = resolver(spec, view).resolve(spec, users(spec, view));
        if (!claim.isOfTraefik()) {
            return claim;
        }
        if (traefikFiles(view.httpsSettings(), view).isEmpty()) {
            return claim.withRejection("the secret with Traefik's files is lost: run `panal route settings --traefik-file`");
        }
        boolean isExtended =
                isTargetOfFiles(spec, view) || claim.routes().stream().anyMatch(Route::hasExtendedName);
        Optional<String> release = isExtended ? Optional.of(Route.EXTENDED_RELEASE) : Release.neededBy(claim.routes());
        return release.filter(view::hasNodeOlderThan)
                .map("its routers or middlewares need Panal %s on all nodes"::formatted)
                .or(() -> release.filter(Route.EXTENDED_RELEASE::equals).flatMap(_ -> findRouteConflict(spec, claim, view)))
                .map(claim::withRejection)
                .orElse(claim);
    }

    /// Finds a route that another service has too. An older release reserved no names for labels that it did not
    /// understand, so it may have accepted both services.
    private static Optional<String> findRouteConflict(ServiceSpec spec, RouteClaim claim, View view) {
        Set<String> keys = claim.routes().stream()
                .flatMap(route -> route.keys().stream())
                .collect(Collectors.toCollection(TreeSet::new));
        Set<String> visited = new TreeSet<>(List.of(spec.name()));
        return claim.hosts().stream()
                .flatMap(host -> claimants(host, view))
                .map(Service::spec)
                .filter(other -> visited.add(other.name()))
                .flatMap(other -> of(other, view).stream()
                        .filter(route -> route.keys().stream().anyMatch(keys::contains))
                        .map(route ->
                                "route %s is already in use by service '%s'".formatted(route.name(), other.name())))
                .findFirst();
    }

    /// Returns the services that ask for routes in their labels, or get some from Traefik's files.
    public static List<Service> claimants(View view) {
        Map<Id<Service>, Service> services = new LinkedHashMap<>();
        Stream.concat(view.servicesClaimingRoutes().stream(), targetsOfFiles(view))
                .forEach(service -> services.put(service.id(), service));
        return List.copyOf(services.values());
    }

    /// Returns the services that may have a route for a host. A service may appear twice.
    public static Stream<Service> claimants(String host, View view) {
        return Stream.concat(view.servicesClaimingHost(host).stream(), targetsOfFiles(view));
    }

    /// Returns whether any service asks for routes, or gets some from Traefik's files.
    public static boolean hasClaimants(View view) {
        return !view.servicesClaimingRoutes().isEmpty()
                || targetsOfFiles(view).findAny().isPresent();
    }

    /// Returns the services to which the routers in Traefik's files lead.
    public static Stream<Service> targetsOfFiles(View view) {
        return activeTraefikFiles(view).targets().values().stream()
                .distinct()
                .flatMap(name -> view.serviceNamed(name).stream());
    }

    /// Returns whether a router in Traefik's files leads to a service.
    public static boolean isTargetOfFiles(ServiceSpec spec, View view) {
        return activeTraefikFiles(view).targets().containsValue(spec.name());
    }

    private static boolean isConfined(ServiceSpec spec, View view) {
        return view.serviceNamed(spec.name()).filter(Service::isConfined).isPresent();
    }

    /// Empty if the settings name a secret that is missing, is a deployer's, or has something else.
    public static Optional<TraefikFiles> traefikFiles(HttpsSettings settings, View view) {
        return settings.traefikSecret().isEmpty()
                ? Optional.of(TraefikFiles.NONE)
                : settings.traefikSecret()
                        .flatMap(view::secretNamed)
                        .filter(secret -> !secret.isOfDeployer())
                        .flatMap(settings::traefikFiles);
    }

    private static TraefikFiles activeTraefikFiles(View view) {
        HttpsSettings settings = view.httpsSettings();
        return settings.readsTraefikLabels()
                ? traefikFiles(settings, view).orElse(TraefikFiles.NONE)
                : TraefikFiles.NONE;
    }

    /// Middlewares and aliases reach neither into a deployer's stack nor out of it.
    private static RouteResolver resolver(ServiceSpec referrer, View view) {
        boolean isConfined = isConfined(referrer, view);
        Predicate<Service> isInScope = other -> Objects.equals(
                        other.spec().labels().get(Deployment.STACK),
                        referrer.labels().get(Deployment.STACK))
                || (!other.isConfined() && !isConfined);
        return new RouteResolver(
                view.httpsSettings(),
                activeTraefikFiles(view),
                (link, name) -> view.servicesLinked(link, name).stream()
                        .filter(other -> link == RouteLink.COVERS
                                || (link == RouteLink.IS_CALLED
                                        && other.spec().name().equals(name))
                                || isInScope.test(other))
                        .map(Service::spec)
                        .toList(),
                (writer, other) -> view.serviceNamed(writer.name()).stream()
                        .allMatch(service -> ServiceBindings.mayReference(service, other, view)),
                (link, name) -> view.servicesLinked(link, name).stream()
                        .filter(other -> !other.isConfined())
                        .map(Service::spec)
                        .toList(),
                isConfined,
                () -> view.hasNodeOlderThan(Route.EXTENDED_RELEASE));
    }

    /// The lines of the secret in [Label#HTTPS_USERS], without comments.
    public static List<String> users(ServiceSpec spec, View view) {
        return secret(Label.HTTPS_USERS, spec, view).stream()
                .flatMap(secret ->
                        new String(Base64.getDecoder().decode(secret.spec().data()), StandardCharsets.UTF_8).lines())
                .map(String::strip)
                .filter(line -> !line.isEmpty() && !line.startsWith("#"))
                .toList();
    }

    /// The secret that one of `Settings.SERVICE_SECRETS` names.
    public static Optional<Secret> secret(Setting<String> label, ServiceSpec spec, View view) {
        return spec.settings().find(label).flatMap(name -> view.secretOfLabel(name, spec.labels()));
    }

    /// The ports at which proxies ask a service about the requests of others, in their order.
    public static List<Integer> authPorts(ServiceSpec spec, View view) {
        Stream<ServiceSpec> askers = hasClaimants(view) ? authReferrers(spec, view) : Stream.empty();
        Stream<Integer> ofLabels = askers.flatMap(asker ->
                        RouteClaim.authServices(
                                        asker.labels(), view.httpsSettings().readsTraefikLabels())
                                .stream()
                                .filter(auth -> resolver(asker, view)
                                        .resolveAuthService(auth.service(), asker)
                                        .equals(Optional.of(spec.name()))))
                .map(RouteRule.ForwardAuth::port);
        return Stream.concat(ofLabels, activeTraefikFiles(view).authPorts(spec.name()))
                .distinct()
                .sorted()
                .toList();
    }

    private static Stream<ServiceSpec> authReferrers(ServiceSpec spec, View view) {
        return RouteLink.IS_CALLED
                .namesOf(spec)
                .flatMap(name -> view.servicesLinked(RouteLink.ASKS, name).stream())
                .map(Service::spec);
    }

    /// The services whose [#authPorts] may change with this one.
    public static Stream<Service> affectedAuthServices(ServiceSpec spec, View view) {
        return Stream.concat(
                        RouteLink.ASKS.namesOf(spec),
                        RouteLink.IS_CALLED
                                .namesOf(spec)
                                .filter(name -> !view.servicesLinked(RouteLink.ASKS, name)
                                        .isEmpty()))
                .flatMap(name -> view.servicesLinked(RouteLink.IS_CALLED, name).stream());
    }

    /// The services that the middlewares in Traefik's files ask.
    public static Stream<Service> authServicesOfFiles(View view) {
        return activeTraefikFiles(view).middlewares().values().stream()
                .flatMap(middleware -> middleware.authService().stream())
                .flatMap(auth -> view.serviceNamed(auth.service()).stream());
    }

    /// Whether the routes of other hosts may change with this service.
    public static boolean affectsOtherRoutes(ServiceSpec spec, View view) {
        return RouteLink.DEFINES.namesOf(spec).findAny().isPresent()
                || RouteLink.COVERS.namesOf(spec).anyMatch(RouteLink.ANY_HOST::equals)
                || activeTraefikFiles(view).authPorts(spec.name()).findAny().isPresent()
                || authReferrers(spec, view).findAny().isPresent();
    }

    /// The host names of all routes, each with the source of its certificate.
    public static NavigableMap<String, CertificateSource> hosts(View view) {
        NavigableMap<String, CertificateSource> hosts = new TreeMap<>();
        HttpsSettings settings = view.httpsSettings();
        for (Service service : claimants(view)) {
            Optional<String> secret = certificateSecretName(service.spec(), view);
            for (Route route : resolve(service.spec(), view).routes()) {
                String host = route.certificateHost();
                if (secret.isPresent()) {
                    hosts.put(host, CertificateSource.ofSecret(secret.get(), view));
                } else {
                    hosts.putIfAbsent(host, CertificateSource.of(host, settings));
                }
            }
        }
        return hosts;
    }

    /// The names that Traefik's labels protect in a way that Panal does not understand, and whose requests would
    /// otherwise reach another service: that may be the same application without the password.
    ///
    /// @return their ports mean nothing
    public static List<Route> blockedRoutes(View view) {
        List<Route> open = new ArrayList<>();
        List<Route> claimed = new ArrayList<>();
        for (Service service : claimants(view)) {
            RouteClaim claim = resolve(service.spec(), view);
            open.addAll(claim.routes());
            claim.routers().stream()
                    .flatMap(router -> router.routes().stream())
                    .filter(route -> !(route.matchesAnyHost() && service.isConfined()))
                    .forEach(claimed::add);
        }
        activeTraefikFiles(view).routers().values().forEach(router -> claimed.addAll(router.routes()));
        Set<String> names = open.stream().map(Route::name).collect(Collectors.toCollection(TreeSet::new));
        Set<String> hosts = open.stream().map(Route::host).collect(Collectors.toCollection(TreeSet::new));
        return claimed.stream()
                .filter(route -> !names.contains(route.name()))
                .filter(route -> hosts.contains(route.host())
                        || hosts.contains(route.host().replaceFirst("^[^.]+", "*"))
                        || hosts.contains(Route.ANY_HOST))
                .filter(route -> !(route.matchesAnyHost() && route.path().isEmpty()))
                .filter(route -> !(route.hasExtendedName() && view.hasNodeOlderThan(Route.EXTENDED_RELEASE)))
                .map(route -> route.withRules(List.of()))
                .distinct()
                .toList();
    }

    /// The name of the secret with the service's own certificate: that of its stack, as in a compose file, or else
    /// the name as it is written.
    public static Optional<String> certificateSecretName(ServiceSpec spec, View view) {
        return spec.settings()
                .find(Label.HTTPS_CERTIFICATE)
                .map(name -> view.secretOfLabel(name, spec.labels())
                        .map(secret -> secret.spec().name())
                        .orElse(name));
    }
}
