package io.panal.core.route;

import io.panal.api.model.Certificate;
import io.panal.api.model.Dashboard;
import io.panal.api.model.Id;
import io.panal.api.model.Network;
import io.panal.api.model.Route;
import io.panal.api.model.RouteClaim;
import io.panal.api.model.Service;
import io.panal.api.model.TaskState;
import io.panal.api.reason.LabelText;
import io.panal.api.reason.RouteText;
import io.panal.api.route.CertificateSource;
import io.panal.api.route.RouteResolver;
import io.panal.api.route.RouteStatus;
import io.panal.core.store.View;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/// Computes the [RouteStatus] of routes from the cluster's state.
public final class RouteStatuses {
    private RouteStatuses() {}

    /// Returns the statuses of all routes in the swarm, sorted by name.
    public static List<RouteStatus> all(View view) {
        HostCertificates certificates = HostCertificates.of(view);
        List<RouteStatus> all = new ArrayList<>();
        for (Service service : Routes.claimants(view)) {
            RouteClaim claim = Routes.resolve(service.spec(), view);
            if (!claim.problem().isEmpty() && claim.routes().isEmpty()) {
                all.add(new RouteStatus(
                        "", service.spec().name(), 0, 0, "", Optional.empty(), false, claim.problem(), false, false));
            }
            long ready = countReadyTasks(service, view);
            for (Route route : claim.routes()) {
                CertificatePlan.Job job =
                        certificates.find(route.certificateHost()).orElseThrow();
                RouteStatus status = of(route, Optional.of(service), ready, job);
                boolean lacksStickiness =
                        status.problem().isEmpty() && claim.problem().equals(RouteClaim.NOT_STICKY);
                all.add(authServiceProblem(route, claim, view)
                        .or(() -> lacksStickiness ? Optional.of(claim.problem()) : Optional.empty())
                        .map(status::withProblem)
                        .orElse(status));
            }
        }
        all.sort(Comparator.comparing(RouteStatus::name).thenComparing(RouteStatus::service));
        return all;
    }

    /// Returns the status of the dashboard's certificate, as that of a route without a service.
    public static RouteStatus of(Dashboard dashboard, View view) {
        return of(dashboard.route(), Optional.empty(), 0, CertificatePlan.Job.of(dashboard, view));
    }

    /// Returns why the route responds with 503, if the auth service is missing or has no ready task.
    private static Optional<String> authServiceProblem(Route route, RouteClaim claim, View view) {
        return RouteResolver.authServices(List.of(route))
                .filter(name -> view.serviceNamed(name)
                        .filter(auth -> countReadyTasks(auth, view) > 0 || RoutedTasks.isReplacing(auth, view))
                        .isEmpty())
                .findFirst()
                .map(name -> view.serviceNamed(name).isPresent()
                        ? LabelText.AUTH_SERVICE_DOWN.format(name)
                        : claim.problem());
    }

    /// Counts the service's tasks that can get requests: desired, running and attached to the ingress network.
    private static long countReadyTasks(Service service, View view) {
        Optional<Id<Network>> ingress = view.ingress().map(Network::id);
        return view.tasksOf(service.id()).stream()
                .filter(task -> task.isDesired() && task.status().state() == TaskState.RUNNING)
                .filter(task -> task.networksAttachments().stream()
                        .anyMatch(attachment -> ingress.equals(Optional.of(attachment.network()))))
                .count();
    }

    /// Builds a route's status from the number of ready tasks and the certificate state in `job`.
    private static RouteStatus of(Route route, Optional<Service> service, long ready, CertificatePlan.Job job) {
        Optional<Certificate.Issued> issued = job.present().issued();
        String name = job.present().host();
        String subject = name.equals(route.certificateHost()) ? "" : name + ": ";
        return new RouteStatus(
                route.name(),
                service.map(owner -> owner.spec().name()).orElse(""),
                route.port(),
                ready,
                issued.map(Certificate.Issued::issuer).orElse(""),
                issued.map(Certificate.Issued::end),
                job.source() instanceof CertificateSource.UserSupplied,
                job.source() instanceof CertificateSource.None(String reason)
                        ? reason
                        : job.lastFailure()
                                .map(last -> RouteText.NEXT_ATTEMPT.format(
                                        subject + last.why(), last.retryAt().truncatedTo(ChronoUnit.SECONDS)))
                                .orElse(""),
                service.filter(Service::isAsleep).isPresent(),
                route.hasMaintenance());
    }
}
