package io.panal.client.route;

import io.panal.api.request.Operation;
import io.panal.api.route.RouteStatus;
import io.panal.client.engine.EngineClient;
import io.panal.client.engine.RefusedException;
import io.panal.client.session.ClientSession;
import io.panal.client.session.CommandFailure;
import io.panal.client.view.ProxyView;
import io.panal.client.view.RouteView;
import io.panal.kernel.system.Interrupts;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/// Fetches the status of the swarm's HTTPS routes for the command line and the dashboard.
public final class SwarmRoutes {
    private static final Duration MAINTENANCE_TIMEOUT = Duration.ofSeconds(15);
    private static final Duration MAINTENANCE_POLL_INTERVAL = Duration.ofMillis(50);

    private SwarmRoutes() {}

    /// The status of all routes, combined from the leader and the nodes' proxies.
    ///
    /// @param routes objects of [io.panal.api.route.RouteStatus], with `ClosedPort` if a task does not listen,
    ///     and with the route's traffic as `Traffic`
    /// @param nodes the nodes that do not serve the routes, with `Hostname` and `Problem`
    public record StatusReport(List<RouteView> routes, List<ProxyView> nodes) {
        /// Returns an error message for each node that does not serve the routes.
        public List<String> nodeProblems() {
            return nodes.stream().flatMap(node -> nodeProblem(node).stream()).toList();
        }
    }

    /// Fetches all routes and, if any exist, the proxy status of every node. An unresponsive node delays the
    /// result by 5 s. Docker's daemon has no routes.
    public static StatusReport fetchStatus(EngineClient engine) throws IOException {
        return fetchStatus(engine, listRoutes(engine));
    }

    /// Fetches the proxy status of every node, and adds `ClosedPort` and `Traffic` to each of `routes` in place.
    public static StatusReport fetchStatus(EngineClient engine, List<RouteView> routes) throws IOException {
        List<ProxyView> nodes = addClosedPorts(engine, routes);
        Map<String, RouteView> traffic = routes.isEmpty() ? Map.of() : fetchTraffic(engine);
        routes.forEach(route -> route.put(
                "Traffic", traffic.getOrDefault(route.name(), RouteView.none()).map()));
        return new StatusReport(
                routes,
                nodes.stream().filter(node -> nodeProblem(node).isPresent()).toList());
    }

    /// Fetches the proxy status of every node if there are routes, and adds `ClosedPort` to each route in place.
    private static List<ProxyView> addClosedPorts(EngineClient engine, List<RouteView> routes) throws IOException {
        List<ProxyView> nodes = routes.isEmpty() ? List.of() : ProxyView.listOf(engine.list(Operation.ROUTE_PROXIES));
        Map<String, String> closed = new HashMap<>();
        for (ProxyView node : nodes) {
            node.closedPorts().forEach(port -> closed.putIfAbsent(port.route(), port.problem()));
        }
        routes.forEach(route -> route.put("ClosedPort", closed.get(route.name())));
        return nodes;
    }

    /// Waits until the proxy of each ready node has followed the start or the end of a maintenance.
    ///
    /// @throws CommandFailure if a node has not followed within 15 s
    public static void awaitMaintenance(ClientSession session) throws CommandFailure, IOException {
        Duration end = session.monotonicTime().plus(MAINTENANCE_TIMEOUT);
        while (true) {
            List<String> behind = session.engine().list(Operation.ROUTE_PROXIES).stream()
                    .filter(node -> node.isTrue("Behind"))
                    .map(node -> node.text("Hostname"))
                    .toList();
            if (behind.isEmpty()) {
                return;
            }
            if (session.monotonicTime().compareTo(end) > 0) {
                throw CommandFailure.because(
                        "the change is stored, but these nodes have not followed it yet: %s. `panal route ls` says why"
                                .formatted(String.join(", ", behind)));
            }
            try {
                session.pause(MAINTENANCE_POLL_INTERVAL);
            } catch (InterruptedException _) {
                throw Interrupts.failure("interrupted");
            }
        }
    }

    /// Fetches the traffic statistics, by route name. Returns an empty map during a leader change.
    private static Map<String, RouteView> fetchTraffic(EngineClient engine) throws IOException {
        try {
            Map<String, RouteView> byName = new HashMap<>();
            RouteView.listOf(engine.list(Operation.ROUTE_TRAFFIC)).forEach(route -> byName.put(route.name(), route));
            return byName;
        } catch (RefusedException _) {
            return Map.of();
        }
    }

    /// Fetches all HTTPS routes; an empty list from a daemon without that endpoint, such as Docker.
    private static List<RouteView> listRoutes(EngineClient engine) throws IOException {
        try {
            return RouteView.listOf(engine.list(Operation.ROUTE_LIST));
        } catch (RefusedException refused) {
            if (refused.isNotFound()) {
                return List.of();
            }
            throw refused;
        }
    }

    /// Returns the error of a node's proxy, prefixed with the hostname; empty if the node serves the routes.
    public static Optional<String> nodeProblem(ProxyView node) {
        return Optional.of(node.problem())
                .filter(text -> !text.isEmpty())
                .map(text -> "node %s: %s".formatted(node.hostname(), text));
    }

    /// Returns the route's problem that needs an operator's attention: a certificate error, a closed port or
    /// failing requests. A pending certificate and a service without tasks are not problems.
    public static Optional<String> routeProblem(RouteView route, Instant now) {
        String failure = route.ready() == 0 ? "" : route.trafficFailure();
        return certificateProblem(route, now)
                .or(() -> closedPort(route))
                .or(() -> failure.isEmpty() ? Optional.empty() : Optional.of(failure));
    }

    /// Returns the error message about a task that does not listen on the route's port; empty if no node reported
    /// such a task.
    public static Optional<String> closedPort(RouteView route) {
        return Optional.of(route.closedPort()).filter(text -> !text.isEmpty());
    }

    /// Returns the error of the route's TLS certificate, if an operator needs to act.
    private static Optional<String> certificateProblem(RouteView route, Instant now) {
        Optional<Instant> end = route.hasEnd() ? Optional.of(Instant.parse(route.end())) : Optional.empty();
        return new RouteStatus(
                        route.name(),
                        route.service(),
                        0,
                        0,
                        "",
                        end,
                        route.isUserSupplied(),
                        route.problem(),
                        false,
                        false)
                .findProblem(now);
    }

    /// Prints the HTTPS URLs of the selected services, each with the reason if the URL does not work yet.
    ///
    /// @param isSelected a filter on service names
    public static void printAddresses(ClientSession session, Predicate<String> isSelected)
            throws CommandFailure, IOException {
        List<RouteView> routes = listRoutes(session.engine());
        List<ProxyView> _ = addClosedPorts(session.engine(), routes);
        for (RouteView route : routes) {
            String service = route.service();
            String problem = route.problem();
            if (!isSelected.test(service)) {
                continue;
            }
            if (route.name().isEmpty()) {
                session.err().println("Warning: service %s gets no route: %s".formatted(service, problem));
            } else {
                String note = route.isInMaintenance()
                        ? " (but is in maintenance: `panal route maintenance off` ends that)"
                        : route.hasEnd()
                                ? closedPort(route).map(" (but %s)"::formatted).orElse("")
                                : " (no certificate yet: %s)"
                                        .formatted(problem.isEmpty() ? "see `panal route ls`" : problem);
                session.out().println("https://%s leads to %s%s".formatted(route.name(), service, note));
            }
        }
    }
}
