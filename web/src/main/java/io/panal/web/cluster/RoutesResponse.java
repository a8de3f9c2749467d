package io.panal.web.cluster;

import io.panal.client.engine.DaemonAddress;
import io.panal.client.engine.EngineClient;
import io.panal.client.engine.HttpConnection;
import io.panal.client.route.SwarmRoutes;
import java.io.IOException;
import java.time.Instant;
import java.util.List;

/// The routes as the page shows them. Readers may see all of it: certificates are public.
///
/// @param nodes the nodes that do not serve the routes
public record RoutesResponse(List<RouteEntry> routes, List<FailingNode> nodes) {
    /// @param name empty for a service whose labels are not understood
    /// @param end the expiry of the certificate, RFC 3339; empty if there is none
    /// @param trouble what is wrong with the route or its certificate; empty if nothing is
    /// @param requests those of the last five minutes, as is `failed`
    public record RouteEntry(
            String name,
            String service,
            long port,
            long ready,
            String issuer,
            String end,
            String trouble,
            boolean asleep,
            long requests,
            long failed) {}

    public record FailingNode(String name, String trouble) {}

    public static RoutesResponse read(DaemonAddress manager, Instant now) throws IOException {
        try (var engine = new EngineClient(() -> new HttpConnection(manager), "")) {
            SwarmRoutes.StatusReport survey = SwarmRoutes.fetchStatus(engine);
            List<RouteEntry> routes = survey.routes().stream()
                    .map(route -> new RouteEntry(
                            route.text("Name"),
                            route.text("Service"),
                            route.number("Port"),
                            route.number("Ready"),
                            route.text("Issuer"),
                            route.text("End"),
                            SwarmRoutes.routeProblem(route, now).orElse(""),
                            route.isTrue("Asleep"),
                            route.number("Traffic.Recent.Requests"),
                            route.number("Traffic.Recent.Errors") + route.number("Traffic.Recent.Timeouts")))
                    .toList();
            List<FailingNode> nodes = survey.nodes().stream()
                    .map(node -> new FailingNode(node.text("Hostname"), node.text("Problem")))
                    .toList();
            return new RoutesResponse(routes, nodes);
        }
    }
}
