package io.panal.core.route;

import io.panal.api.codec.Feature;
import io.panal.api.model.Dashboard;
import io.panal.api.model.Deployment;
import io.panal.api.model.HttpsSettings;
import io.panal.api.model.Id;
import io.panal.api.model.Label;
import io.panal.api.model.Route;
import io.panal.api.model.RouteClaim;
import io.panal.api.model.RouteLink;
import io.panal.api.model.RouteRule;
import io.panal.api.model.Secret;
import io.panal.api.model.Service;
import io.panal.api.model.ServiceSpec;
import io.panal.api.model.StackSetting;
import io.panal.api.model.TraefikFiles;
import io.panal.api.reason.ConflictText;
import io.panal.api.reason.RequestText;
import io.panal.api.reason.TraefikText;
import io.panal.api.route.CertificateSource;
import io.panal.api.route.RouteResolver;
import io.panal.api.route.TraefikEntryPoints;
import io.panal.api.setting.Setting;
import io.panal.core.access.ServiceBindings;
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

/// Queries the cluster state for the HTTPS routes of services, with the related secrets, auth services and
/// certificate sources.
public final class Routes {
    private Routes() {}

    /// Returns the HTTPS host names and paths that a service has reserved. Do not send these routes to nodes,
    /// because the references in the routes' rules are not resolved yet: see [#resolve].
    ///
    /// The list is empty if neither the labels nor Traefik's files request a route, or if the request is
    /// unsupported. Routes from Traefik are also omitted if the swarm has disabled Traefik labels.
    public static List<Route> of(ServiceSpec spec, View view) {
        RouteClaim claim = spec.routeClaim();
        return claim.routes().isEmpty() && !isTargetOfFiles(spec, view)
                ? List.of()
                : new TraefikEntryPoints(view.httpsSettings(), activeTraefikFiles(view))
                        .effectiveClaim(spec, isConfined(spec, view))
                        .routes();
    }

    /// Returns the fully resolved routes that nodes serve for a service, or the reason why there are none.
    public static RouteClaim resolve(ServiceSpec spec, View view) {
        RouteClaim claim = addMaintenance(resolver(spec, view).resolve(spec, users(spec, view)), spec, view);
        // A spec that was never validated against the dashboard can return by a rollback.
        Optional<Dashboard> displaced = view.dashboard()
                .filter(dashboard ->
                        claim.routes().stream().anyMatch(route -> route.host().equals(dashboard.name())));
        if (displaced.isPresent()) {
            return claim.withRejection(describeReservedName(displaced.get()));
        }
        if (!claim.isOfTraefik()) {
            return claim;
        }
        if (traefikFiles(view.httpsSettings(), view).isEmpty()) {
            return claim.withRejection(TraefikText.TRAEFIK_FILES_LOST.format());
        }
        boolean mayBeUnreserved =
                isTargetOfFiles(spec, view) || claim.routes().stream().anyMatch(Routes::wasUnsupported);
        return mayBeUnreserved
                ? findRouteConflict(spec, claim, view).map(claim::withRejection).orElse(claim)
                : claim;
    }

    /// Gives the routes the message of their stack's maintenance, if it has one. The message follows the list of
    /// allowed networks, and precedes an auth service, which may be down too.
    private static RouteClaim addMaintenance(RouteClaim claim, ServiceSpec spec, View view) {
        Optional<String> message = view.findStackSetting(
                        spec.labels().getOrDefault(Deployment.STACK, ""), StackSetting.MAINTENANCE)
                .filter(text -> !text.isBlank() && text.length() <= RouteRule.Maintenance.MESSAGE_LENGTH_MAX);
        if (message.isEmpty() || !view.supports(Feature.STACK_SETTINGS)) {
            return claim;
        }
        List<Route> routes = new ArrayList<>();
        for (Route route : claim.routes()) {
            List<RouteRule> rules = new ArrayList<>(route.rules());
            int at = rules.size();
            while (at > 0 && !(rules.get(at - 1) instanceof RouteRule.Allow)) {
                at--;
            }
            rules.add(at, new RouteRule.Maintenance(message.get()));
            routes.add(route.withRules(rules));
        }
        return new RouteClaim(routes, claim.isOfTraefik(), claim.problem(), claim.routers(), claim.warnings());
    }

    /// Returns whether release 0.3.0 would have stored the labels of this route without reserving it.
    private static boolean wasUnsupported(Route route) {
        return route.hasExtendedName()
                || route.rules().stream()
                        .anyMatch(rule -> rule instanceof RouteRule.Exclude
                                || rule instanceof RouteRule.ReplacePrefix
                                || rule instanceof RouteRule.BackendTls
                                || rule instanceof RouteRule.PlainHttp);
    }

    /// Returns the error message for a route that has the dashboard's name.
    public static String describeReservedName(Dashboard dashboard) {
        return RequestText.NAME_OF_DASHBOARD.format(dashboard.name());
    }

    /// Returns an error message if another service already uses any of the requested HTTPS routes.
    ///
    /// Such a conflict can exist even between stored services, because older Panal versions reserved no routes for
    /// labels that these versions did not support.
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
                        .map(route -> ConflictText.ROUTE_IN_USE.format(route.name(), other.name())))
                .findFirst();
    }

    /// Returns the services that request routes through labels, or are the target of a router in Traefik's
    /// configuration files.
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

    /// Returns whether any service requests routes through labels, or is the target of a router in Traefik's
    /// configuration files.
    public static boolean hasClaimants(View view) {
        return !view.servicesClaimingRoutes().isEmpty()
                || targetsOfFiles(view).findAny().isPresent();
    }

    /// Returns the services to which the routers in the imported Traefik configuration files forward requests.
    public static Stream<Service> targetsOfFiles(View view) {
        return activeTraefikFiles(view).targets().values().stream()
                .distinct()
                .flatMap(name -> view.serviceNamed(name).stream());
    }

    /// Returns whether a router in the imported Traefik configuration files forwards requests to the service.
    public static boolean isTargetOfFiles(ServiceSpec spec, View view) {
        return activeTraefikFiles(view).targets().containsValue(spec.name());
    }

    /// Returns whether a deployer has written the stored service with this spec's name.
    private static boolean isConfined(ServiceSpec spec, View view) {
        return view.serviceNamed(spec.name()).filter(Service::isConfined).isPresent();
    }

    /// Returns the imported Traefik configuration, or [TraefikFiles#NONE] if none is set. Returns empty if the
    /// configured secret is missing, malformed, or created by a deployer.
    public static Optional<TraefikFiles> traefikFiles(HttpsSettings settings, View view) {
        return settings.traefikSecret().isEmpty()
                ? Optional.of(TraefikFiles.NONE)
                : settings.traefikSecret()
                        .flatMap(view::secretNamed)
                        .filter(secret -> !secret.isOfDeployer())
                        .flatMap(settings::traefikFiles);
    }

    /// Returns the imported Traefik configuration; an empty configuration if Traefik support is off or the secret
    /// is unusable.
    private static TraefikFiles activeTraefikFiles(View view) {
        HttpsSettings settings = view.httpsSettings();
        return settings.readsTraefikLabels()
                ? traefikFiles(settings, view).orElse(TraefikFiles.NONE)
                : TraefikFiles.NONE;
    }

    /// Creates the resolver for the names that a service's HTTPS routes refer to. A middleware or alias in another
    /// stack is found only if neither service belongs to a deployer.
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
                isConfined);
    }

    /// Returns the htpasswd lines of the secret in [Label#HTTPS_USERS], without comments or blank lines.
    public static List<String> users(ServiceSpec spec, View view) {
        return secret(Label.HTTPS_USERS, spec, view).stream()
                .flatMap(secret ->
                        new String(Base64.getDecoder().decode(secret.spec().data()), StandardCharsets.UTF_8).lines())
                .map(String::strip)
                .filter(line -> !line.isEmpty() && !line.startsWith("#"))
                .toList();
    }

    /// Returns the secret that a label from `Settings.SERVICE_SECRETS` names; empty if the label or the secret is
    /// missing.
    public static Optional<Secret> secret(Setting<String> label, ServiceSpec spec, View view) {
        return spec.settings().find(label).flatMap(name -> view.secretOfLabel(name, spec.labels()));
    }

    /// Returns the sorted ports on which proxies call this service for forward authentication.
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

    /// Returns the services whose labels use this service's name or an alias as a forward-auth target.
    private static Stream<ServiceSpec> authReferrers(ServiceSpec spec, View view) {
        return RouteLink.IS_CALLED
                .namesOf(spec)
                .flatMap(name -> view.servicesLinked(RouteLink.ASKS, name).stream())
                .map(Service::spec);
    }

    /// Returns the authentication services (targets of forward auth) that a change to this service spec may
    /// affect. The [#authPorts] of these services may change.
    public static Stream<Service> affectedAuthServices(ServiceSpec spec, View view) {
        return Stream.concat(
                        RouteLink.ASKS.namesOf(spec),
                        RouteLink.IS_CALLED
                                .namesOf(spec)
                                .filter(name -> !view.servicesLinked(RouteLink.ASKS, name)
                                        .isEmpty()))
                .flatMap(name -> view.servicesLinked(RouteLink.IS_CALLED, name).stream());
    }

    /// Returns the services that the forward-auth middlewares in Traefik's configuration files call.
    public static Stream<Service> authServicesOfFiles(View view) {
        return activeTraefikFiles(view).middlewares().values().stream()
                .flatMap(middleware -> middleware.authService().stream())
                .flatMap(auth -> view.serviceNamed(auth.service()).stream());
    }

    /// Returns whether a change of this service may change the routes of other hosts, because the service defines
    /// middlewares, may match any host, or is an auth service.
    public static boolean affectsOtherRoutes(ServiceSpec spec, View view) {
        return RouteLink.DEFINES.namesOf(spec).findAny().isPresent()
                || RouteLink.COVERS.namesOf(spec).anyMatch(RouteLink.ANY_HOST::equals)
                || activeTraefikFiles(view).authPorts(spec.name()).findAny().isPresent()
                || authReferrers(spec, view).findAny().isPresent();
    }

    /// Returns the host names of all served routes and of the dashboard, each with the source of the certificate.
    public static NavigableMap<String, CertificateSource> hosts(View view) {
        NavigableMap<String, CertificateSource> hosts = new TreeMap<>();
        HttpsSettings settings = view.httpsSettings();
        for (Service service : claimants(view)) {
            Optional<String> secret = certificateSecretName(service.spec(), view);
            for (Route route : resolve(service.spec(), view).routes()) {
                String host = route.certificateHost();
                if (secret.isPresent()) {
                    hosts.put(host, HostCertificates.findSecret(secret.get(), view));
                } else {
                    hosts.putIfAbsent(host, CertificateSource.of(host, settings));
                }
            }
        }
        view.dashboard()
                .ifPresent(dashboard -> hosts.put(dashboard.name(), HostCertificates.findSource(dashboard, view)));
        return hosts;
    }

    /// Returns the hosts and paths that proxies must block, because Traefik protects these in a way that Panal
    /// does not support.
    ///
    /// The requests would otherwise reach another service, which may be the same application without the password.
    ///
    /// @return routes whose ports are meaningless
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
                .map(route -> route.withRules(List.of()))
                .distinct()
                .toList();
    }

    /// Returns the name of the secret with the service's user-supplied certificate. The name is resolved within
    /// the stack, as in a compose file, or else taken literally.
    public static Optional<String> certificateSecretName(ServiceSpec spec, View view) {
        return spec.settings()
                .find(Label.HTTPS_CERTIFICATE)
                .map(name -> view.secretOfLabel(name, spec.labels())
                        .map(secret -> secret.spec().name())
                        .orElse(name));
    }
}
