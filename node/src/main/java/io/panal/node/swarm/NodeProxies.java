package io.panal.node.swarm;

import io.panal.core.model.Id;
import io.panal.core.model.MovingAddress;
import io.panal.core.model.Node;
import io.panal.core.text.Printable;
import io.panal.proxy.keepalived.AddressProbe;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/// The proxies for routes on the swarm's nodes.
public interface NodeProxies {
    /// The most lines of its access log that a node reports.
    int REQUESTS_MAX = 1000;

    /// The most routes with a closed port that a node reports.
    int CLOSED_PORTS_MAX = 100;

    /// A node may be hostile, so its texts are cut and lose their control characters.
    ///
    /// @param problem why the node does not serve all routes; empty if it does
    /// @param requests the last lines of its access log, oldest first
    record Report(String problem, List<ClosedPort> closedPorts, List<String> requests) {
        public Report {
            problem = Printable.line(problem, 1000);
            closedPorts = closedPorts.stream().limit(CLOSED_PORTS_MAX).toList();
            requests = requests.stream()
                    .limit(REQUESTS_MAX)
                    .map(line -> Printable.line(line, 2048))
                    .toList();
        }
    }

    /// A route on whose port one of the node's ready tasks does not listen.
    record ClosedPort(String route, String problem) {
        public ClosedPort {
            route = Printable.line(route, 1000);
            problem = Printable.line(problem, 300);
        }
    }

    /// Why this node does not serve all routes.
    Optional<String> ownProblem();

    /// Only a manager can ask another node.
    Report fetchReport(Id<Node> node, int requests) throws IOException, InterruptedException;

    AddressProbe probe(Id<Node> node, MovingAddress address) throws IOException, InterruptedException;
}
