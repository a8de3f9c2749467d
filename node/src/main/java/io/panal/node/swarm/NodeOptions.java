package io.panal.node.swarm;

import io.panal.core.model.Node;
import io.panal.core.model.TaskSpec;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// The daemon's settings for this node in a swarm.
///
/// @param labels engine labels, for constraints (`engine.labels`)
/// @param resources generic resources of the node
/// @param advertiseAddress default address or interface to advertise; empty chooses one
/// @param transferPort the port for images and volumes that other nodes fetch
public record NodeOptions(
        Map<String, String> labels,
        List<TaskSpec.GenericResource> resources,
        String advertiseAddress,
        int transferPort) {
    /// No options set.
    public static final NodeOptions NONE = new NodeOptions(Map.of(), List.of(), "", Node.TRANSFER_PORT);

    public NodeOptions {
        labels = new TreeMap<>(labels);
        resources = List.copyOf(resources);
    }

    /// Returns the address to advertise.
    ///
    /// @param requested the address of the request; empty if it has none
    /// @param listen if this is a single address, it is advertised
    String addressToAdvertise(String requested, NodeAddresses.HostPort listen) {
        boolean isEverywhere = listen.host().equals("0.0.0.0") || listen.host().matches("[0:]+");
        return requested.isEmpty() && isEverywhere ? advertiseAddress : requested;
    }
}
