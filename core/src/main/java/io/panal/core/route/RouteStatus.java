package io.panal.core.route;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.panal.core.model.Certificate;
import io.panal.core.model.Dashboard;
import io.panal.core.model.Id;
import io.panal.core.model.Network;
import io.panal.core.model.Route;
import io.panal.core.model.RouteClaim;
import io.panal.core.model.Service;
import io.panal.core.model.TaskState;
import io.panal.core.store.View;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;

/// The status of a route and the route's certificate, as listed by `GET /panal/routes`.
///
/// @param name the host and path; empty for a service whose labels are invalid or unsupported
/// @param ready the number of tasks that get requests
/// @param issuer the issuer of the certificate that nodes serve; empty if there is none
/// @param isUserSupplied whether the user must renew the certificate
/// @param problem the reason why there is no route, no certificate, or no renewal; empty if there is no problem
public record RouteStatus(
        String name,
        String service,
        int port,
        long ready,
        String issuer,
        Optional<Instant> end,
        @JsonProperty("Own") boolean isUserSupplied,
        String problem,
        boolean asleep) {

    /// The remaining lifetime below which a user-supplied certificate is reported, because CAs no longer send
    /// expiry reminders.
    private static final Duration EXPIRY_WARNING_PERIOD = Duration.ofDays(14);

    /// Returns the route's problem, or a message about an expired or expiring certificate. A certificate that is
    /// still being obtained is no problem.
    public Optional<String> findProblem(Instant now) {
        if (!problem.isEmpty()) {
            return Optional.of(problem);
        }
        if (end.filter(now::isAfter).isPresent()) {
            return Optional.of("the certificate has expired");
        }
        return end.filter(at -> isUserSupplied && at.isBefore(now.plus(EXPIRY_WARNING_PERIOD)))
                .map(_ -> "your certificate expires soon: create a new secret, and name it in "
                        + (service.isEmpty() ? "`panal dashboard serve --certificate`" : "the service's label"));
    }

    /// Returns the statuses of all routes in the swarm, sorted by name.
    public static List<RouteStatus> all(View view) {
        NavigableMap<String, CertificateSource> hosts = Routes.hosts(view);
        List<RouteStatus> all = new ArrayList<>();
        for (Service service : Routes.claimants(view)) {
            RouteClaim claim = Routes.resolve(service.spec(), view);
            if (!claim.problem().isEmpty() && claim.routes().isEmpty()) {
                all.add(new RouteStatus(
                        "", service.spec().name(), 0, 0, "", Optional.empty(), false, claim.problem(), false));
            }
            long ready = countReadyTasks(service, view);
            for (Route route : claim.routes()) {
                var job = new CertificatePlan.Job(
                        view.certificates()
                                .find(new Id<>(route.certificateHost()))
                                .orElseGet(() -> Certificate.forHost(route.certificateHost())),
                        Objects.requireNonNull(hosts.get(route.certificateHost())));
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

    /// Returns a copy with `reason` as the error shown for the route.
    private RouteStatus withProblem(String reason) {
        return new RouteStatus(name, service, port, ready, issuer, end, isUserSupplied, reason, asleep);
    }

    /// Returns why the route responds with 503, if the auth service is missing or has no ready task.
    private static Optional<String> authServiceProblem(Route route, RouteClaim claim, View view) {
        return RouteResolver.authServices(List.of(route))
                .filter(name -> view.serviceNamed(name)
                        .filter(auth -> countReadyTasks(auth, view) > 0 || RoutedTasks.isReplacing(auth, view))
                        .isEmpty())
                .findFirst()
                .map(name -> view.serviceNamed(name).isPresent()
                        ? "clients get 503, because the auth service %s has no ready task".formatted(name)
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
        Optional<Certificate.Failure> failure = job.present()
                .failure()
                .filter(last -> last.source().equals(job.source().key()));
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
                        : failure.map(last -> "%s (next attempt at %s)"
                                        .formatted(last.why(), last.retryAt().truncatedTo(ChronoUnit.SECONDS)))
                                .orElse(""),
                service.filter(Service::isAsleep).isPresent());
    }
}
