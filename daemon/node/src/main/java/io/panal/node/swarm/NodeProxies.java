package io.panal.node.swarm;

import io.panal.api.model.Id;
import io.panal.api.model.MovingAddress;
import io.panal.api.model.Node;
import io.panal.api.text.Printable;
import io.panal.proxy.haproxy.DashboardLink;
import io.panal.proxy.keepalived.AddressProbe;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/// Queries the state of the HTTP proxies that serve routes on the swarm's nodes.
public interface NodeProxies {
    /// Limits the access log lines in a node's report.
    int REQUESTS_MAX = 1000;

    /// The maximum number of closed-port entries in a node's proxy status report.
    int CLOSED_PORTS_MAX = 100;

    /// The status of one node's proxy. The node is untrusted, so all strings are truncated and stripped of control
    /// characters.
    ///
    /// @param problem the reason why the node does not serve all routes; empty normally
    /// @param requests the last lines of the access log, oldest first
    /// @param dashboard the dashboard that the node serves
    /// @param maintenance the [io.panal.api.model.Route#checksumMaintenance] of the routes that the node serves
    record Report(
            String problem,
            List<ClosedPort> closedPorts,
            List<String> requests,
            Optional<DashboardLink.Report> dashboard,
            int maintenance) {
        public Report {
            problem = Printable.line(problem, 1000);
            closedPorts = closedPorts.stream().limit(CLOSED_PORTS_MAX).toList();
            requests = requests.stream()
                    .limit(REQUESTS_MAX)
                    .map(line -> Printable.line(line, 2048))
                    .toList();
        }
    }

    /// A route whose target port is not open in one of the node's ready tasks.
    record ClosedPort(String route, String problem) {
        public ClosedPort {
            route = Printable.line(route, 1000);
            problem = Printable.line(problem, 300);
        }
    }

    /// Returns the reason why this node's proxy does not serve all routes; empty normally.
    Optional<String> ownProblem();

    /// Fetches the status of a node's proxy. Only a manager can query another node.
    ///
    /// @param requests the number of access log lines to include
    Report fetchReport(Id<Node> node, int requests) throws IOException, InterruptedException;

    /// Has a node check whether a moving address would work there, and returns the result.
    AddressProbe probe(Id<Node> node, MovingAddress address) throws IOException, InterruptedException;
}
