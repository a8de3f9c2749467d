package io.panal.node.swarm;

import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.node.metrics.Exposition;
import io.panal.node.usage.UsageArchive;
import io.panal.proxy.history.RequestQuery;
import java.io.IOException;

/// Fetches what the swarm's nodes have recorded on disk about requests and usage.
public interface NodeHistories {
    /// Returns a node's recorded requests.
    RequestQuery.Report fetchRequests(Id<Node> node, RequestQuery query) throws IOException, InterruptedException;

    /// Returns a node's recorded CPU and memory usage.
    UsageArchive.Report fetchUsage(Id<Node> node, UsageArchive.Query query) throws IOException, InterruptedException;

    /// Writes this node's own response times and usage by service, for Prometheus.
    void writeMetrics(Exposition out);
}
