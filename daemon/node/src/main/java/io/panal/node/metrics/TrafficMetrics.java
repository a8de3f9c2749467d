package io.panal.node.metrics;

import io.panal.api.model.RequestCounts;
import io.panal.core.health.Observation;
import io.panal.core.health.TrafficStatus;
import java.util.List;
import java.util.Map;
import java.util.function.ToDoubleFunction;

/// Exports the request counters of the proxy's routes as Prometheus metrics.
///
/// Only the leader has the counters, so a sum over all nodes counts each request once.
public final class TrafficMetrics {
    private TrafficMetrics() {}

    /// Writes each route's total requests, 5xx errors, timeouts and waiting time.
    public static void write(Exposition out, Observation observation) {
        List<TrafficStatus> routes = TrafficStatus.all("", observation);
        write(out.family(Metric.PANAL_ROUTE_REQUESTS_TOTAL), routes, counts -> (double) counts.requests());
        write(out.family(Metric.PANAL_ROUTE_ERRORS_TOTAL), routes, counts -> (double) counts.errors());
        write(out.family(Metric.PANAL_ROUTE_TIMEOUTS_TOTAL), routes, counts -> (double) counts.timeouts());
        write(out.family(Metric.PANAL_ROUTE_WAIT_SECONDS_TOTAL), routes, counts -> counts.waitMillis() / 1e3);
    }

    /// Writes a Prometheus sample for each HTTPS route, with the value that `figure` takes from the route's
    /// totals.
    private static void write(
            Exposition.Family family, List<TrafficStatus> routes, ToDoubleFunction<RequestCounts> figure) {
        for (TrafficStatus route : routes) {
            family.sample(
                    Map.of("route", route.name(), "service", route.service()), figure.applyAsDouble(route.total()));
        }
    }
}
