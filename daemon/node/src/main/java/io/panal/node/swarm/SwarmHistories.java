package io.panal.node.swarm;

import io.panal.api.codec.Codec;
import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.consensus.link.ByteStream;
import io.panal.node.metrics.Exposition;
import io.panal.node.metrics.Metric;
import io.panal.node.usage.UsageArchive;
import io.panal.node.usage.UsageReport;
import io.panal.proxy.history.RequestHistory;
import io.panal.proxy.history.RequestQuery;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;

/// Queries the nodes' histories, with one request and one response over the node's link.
public record SwarmHistories(SwarmNode swarm, RequestHistory requests, UsageArchive usage) implements NodeHistories {
    /// The type tag of manager-to-node streams that fetch recorded requests.
    static final String REQUESTS_KIND = "request-history";
    /// The type tag of manager-to-node streams that fetch recorded usage.
    static final String USAGE_KIND = "usage-history";

    @Override
    public RequestQuery.Report fetchRequests(Id<Node> node, RequestQuery query)
            throws IOException, InterruptedException {
        return isSelf(node) ? requests.respond(query) : fetch(node, REQUESTS_KIND, query, RequestQuery.Report.class);
    }

    @Override
    public UsageArchive.Report fetchUsage(Id<Node> node, UsageArchive.Query query)
            throws IOException, InterruptedException {
        return isSelf(node) ? usage.respond(query) : fetch(node, USAGE_KIND, query, UsageArchive.Report.class);
    }

    private boolean isSelf(Id<Node> node) {
        return swarm.nodeId().equals(Optional.of(node));
    }

    private <T> T fetch(Id<Node> node, String kind, Record query, Class<T> type)
            throws IOException, InterruptedException {
        try (ByteStream stream = swarm.openStream(node, kind, Codec.BINARY.write(query))) {
            T report = NodeResponses.receive(stream, type);
            // Closing the stream before the node's end would abort it, and a relaying leader would log that.
            var _ = stream.receive();
            return report;
        }
    }

    /// Sends a report to the manager that has asked for it.
    static void respond(Record report, ByteStream stream) throws IOException, InterruptedException {
        stream.send(Codec.BINARY.write(report));
        stream.end();
    }

    @Override
    public void writeMetrics(Exposition out) {
        Exposition.Family times = out.family(Metric.PANAL_SERVICE_RESPONSE_SECONDS);
        requests.histograms().forEach((service, histogram) -> times.histogram(Map.of("service", service), histogram));
        Map<UsageArchive.Service, UsageReport.Amount> latest = usage.latest();
        Exposition.Family cpu = out.family(Metric.PANAL_SERVICE_CPU_CORES);
        latest.forEach((service, amount) -> cpu.sample(toLabels(service), amount.cpu() / 1e6));
        Exposition.Family memory = out.family(Metric.PANAL_SERVICE_MEMORY_BYTES);
        latest.forEach((service, amount) -> memory.sample(toLabels(service), amount.memory()));
    }

    private static Map<String, String> toLabels(UsageArchive.Service service) {
        return Map.of("service", service.name(), "stack", service.stack());
    }
}
