package io.panal.node.usage;

import io.panal.core.model.Id;
import io.panal.core.model.Node;
import java.io.IOException;

/// Lets a manager ask the swarm's nodes what they have measured.
@FunctionalInterface
public interface NodeUsages {
    /// @throws IOException if the node does not answer, or its version does not measure
    UsageReport fetchReport(Id<Node> node, UsageReport.Selector question) throws IOException, InterruptedException;
}
