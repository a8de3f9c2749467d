package io.panal.node.host;

import io.panal.network.plan.Deviation;
import java.util.List;

/// A node's report about its networks.
///
/// @param differences between the kernel's state and the wanted one
/// @param problems what the node cannot do, each a sentence for an operator
public record NetworkHealth(List<Deviation> differences, List<String> problems) {
    public NetworkHealth {
        differences = List.copyOf(differences);
        problems = List.copyOf(problems);
    }
}
