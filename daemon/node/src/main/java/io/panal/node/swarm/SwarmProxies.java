package io.panal.node.swarm;

import io.panal.api.codec.Codec;
import io.panal.api.model.Id;
import io.panal.api.model.MovingAddress;
import io.panal.api.model.Node;
import io.panal.consensus.link.ByteStream;
import io.panal.core.agent.Report;
import io.panal.proxy.haproxy.HttpsProxy;
import io.panal.proxy.keepalived.AddressProbe;
import java.io.IOException;
import java.util.Optional;

/// Queries the nodes' HTTP proxies for routes, with one request and one response over the node's link.
///
/// @param local this node's proxy
public record SwarmProxies(SwarmNode swarm, HttpsProxy local) implements NodeProxies {
    /// The type tag of manager-to-node streams that fetch the HTTP proxy's status.
    static final String KIND = "proxy";
    /// The type tag of manager-to-node streams that test a new moving address.
    static final String ADDRESS_PROBE_KIND = "address";

    /// A manager's request for the status of a node's proxy.
    ///
    /// @param requests the number of access log lines to include
    private record ReportRequest(int requests) {}

    @Override
    public Optional<String> ownProblem() {
        return local.problem();
    }

    @Override
    public Report fetchReport(Id<Node> node, int requests) throws IOException, InterruptedException {
        if (swarm.nodeId().equals(Optional.of(node))) {
            return report(local, requests);
        }
        try (ByteStream stream = swarm.openStream(node, KIND, Codec.BINARY.write(new ReportRequest(requests)))) {
            return NodeResponses.receive(stream, Report.class);
        }
    }

    @Override
    public AddressProbe probe(Id<Node> node, MovingAddress address) throws IOException, InterruptedException {
        try (ByteStream stream = swarm.openStream(node, ADDRESS_PROBE_KIND, Codec.BINARY.write(address))) {
            return NodeResponses.receive(stream, AddressProbe.class);
        }
    }

    /// Sends the status of this node's proxy to the requesting manager.
    static void respond(HttpsProxy proxy, byte[] request, ByteStream stream) throws IOException, InterruptedException {
        stream.send(Codec.BINARY.write(
                report(proxy, Codec.BINARY.read(request, ReportRequest.class).requests())));
        stream.end();
    }

    /// Builds the local HTTP proxy's status.
    ///
    /// @param requests the number of access log lines to include
    private static Report report(HttpsProxy proxy, int requests) throws IOException {
        return new Report(
                proxy.problem().orElse(""),
                proxy.closedPorts().entrySet().stream()
                        .map(route -> new ClosedPort(route.getKey(), route.getValue()))
                        .toList(),
                proxy.tailAccessLog(requests),
                proxy.dashboard().report(),
                proxy.maintenance());
    }
}
