package io.panal.web.cluster;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.panal.client.engine.DaemonAddress;
import io.panal.client.engine.EngineClient;
import io.panal.client.engine.HttpConnection;
import io.panal.client.route.SwarmRoutes;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import tools.jackson.databind.node.ObjectNode;

/// The status of the HTTPS routes, as sent to the dashboard page. Read-only users may see all fields, because
/// certificates are public.
///
/// @param nodes the nodes that do not serve the routes
public record RoutesResponse(List<RouteEntry> routes, List<FailingNode> nodes) {
    /// The status, certificate and recent traffic of one HTTPS route.
    ///
    /// @param name the route's name; empty for a service with invalid route labels
    /// @param end the certificate's expiry in RFC 3339; empty without a certificate
    /// @param trouble the error of the route or certificate; empty if there is none
    /// @param requests the number of requests in the last five minutes
    /// @param failed the number of errors and timeouts in the same period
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
            long failed) {
        @JsonProperty
        ObjectNode troubleReason() {
            return ReasonJson.of(trouble);
        }
    }

    /// A node whose proxy does not serve the routes.
    ///
    /// @param name the node's hostname
    /// @param trouble the error message
    public record FailingNode(String name, String trouble) {
        @JsonProperty
        ObjectNode troubleReason() {
            return ReasonJson.of(trouble);
        }
    }

    /// Fetches the status of all routes and of the nodes' proxies through a manager.
    public static RoutesResponse read(DaemonAddress manager, Instant now) throws IOException {
        try (var engine = new EngineClient(() -> new HttpConnection(manager), "")) {
            SwarmRoutes.StatusReport survey = SwarmRoutes.fetchStatus(engine);
            List<RouteEntry> routes = survey.routes().stream()
                    .map(route -> new RouteEntry(
                            route.name(),
                            route.service(),
                            route.port(),
                            route.ready(),
                            route.issuer(),
                            route.end(),
                            SwarmRoutes.routeProblem(route, now).orElse(""),
                            route.isAsleep(),
                            route.trafficRecent().requests(),
                            route.trafficRecent().errors()
                                    + route.trafficRecent().timeouts()))
                    .toList();
            List<FailingNode> nodes = survey.nodes().stream()
                    .map(node -> new FailingNode(node.hostname(), node.problem()))
                    .toList();
            return new RoutesResponse(routes, nodes);
        }
    }
}
