package io.panal.node.swarm;

import io.panal.api.codec.Codec;
import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.consensus.link.ByteStream;
import io.panal.node.usage.NodeUsages;
import io.panal.node.usage.UsageRecorder;
import io.panal.node.usage.UsageReport;
import java.io.IOException;

/// Queries nodes for CPU and memory usage, with one request and one response over the node's link.
public record SwarmUsages(SwarmNode swarm, UsageRecorder local) implements NodeUsages {
    /// The type tag of manager-to-node streams that fetch CPU and memory usage.
    static final String KIND = "usage";

    @Override
    public UsageReport fetchReport(Id<Node> node, UsageReport.Selector question)
            throws IOException, InterruptedException {
        if (swarm.nodeId().filter(node::equals).isPresent()) {
            return local.report(question);
        }
        try (ByteStream stream = swarm.openStream(node, KIND, Codec.BINARY.write(question))) {
            UsageReport report = NodeResponses.receive(stream, UsageReport.class);
            // Closing the stream before the node's end would abort it, and a relaying leader would log that.
            var _ = stream.receive();
            return report;
        }
    }

    /// Sends this node's usage history to the requesting manager.
    static void respond(UsageRecorder recorder, byte[] request, ByteStream stream)
            throws IOException, InterruptedException {
        stream.send(Codec.BINARY.write(recorder.report(Codec.BINARY.read(request, UsageReport.Selector.class))));
        stream.end();
    }
}
