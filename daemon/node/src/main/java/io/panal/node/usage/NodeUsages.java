package io.panal.node.usage;

import io.panal.api.model.Id;
import io.panal.api.model.Node;
import java.io.IOException;

/// Fetches the CPU and memory measurements of the swarm's nodes, for a manager.
@FunctionalInterface
public interface NodeUsages {
    /// Returns a node's usage history for a service, a stack or the whole host.
    ///
    /// @throws IOException if the node does not respond, or runs a version without measurements
    UsageReport fetchReport(Id<Node> node, UsageReport.Selector question) throws IOException, InterruptedException;
}
