package io.panal.core.manager.control;

import io.panal.api.model.Certificate;
import io.panal.api.model.Cluster;
import io.panal.api.model.Dashboard;
import io.panal.api.model.Id;
import io.panal.api.model.Secret;
import io.panal.api.model.ServiceSpec;
import io.panal.api.reason.ConflictText;
import io.panal.api.reason.ServiceCheckText;
import io.panal.api.text.Printable;
import io.panal.core.access.Stacks;
import io.panal.core.manager.turn.Turn;
import io.panal.core.route.Routes;
import io.panal.core.store.View;
import java.util.Optional;
import java.util.stream.Stream;

/// Stores the settings of the served dashboard, and keeps services away from its name, its ports and its key.
final class DashboardControl {
    private DashboardControl() {}

    /// Validates and stores the settings. Repeating the command changes nothing.
    static Response set(Command.SetDashboard command, Turn turn) {
        Response response = store(command, turn);
        return (response instanceof Response.Done && command.oidc().isPresent())
                ? ProviderControl.change(command.oidc().get(), turn)
                : response;
    }

    /// Validates and stores all settings but those of the OIDC provider.
    private static Response store(Command.SetDashboard command, Turn turn) {
        View view = turn.view();
        Cluster cluster = view.cluster().orElseThrow();
        Optional<Dashboard> next = command.dashboard()
                .map(requested -> requested.withEpoch(cluster.dashboard()
                        .filter(previous -> previous.name().equals(requested.name()))
                        .map(Dashboard::epoch)
                        .orElseGet(() -> turn.newId().value())));
        if (next.equals(cluster.dashboard())) {
            return Responses.success(cluster.id());
        }
        Optional<String> refusal = command.dashboard().flatMap(dashboard -> validate(dashboard, view));
        if (refusal.isPresent()) {
            return new Response.Refused(refusal.get());
        }
        Optional<String> name = command.dashboard().map(Dashboard::name);
        if (name.isPresent() && !name.equals(cluster.dashboard().map(Dashboard::name))) {
            // The certificate may be left from a removed route, whose key all workers had.
            view.certificates()
                    .find(new Id<>(name.get()))
                    .map(Certificate::withoutIssued)
                    .ifPresent(turn::put);
        }
        turn.put(cluster.withDashboard(next));
        return Responses.success(cluster.id());
    }

    /// Returns an error message if a service has the name or a port, or if the certificate's secret is unsuitable.
    private static Optional<String> validate(Dashboard dashboard, View view) {
        return Routes.claimants(view).stream()
                .flatMap(RouteControl::currentAndFallbackSpecs)
                .filter(spec -> hasName(spec, dashboard, view))
                .findFirst()
                .map(spec ->
                        "service '%s' has a route for %s, and the dashboard needs a whole name: choose another name, or remove that route"
                                .formatted(spec.name(), dashboard.name()))
                .or(() -> checkPortsFree(view))
                .or(() -> dashboard.certificate().isEmpty()
                        ? Optional.empty()
                        : validateSecret(dashboard.certificate(), view));
    }

    /// Returns whether a service has a route for any path of the dashboard's name.
    private static boolean hasName(ServiceSpec spec, Dashboard dashboard, View view) {
        return Routes.of(spec, view).stream().anyMatch(route -> route.host().equals(dashboard.name()));
    }

    /// Returns an error message if a service publishes port 80 or 443, or would after an automatic rollback.
    private static Optional<String> checkPortsFree(View view) {
        return view.services().all().stream()
                .flatMap(RouteControl::currentAndFallbackSpecs)
                .flatMap(spec -> RouteControl.findPublishedProxyPort(spec)
                        .map(port -> ConflictText.DASHBOARD_PORT_IN_USE.format(spec.name(), port))
                        .stream())
                .findFirst();
    }

    /// Returns an error message if the certificate's secret is missing, or if deployers or workers can read it.
    private static Optional<String> validateSecret(String name, View view) {
        Optional<Secret> found = view.secretNamed(name);
        if (found.isEmpty()) {
            return Optional.of("secret not found: %s; --certificate takes the name of a secret, not of a file"
                    .formatted(Printable.line(name, 100)));
        }
        Secret secret = found.get();
        if (secret.isOfDeployer() || !Stacks.of(secret, view).isEmpty()) {
            return Optional.of(
                    "secret %s belongs to a stack, whose deployers could read it: create one with `docker secret create NAME FILE`"
                            .formatted(name));
        }
        return Stream.concat(
                        view.servicesUsingFile(secret.id()).stream(),
                        RouteControl.servicesUsingSecret(secret.id(), view))
                .findFirst()
                .map(service ->
                        "service '%s' uses secret %s, so workers get its key: give the dashboard a separate certificate"
                                .formatted(service.spec().name(), name));
    }

    /// Returns an error message if a service would take the dashboard's name, one of its ports, or its key.
    static Optional<String> validateService(ServiceSpec spec, Dashboard dashboard, View view) {
        if (hasName(spec, dashboard, view)) {
            return Optional.of(Routes.describeReservedName(dashboard));
        }
        if (view.secretNamed(dashboard.certificate())
                .filter(secret -> usesSecret(spec, secret, view))
                .isPresent()) {
            return Optional.of(ServiceCheckText.SECRET_HAS_DASHBOARD_KEY.format(dashboard.certificate()));
        }
        return RouteControl.findPublishedProxyPort(spec).map(ServiceCheckText.PORT_OF_DASHBOARD::format);
    }

    /// Returns whether a service mounts a secret, or takes its routes' certificate from it.
    private static boolean usesSecret(ServiceSpec spec, Secret secret, View view) {
        return Routes.certificateSecretName(spec, view)
                        .equals(Optional.of(secret.spec().name()))
                || spec.taskTemplate().containerSpec().stream()
                        .flatMap(container -> container.secrets().stream())
                        .anyMatch(reference ->
                                reference.secretId().equals(secret.id().value()));
    }
}
