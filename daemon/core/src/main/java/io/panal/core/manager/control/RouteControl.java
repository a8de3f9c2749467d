package io.panal.core.manager.control;

import io.panal.api.model.Certificate;
import io.panal.api.model.Cluster;
import io.panal.api.model.HttpsSettings;
import io.panal.api.model.Id;
import io.panal.api.model.Issuer;
import io.panal.api.model.Label;
import io.panal.api.model.Meta;
import io.panal.api.model.PortConfig;
import io.panal.api.model.Route;
import io.panal.api.model.RouteClaim;
import io.panal.api.model.RouteLink;
import io.panal.api.model.Secret;
import io.panal.api.model.Service;
import io.panal.api.model.ServiceSpec;
import io.panal.api.model.Settings;
import io.panal.api.reason.CommonText;
import io.panal.api.reason.ConflictText;
import io.panal.api.reason.ControlText;
import io.panal.api.reason.RouteCheckText;
import io.panal.api.setting.Setting;
import io.panal.core.access.Stacks;
import io.panal.core.manager.allocator.Attachments;
import io.panal.core.manager.turn.Turn;
import io.panal.core.route.GuardChanges;
import io.panal.core.route.Routes;
import io.panal.core.store.Batch;
import io.panal.core.store.Change;
import io.panal.core.store.Kind;
import io.panal.core.store.View;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Validates the HTTPS routes of services, and stores the routes' TLS certificates.
final class RouteControl {
    /// Limits the HTTPS routes of a swarm, because every node holds all routes and certificates, both in the
    /// desired state and in the proxy.
    private static final int ROUTES_MAX = 2000;

    /// The HTTP and HTTPS ports of the built-in reverse proxy, which no service may publish while routes exist.
    private static final List<Integer> PROXY_PORTS = List.of(80, 443);

    private RouteControl() {}

    /// Returns an error message if the spec's routes are invalid, or if the routes or ports 80 and 443 conflict
    /// with another service or with the dashboard.
    static Optional<String> validateService(ServiceSpec spec, Id<Service> self, View view) {
        Optional<String> ofDashboard =
                view.dashboard().flatMap(dashboard -> DashboardControl.validateService(spec, dashboard, view));
        if (ofDashboard.isPresent()) {
            return ofDashboard;
        }
        List<Route> routes = Routes.of(spec, view);
        if (routes.isEmpty()) {
            return Routes.certificateSecretName(spec, view).isPresent()
                            && spec.routeClaim().equals(RouteClaim.NONE)
                    ? Optional.of(RouteCheckText.LABEL_NEEDS_OTHER_LABEL.format(Label.HTTPS_CERTIFICATE, Label.HTTPS))
                    : checkPortNotUsedByRoutes(spec, self, view);
        }
        return checkReachableByProxy(spec, view)
                .or(() -> checkProxyPortsFree(spec, self, view))
                .or(() -> checkAmbiguousNames(spec, self, view))
                .or(() -> validateSecrets(spec, view))
                .or(() -> checkRouteLimit(routes.size(), self, view))
                .or(() -> checkRouteConflicts(spec, self, view));
    }

    /// Prevents a deployer's secret or service from being mistaken for the object that a route label means.
    ///
    /// Returns an error message if the spec adds a reference `NAME`, and both `NAME` and the user's `STACK_NAME`
    /// exist. The user may have created `STACK_NAME` before an administrator referred to the object outside the
    /// stack.
    private static Optional<String> checkAmbiguousNames(ServiceSpec spec, Id<Service> self, View view) {
        List<String> known = view.services().find(self).stream()
                .flatMap(service -> ambiguousNames(service.spec(), view))
                .toList();
        return ambiguousNames(spec, view)
                .filter(name -> !known.contains(name))
                .findFirst()
                .map(name -> RouteCheckText.AMBIGUOUS_NAME_IN_LABEL.format(name, Stacks.of(spec.labels())));
    }

    /// Returns the ambiguous secret and auth service names in a service's labels. A name is ambiguous if both
    /// `NAME` and a deployer's `STACK_NAME` exist.
    private static Stream<String> ambiguousNames(ServiceSpec spec, View view) {
        String prefix = Stacks.of(spec.labels()) + "_";
        return Stream.concat(
                Settings.SERVICE_SECRETS.stream()
                        .flatMap(label -> spec.settings().find(label).stream())
                        .filter(name -> view.secretNamed(name).isPresent()
                                && view.secretNamed(prefix + name)
                                        .filter(Secret::isOfDeployer)
                                        .isPresent()),
                RouteLink.ASKS
                        .namesOf(spec)
                        .filter(name -> view.serviceNamed(name).isPresent()
                                && view.serviceNamed(prefix + name)
                                        .filter(Service::isConfined)
                                        .isPresent()));
    }

    /// Returns an error message if a route label names a missing secret, or if the secret with the route's users
    /// and passwords is unusable.
    private static Optional<String> validateSecrets(ServiceSpec spec, View view) {
        for (Setting<String> label : Settings.SERVICE_SECRETS) {
            if (spec.settings().find(label).isPresent()
                    && Routes.secret(label, spec, view).isEmpty()) {
                return Optional.of(RouteCheckText.LABEL_TAKES_SECRET_NAME.format(
                        spec.settings().value(label), label));
            }
        }
        return Routes.secret(Label.HTTPS_USERS, spec, view).flatMap(secret -> {
            RouteClaim served = Routes.resolve(spec, view);
            boolean hasUsers = !Routes.users(spec, view).isEmpty();
            String reason = CommonText.OF_SECRET.format(
                    secret.spec().name(), hasUsers ? served.problem() : RouteCheckText.SECRET_HAS_NO_USERS.format());
            return hasUsers && !served.routes().isEmpty() ? Optional.empty() : Optional.of(reason);
        });
    }

    /// Returns an error message if the proxy could not reach the service's tasks: the ingress network is missing,
    /// or the service uses the host network.
    private static Optional<String> checkReachableByProxy(ServiceSpec spec, View view) {
        if (view.ingress().isEmpty()) {
            return Optional.of(ControlText.ROUTES_NEED_INGRESS.format());
        }
        return Attachments.usesHostNetwork(spec, view)
                ? Optional.of(ControlText.HOST_NETWORK_HAS_NO_ROUTES.format())
                : Optional.empty();
    }

    /// Returns 80 or 443 if the service publishes that TCP port, which the reverse proxy needs.
    static Optional<Integer> findPublishedProxyPort(ServiceSpec spec) {
        return spec.ports().stream()
                .filter(port -> port.protocol() == PortConfig.Protocol.TCP)
                .map(PortConfig::publishedPort)
                .filter(PROXY_PORTS::contains)
                .findFirst();
    }

    /// Returns the services except the service with the ID `self`.
    private static Stream<Service> others(Collection<Service> services, Id<Service> self) {
        return services.stream().filter(service -> !service.id().equals(self));
    }

    /// Returns the specs whose routes a service may serve: the current spec, and the spec that an automatic
    /// rollback would restore. The second spec counts because a rollback is not validated.
    static Stream<ServiceSpec> currentAndFallbackSpecs(Service service) {
        return Stream.concat(Stream.of(service.spec()), service.automaticRollbackSpec().stream());
    }

    /// Returns an error message if the service publishes port 80 or 443 while another service has an HTTPS route.
    private static Optional<String> checkPortNotUsedByRoutes(ServiceSpec spec, Id<Service> self, View view) {
        return findPublishedProxyPort(spec)
                .flatMap(port -> others(Routes.claimants(view), self)
                        .flatMap(RouteControl::currentAndFallbackSpecs)
                        .filter(other -> !Routes.of(other, view).isEmpty())
                        .findFirst()
                        .map(other -> ConflictText.PORT_USED_BY_ROUTES.format(port, other.name(), Label.HTTPS)));
    }

    /// Returns an error message if this or another service publishes port 80 or 443, which routes need.
    private static Optional<String> checkProxyPortsFree(ServiceSpec spec, Id<Service> self, View view) {
        Stream<ServiceSpec> others = PROXY_PORTS.stream()
                .flatMap(port -> others(view.servicesPublishing(PortConfig.Protocol.TCP, port), self))
                .map(Service::spec);
        return Stream.concat(Stream.of(spec), others)
                .flatMap(holder ->
                        findPublishedProxyPort(holder)
                                .map(port -> ConflictText.ROUTE_PORT_IN_USE.format(holder.name(), port))
                                .stream())
                .findFirst();
    }

    /// Returns an error message if this service's number of `routes`, plus the routes of all other services,
    /// exceeds [#ROUTES_MAX].
    private static Optional<String> checkRouteLimit(int routes, Id<Service> self, View view) {
        int all = routes
                + others(Routes.claimants(view), self)
                        .mapToInt(other -> Routes.of(other.spec(), view).size())
                        .sum();
        return all > ROUTES_MAX
                ? Optional.of(RouteCheckText.TOO_MANY_SWARM_ROUTES.format(all, ROUTES_MAX))
                : Optional.empty();
    }

    /// Returns an error message if another service has the same route, or names a different certificate for the
    /// same host.
    private static Optional<String> checkRouteConflicts(ServiceSpec spec, Id<Service> self, View view) {
        List<Route> routes = Routes.of(spec, view);
        Set<String> hosts = routes.stream().map(Route::host).collect(Collectors.toCollection(TreeSet::new));
        Map<Id<Service>, Service> neighbours = new TreeMap<>();
        hosts.stream()
                .flatMap(host -> Routes.claimants(host, view))
                .forEach(other -> neighbours.put(other.id(), other));
        neighbours.remove(self);
        Set<String> keys =
                routes.stream().flatMap(route -> route.keys().stream()).collect(Collectors.toCollection(TreeSet::new));
        for (ServiceSpec other : neighbours.values().stream()
                .flatMap(RouteControl::currentAndFallbackSpecs)
                .toList()) {
            boolean hasOtherSecret = Routes.certificateSecretName(spec, view).isPresent()
                    && Routes.certificateSecretName(other, view).isPresent()
                    && !Routes.certificateSecretName(spec, view).equals(Routes.certificateSecretName(other, view));
            for (Route route : Routes.of(other, view)) {
                if (route.keys().stream().anyMatch(keys::contains)) {
                    return Optional.of(ConflictText.ROUTE_IN_USE.format(route.name(), other.name()));
                }
                if (hasOtherSecret && hosts.contains(route.host())) {
                    return Optional.of(RouteCheckText.TWO_CERTIFICATES_FOR_HOST.format(
                            other.name(), route.host(), Label.HTTPS_CERTIFICATE));
                }
            }
        }
        return Optional.empty();
    }

    /// Returns the client warnings about a service's HTTPS routes, for example that published ports bypass a
    /// route's access checks.
    static List<String> warnings(ServiceSpec spec, View view) {
        RouteClaim served = Routes.resolve(spec, view);
        List<String> warnings = new ArrayList<>(served.warnings());
        // A missing auth service may be the next service of the same stack.
        if (served.routes().isEmpty() && !served.problem().isEmpty()) {
            warnings.add(ControlText.SERVICE_GETS_NO_ROUTE.format(served.problem()));
        }
        if (!spec.ports().isEmpty() && served.routes().stream().anyMatch(Route::isGuarded)) {
            warnings.add(ControlText.GUARDS_SKIP_PORTS.format());
        }
        GuardChanges.warning(spec, view).ifPresent(warnings::add);
        return warnings;
    }

    /// Returns an error message if the swarm's new HTTPS settings are invalid. Also validates the routes that
    /// existing services would get from Traefik labels.
    static Optional<String> validateSettings(Cluster next, Turn turn) {
        var settings = new HttpsSettings(next.spec().labels());
        HttpsSettings previous = turn.view().httpsSettings();
        Optional<String> missingSecretError = settings.secrets().stream()
                .filter(name -> turn.view().secretNamed(name).isEmpty())
                .findFirst()
                .map("secret not found: %s"::formatted);
        if (missingSecretError.isEmpty()
                && Routes.traefikFiles(settings, turn.view()).isEmpty()) {
            return Optional.of("the label %s takes only a secret of `panal route settings --traefik-file`"
                    .formatted(Label.HTTPS_TRAEFIK_FILES));
        }
        if (missingSecretError.isPresent()
                || !settings.readsTraefikLabels()
                || (previous.readsTraefikLabels()
                        && previous.traefikSecret().equals(settings.traefikSecret())
                        && previous.traefikConstraintLabels().equals(settings.traefikConstraintLabels())
                        && previous.settings()
                                .find(Label.HTTPS_TRAEFIK_ENTRYPOINTS)
                                .equals(settings.settings().find(Label.HTTPS_TRAEFIK_ENTRYPOINTS)))) {
            return missingSecretError;
        }
        View nextView = turn.view().after(new Batch(turn.now(), List.of(new Change.Put(next))));
        return Routes.claimants(nextView).stream()
                .filter(service -> !Routes.of(service.spec(), nextView).isEmpty())
                .flatMap(service -> validateService(service.spec(), service.id(), nextView)
                        .map(reason -> "cannot read Traefik's labels of service '%s': %s"
                                .formatted(service.spec().name(), reason))
                        .stream())
                .findFirst();
    }

    /// Returns the services whose routes take a certificate or passwords from this secret.
    static Stream<Service> servicesUsingSecret(Id<?> secret, View view) {
        return Routes.claimants(view).stream()
                .filter(service -> currentAndFallbackSpecs(service)
                        .flatMap(spec -> Settings.SERVICE_SECRETS.stream()
                                .flatMap(label -> Routes.secret(label, spec, view).stream()))
                        .anyMatch(used -> used.id().equals(secret)));
    }

    /// Stores the swarm's keys for issuing route certificates, unless the keys already exist.
    static Response create(Command.CreateIssuer command, Turn turn) {
        if (turn.view().issuer().isPresent()) {
            return Responses.alreadyExists("the swarm has its keys for certificates already");
        }
        turn.put(command.issuer());
        return Responses.success(Issuer.ID);
    }

    /// Stores and deletes route certificates. Rejects the command if any certificate has a stale version, so that
    /// a previous leader overwrites nothing.
    static Response store(Command.StoreCertificates command, Turn turn) {
        boolean isStale = Stream.concat(command.put().stream(), command.gone().stream())
                .anyMatch(next -> !turn.view()
                        .certificates()
                        .find(next.id())
                        .map(Certificate::meta)
                        .orElse(Meta.UNSTAMPED)
                        .version()
                        .equals(next.meta().version()));
        if (isStale) {
            return Responses.OUT_OF_SEQUENCE;
        }
        for (Certificate next : command.put()) {
            turn.put(next);
            turn.countPayload(next.issued().map(issued -> issued.pem().length()).orElse(0));
        }
        command.gone().forEach(previous -> turn.delete(Kind.CERTIFICATE, previous.id()));
        return Responses.success(Issuer.ID);
    }
}
