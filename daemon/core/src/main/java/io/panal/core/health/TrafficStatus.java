package io.panal.core.health;

import io.panal.api.model.Condition;
import io.panal.api.model.Deployment;
import io.panal.api.model.Finding;
import io.panal.api.model.Problem;
import io.panal.api.model.RemedyAction;
import io.panal.api.model.RequestCounts;
import io.panal.api.model.Service;
import io.panal.api.model.StackRecord.StackRelease;
import io.panal.api.reason.ReasonKind;
import io.panal.api.reason.RouteText;
import io.panal.core.access.Stacks;
import io.panal.core.store.StackHistory;
import io.panal.core.store.View;
import io.panal.core.traffic.RouteHistory;
import io.panal.core.traffic.RouteTraffic;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/// The request statistics of an HTTPS route, as listed by `GET /panal/traffic`.
///
/// @param total the counts since the current leader was elected
/// @param recent the counts of the last five minutes
/// @param failure a description of a persistently high error rate; otherwise empty
/// @param steps the time series from [RouteHistory#steps]; only if a single service was requested
public record TrafficStatus(
        String name,
        String service,
        RequestCounts total,
        RequestCounts recent,
        String failure,
        List<RequestCounts> steps) {
    /// Limits the routes with a time series in a response, which is sent between nodes and drawn on a single page.
    private static final int TIME_SERIES_MAX = 20;

    public TrafficStatus {
        steps = List.copyOf(steps);
    }

    /// Returns the statistics of the routes that have received requests, sorted by name.
    ///
    /// @param serviceName the name of a service; empty for all services
    public static List<TrafficStatus> all(String serviceName, Observation observation) {
        Instant now = observation.now().plus(observation.ahead());
        List<TrafficStatus> all = new ArrayList<>();
        for (var route : existingRoutes(observation)) {
            Service service =
                    observation.view().services().require(route.getKey().service());
            RouteHistory history = route.getValue();
            if (serviceName.isEmpty() || serviceName.equals(service.spec().name())) {
                all.add(new TrafficStatus(
                        route.getKey().name(),
                        service.spec().name(),
                        history.total(),
                        history.recentTotals(now),
                        history.sinceCurrentTasksStarted(service, observation.view())
                                .failure()
                                .map(RouteHistory.Failure::describe)
                                .orElse(""),
                        serviceName.isEmpty() ? List.of() : history.steps(now)));
            }
        }
        all.sort(Comparator.comparing(TrafficStatus::name));
        return serviceName.isEmpty() ? all : all.stream().limit(TIME_SERIES_MAX).toList();
    }

    /// Returns a problem for each HTTPS route with a persistently high rate of 5xx responses or timeouts.
    static List<Problem> findFailingRoutes(Observation observation) {
        List<Problem> found = new ArrayList<>();
        for (var route : existingRoutes(observation)) {
            Service service =
                    observation.view().services().require(route.getKey().service());
            route.getValue()
                    .sinceCurrentTasksStarted(service, observation.view())
                    .failure()
                    .ifPresent(failure -> found.add(problem(route.getKey().name(), service, failure, observation)));
        }
        return found;
    }

    /// Returns the request histories of the HTTPS routes that have not been removed.
    private static List<Map.Entry<RouteTraffic.Key, RouteHistory>> existingRoutes(Observation observation) {
        Predicate<RouteTraffic.Key> exists = RouteTraffic.routeExistsIn(observation.view());
        return observation.traffic().entrySet().stream()
                .filter(route -> exists.test(route.getKey()))
                .toList();
    }

    /// Returns whether a service has a previous spec that no stack rollback has just replaced. Otherwise a rollback
    /// of the service would deploy the rejected release again.
    private static boolean mayRollbackHelp(Service service, View view) {
        String deployment = service.deployment().map(Deployment::id).orElse("");
        var history = new StackHistory(Stacks.of(service, view), view);
        return service.previousSpec().isPresent()
                && history.releases().stream()
                        .map(StackRelease::origin)
                        .noneMatch(origin ->
                                origin.returnsTo() > 0 && origin.deployment().equals(deployment));
    }

    /// Builds the problem for an HTTPS route with failing requests, including troubleshooting advice.
    private static Problem problem(
            String route, Service service, RouteHistory.Failure failure, Observation observation) {
        String name = service.spec().name();
        // A forced update replaces the spec to which a rollback would return.
        boolean mayRollbackHelp = mayRollbackHelp(service, observation.view());
        ReasonKind action = mayRollbackHelp ? RouteText.ROLL_BACK_OR_RESTART : RouteText.RESTART_SERVICE;
        var condition = new Finding(
                Condition.Kind.ROUTES,
                "requests/" + route,
                failure.isCritical() ? Condition.Severity.CRITICAL : Condition.Severity.WARNING,
                observation.toWallClock(failure.since()),
                RouteText.OF_ROUTE.with(route, name, failure.describe()),
                RouteText.READ_LOGS.with(name).and(action.with(name)));
        Problem problem = Problem.of(new Problem.Subject("route", service.id().value(), route), condition)
                .withRootCause(
                        Outages.hasReadyTask(service, observation.view())
                                ? ""
                                : service.id().value());
        return mayRollbackHelp
                ? problem.withActions(RemedyAction.ROLL_BACK_SERVICE, RemedyAction.RESTART_SERVICE)
                : problem.withActions(RemedyAction.RESTART_SERVICE);
    }
}
