package io.panal.node.engine.cluster;

import io.panal.api.model.Node;
import io.panal.api.model.Route;
import io.panal.api.reason.RightsText;
import io.panal.api.reason.RouteText;
import io.panal.core.health.Problems;
import io.panal.core.route.Routes;
import io.panal.core.store.View;
import io.panal.gate.Caller;
import io.panal.http.Call;
import io.panal.http.HttpRefusal;
import io.panal.http.Router;
import io.panal.kernel.system.ParallelQueries;
import io.panal.node.engine.formats.JsonBodies;
import io.panal.node.swarm.NodeProxies;
import io.panal.node.swarm.Swarm;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Future;

/// Handles `GET /panal/proxies?requests=N`. Reports for each ready node whether the HTTP proxy serves the routes,
/// whether the tasks listen on their ports, and the last N access log lines. Docker has no such endpoint.
public record ProxyCalls(Swarm swarm, NodeProxies proxies) {
    /// The time limit for collecting the proxy reports of all nodes.
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    /// Limits the access log lines of all nodes combined, so that the response for a large swarm fits into the
    /// manager's memory.
    private static final int REQUESTS_MAX = 10_000;

    /// The status of a node's HTTP proxy in the response.
    ///
    /// @param problem the error message; empty if the proxy works
    /// @param closedPorts the ports on which tasks do not listen
    /// @param requests the last access log lines
    /// @param behind whether the proxy has not followed the start or the end of a maintenance yet
    private record NodeProxyStatus(
            String hostname,
            String problem,
            List<NodeProxies.ClosedPort> closedPorts,
            List<String> requests,
            boolean behind) {}

    /// Registers the endpoint `GET /panal/proxies`.
    public void routes(Router router) {
        router.on("GET", "/panal/proxies", this::list);
    }

    /// Responds with the HTTP proxy status and the latest access log lines of each ready node.
    private void list(Call call) throws IOException, InterruptedException {
        String requestedLines = call.query().first("requests").orElse("0");
        if (!requestedLines.matches("[0-9]{1,4}") || Integer.parseInt(requestedLines) > NodeProxies.REQUESTS_MAX) {
            throw new HttpRefusal(400, "ask for 0 to %d requests".formatted(NodeProxies.REQUESTS_MAX));
        }
        if (!requestedLines.equals("0") && Caller.current().nonAdminUser().isPresent()) {
            throw new HttpRefusal(403, RightsText.ACCESS_LOG_NEEDS_ADMINISTRATOR.format());
        }
        View view = swarm.view();
        Map<String, String> cutOff = Problems.dataPathFailures(view);
        List<Node> nodes = view.nodes().all().stream()
                .filter(node -> node.status().state() == Node.State.READY)
                .toList();
        int linesPerNode = Math.min(Integer.parseInt(requestedLines), REQUESTS_MAX / Math.max(1, nodes.size()));
        List<Future<NodeProxies.Report>> reports =
                ParallelQueries.queryAll(nodes, node -> () -> proxies.fetchReport(node.id(), linesPerNode), TIMEOUT);
        int maintenance = Route.checksumMaintenance(Routes.claimants(view).stream()
                .flatMap(service -> Routes.resolve(service.spec(), view).routes().stream()));
        List<NodeProxyStatus> statuses = new ArrayList<>();
        for (int at = 0; at < nodes.size(); at++) {
            NodeProxies.Report report = reports.get(at).state() == Future.State.SUCCESS
                    ? reports.get(at).resultNow()
                    : new NodeProxies.Report(
                            RouteText.DAEMON_SILENT.format(), List.of(), List.of(), Optional.empty(), 0);
            statuses.add(new NodeProxyStatus(
                    nodes.get(at).hostname(),
                    report.problem().isEmpty()
                            ? cutOff.getOrDefault(nodes.get(at).id().value(), "")
                            : report.problem(),
                    report.closedPorts(),
                    report.requests(),
                    reports.get(at).state() != Future.State.SUCCESS || report.maintenance() != maintenance));
        }
        JsonBodies.respondJson(call, 200, statuses);
    }
}
