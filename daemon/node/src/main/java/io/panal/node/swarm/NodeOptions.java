package io.panal.node.swarm;

import io.panal.api.model.Node;
import io.panal.api.model.TaskSpec;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// The daemon's settings for this node in a swarm.
///
/// @param labels the engine labels, for constraints (`engine.labels`)
/// @param resources the node's generic resources
/// @param advertiseAddress the default address or interface to advertise; empty for automatic selection
/// @param transferPort the TCP port from which other nodes fetch images and volumes
public record NodeOptions(
        Map<String, String> labels,
        List<TaskSpec.GenericResource> resources,
        String advertiseAddress,
        int transferPort) {
    /// The defaults: no labels or resources, automatic address selection, and the default transfer port.
    public static final NodeOptions NONE = new NodeOptions(Map.of(), List.of(), "", Node.TRANSFER_PORT);

    public NodeOptions {
        labels = new TreeMap<>(labels);
        resources = List.copyOf(resources);
    }

    /// Returns whether this daemon runs in a machine of namespaces: in the lab, in the playground, or by
    /// `panal machine`. Such a machine has this variable, by systemd's convention for containers.
    public static boolean isLocalMachine() {
        return "panal".equals(System.getenv("container"));
    }

    /// Returns the requested advertise address, or else the configured default.
    ///
    /// @param requested the address in the request; may be empty
    /// @param listen the listen address; a specific address disables the default, and is advertised instead
    String addressToAdvertise(String requested, NodeAddresses.HostPort listen) {
        boolean isEverywhere = listen.host().equals("0.0.0.0") || listen.host().matches("[0:]+");
        return requested.isEmpty() && isEverywhere ? advertiseAddress : requested;
    }
}
