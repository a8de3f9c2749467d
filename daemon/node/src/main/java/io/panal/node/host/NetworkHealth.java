package io.panal.node.host;

import io.panal.network.plan.Deviation;
import java.util.List;

/// The result of checking one node's networks.
///
/// @param differences the deviations of the kernel's state from the desired state
/// @param problems the messages for an operator about functions that the node cannot provide
public record NetworkHealth(List<Deviation> differences, List<String> problems) {
    public NetworkHealth {
        differences = List.copyOf(differences);
        problems = List.copyOf(problems);
    }
}
