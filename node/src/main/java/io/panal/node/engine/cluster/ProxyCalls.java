package io.panal.node.engine.cluster;

import io.panal.core.health.Problems;
import io.panal.core.model.Node;
import io.panal.core.store.View;
import io.panal.http.Call;
import io.panal.http.HttpRefusal;
import io.panal.http.Router;
import io.panal.http.access.Caller;
import io.panal.kernel.system.ParallelQueries;
import io.panal.node.engine.formats.JsonBodies;
import io.panal.node.swarm.NodeProxies;
import io.panal.node.swarm.Swarm;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;

/// `GET /panal/proxies?requests=N`: asks each node that is up whether it serves the routes, whether its tasks
/// listen on their ports, and for the last N lines of its access log. Docker has no such request.
public record ProxyCalls(Swarm swarm, NodeProxies proxies) {
    /// For all nodes together.
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    /// The limit for all nodes together, so that a large swarm's answer fits into a manager's memory.
    private static final int REQUESTS_MAX = 10_000;

    private record NodeProxyStatus(
            String hostname, String problem, List<NodeProxies.ClosedPort> closedPorts, List<String> requests) {}

    public void routes(Router router) {
        router.on("GET", "/panal/proxies", this::list);
    }

    private void list(Call call) throws IOException, InterruptedException {
        String requestedLines = call.query().first("requests").orElse("0");
        if (!requestedLines.matches("[0-9]{1,4}") || Integer.parseInt(requestedLines) > NodeProxies.REQUESTS_MAX) {
            throw new HttpRefusal(400, "ask for 0 to %d requests".formatted(NodeProxies.REQUESTS_MAX));
        }
        if (!requestedLines.equals("0") && Caller.current().nonAdminUser().isPresent()) {
            throw new HttpRefusal(
                    403, "the access log has the requests of all stacks: only an administrator may read it");
        }
        View view = swarm.view();
        Map<String, String> cutOff = Problems.dataPathFailures(view);
        List<Node> nodes = view.nodes().all().stream()
                .filter(node -> node.status().state() == Node.State.READY)
                .toList();
        int linesPerNode = Math.min(Integer.parseInt(requestedLines), REQUESTS_MAX / Math.max(1, nodes.size()));
        List<Future<NodeProxies.Report>> reports =
                ParallelQueries.queryAll(nodes, node -> () -> proxies.fetchReport(node.id(), linesPerNode), TIMEOUT);
        List<NodeProxyStatus> statuses = new ArrayList<>();
        for (int at = 0; at < nodes.size(); at++) {
            NodeProxies.Report report = reports.get(at).state() == Future.State.SUCCESS
                    ? reports.get(at).resultNow()
                    : new NodeProxies.Report("its daemon does not respond", List.of(), List.of());
            statuses.add(new NodeProxyStatus(
                    nodes.get(at).hostname(),
                    report.problem().isEmpty()
                            ? cutOff.getOrDefault(nodes.get(at).id().value(), "")
                            : report.problem(),
                    report.closedPorts(),
                    report.requests()));
        }
        JsonBodies.respondJson(call, 200, statuses);
    }
}
