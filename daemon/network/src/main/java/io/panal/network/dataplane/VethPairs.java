package io.panal.network.dataplane;

import io.panal.kernel.netlink.Links;
import io.panal.kernel.netlink.Netlink;
import io.panal.kernel.system.NetworkNamespace;
import io.panal.kernel.system.OpenDescriptor;
import io.panal.network.plan.ParentNetwork;
import io.panal.network.plan.TaskEndpoint;
import io.panal.network.plan.TaskNetwork;
import io.panal.network.plan.TaskPlan;
import io.panal.network.task.Deviations;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// Creates and removes the network interfaces of tasks: veth pairs to overlays, host bridges and the gateway
/// bridge, and macvlan or ipvlan interfaces.
final class VethPairs {
    /// The rtnetlink socket in the host's network namespace.
    private final Netlink host;
    /// The overlay networks to which tasks can be connected.
    private final Overlays overlays;
    /// The bridge `panal_gwbridge`, which gives tasks outbound access.
    private final GatewayBridge gateway;
    /// The host's bridge networks to which containers can be connected.
    private final Bridges bridges;
    /// The parent interfaces of macvlan and ipvlan networks.
    private final ParentInterfaces parents;

    VethPairs(Netlink host, Overlays overlays, GatewayBridge gateway, Bridges bridges, ParentInterfaces parents) {
        this.host = host;
        this.overlays = overlays;
        this.gateway = gateway;
        this.bridges = bridges;
        this.parents = parents;
    }

    /// A callback that creates a task's interface on a particular network.
    @FunctionalInterface
    interface Connector {
        /// Creates the endpoint's interface in the task's namespace.
        ///
        /// @param port the name of the bridge end of the veth pair; unused for macvlan and ipvlan
        /// @param into the task's namespace
        void connect(String port, TaskEndpoint endpoint, OpenDescriptor into) throws IOException;
    }

    /// Returns a [Connector] for each of a task's networks, by network ID.
    ///
    /// @param shared the IDs of the networks in which a previous local task still has the same address
    /// @throws IOException if a network is unusable; the message is for users
    Map<String, Connector> connectors(TaskNetwork desired, Set<String> shared) throws IOException {
        Map<String, Connector> connectors = new HashMap<>();
        for (TaskNetwork.Attachment attachment : desired.attachments()) {
            connectors.put(
                    attachment.networkId(), connector(attachment.networkId(), shared.contains(attachment.networkId())));
        }
        return connectors;
    }

    /// Returns the callback that creates a task's interface on a network.
    ///
    /// @param isSuccessor whether a previous local task still uses the same address
    private Connector connector(String networkId, boolean isSuccessor) throws IOException {
        if (parents.find(networkId).isPresent()) {
            ParentNetwork network = parents.ensureParent(networkId);
            return (_, endpoint, into) -> parents.connect(network, endpoint, into);
        }
        if (bridges.find(networkId).isEmpty()) {
            OverlayBridge overlay = overlays.requireBridge(networkId);
            if (isSuccessor) {
                return (port, endpoint, into) -> overlay.connectSuccessor(
                        port, endpoint.device(), endpoint.address().address(), into);
            }
            return (port, endpoint, into) ->
                    overlay.connect(port, endpoint.device(), endpoint.address().address(), into);
        }
        BridgeDevice device = bridges.ensureBridge(networkId);
        return (port, endpoint, into) -> device.connect(port, endpoint.link(), into);
    }

    /// Switches an overlay address from an ended task to a replacement task with the same address. Picks the first
    /// such task in `plans`, unless such a task already receives the traffic.
    void handOver(TaskEndpoint shared, List<TaskPlan> plans, Dataplane.Environment environment) throws IOException {
        List<VethPair> sharers = plans.stream()
                .flatMap(plan -> plan
                        .endpointOn(shared.networkId())
                        .filter(endpoint -> endpoint.address().equals(shared.address()))
                        .map(endpoint -> VethPair.of(plan, endpoint, environment))
                        .stream())
                .toList();
        Optional<OverlayBridge> bridge = overlays.find(shared.networkId());
        if (bridge.isPresent() && !sharers.isEmpty()) {
            bridge.get().handOver(sharers);
        }
    }

    /// Creates the interfaces for the given endpoints in a task's namespace.
    void connect(TaskPlan plan, List<TaskEndpoint> endpoints, Map<String, Connector> connectors, OpenDescriptor into)
            throws IOException {
        for (TaskEndpoint endpoint : endpoints) {
            Connector connector = connectors.get(endpoint.networkId());
            if (connector != null) {
                connector.connect(plan.port(endpoint), endpoint, into);
            }
        }
    }

    /// Connects a task to the gateway bridge, if the plan includes an address on that bridge.
    void connectGateway(TaskPlan plan, OpenDescriptor into) throws IOException {
        if (plan.gatewayAddress().isPresent()) {
            gateway.connect(
                    plan.gatewayPort(),
                    plan.gatewayDevice(),
                    plan.gatewayAddress().get().address(),
                    into);
        }
    }

    /// Deletes the interfaces of the given endpoints of a task. Idempotent.
    ///
    /// @param inside the task's namespace
    void disconnect(TaskPlan plan, List<TaskEndpoint> endpoints, NetworkNamespace inside) throws IOException {
        ParentInterfaces.disconnect(inside, endpoints);
        for (TaskEndpoint endpoint : endpoints) {
            if (endpoint.isOnParent()) {
                continue;
            }
            if (endpoint.local().isPresent()) {
                // All bridges are in the host's namespace, so any of their objects can remove the pair.
                gateway.device().disconnect(plan.port(endpoint));
                continue;
            }
            Optional<OverlayBridge> bridge = overlays.find(endpoint.networkId());
            if (bridge.isPresent()) {
                bridge.get().disconnect(plan.port(endpoint));
            }
        }
    }

    /// Disconnects a task from all networks, including the gateway bridge. Idempotent.
    void disconnect(TaskPlan plan, NetworkNamespace inside) throws IOException {
        disconnect(plan, plan.endpoints(), inside);
        disconnectGateway(plan);
    }
    /// Deletes the veth pair between a task and the gateway bridge. Idempotent.
    void disconnectGateway(TaskPlan plan) throws IOException {
        gateway.device().disconnect(plan.gatewayPort());
    }

    /// Creates or repairs the tasks' interfaces on host bridges and on macvlan or ipvlan parents.
    /// [OverlayBridge#reconcileVethPairs] handles overlays.
    ///
    /// @param problems the list that receives a message for each interface that cannot be created
    void reconcile(List<TaskPlan> ready, Dataplane.Environment environment, List<String> problems, Deviations findings)
            throws IOException {
        Map<String, Links.Link> links = new HashMap<>();
        Links.list(host).forEach(link -> links.put(link.name(), link));
        for (TaskPlan plan : ready) {
            restoreChildInterfaces(plan, environment, problems, findings);
            for (BridgePair bridgePair : bridgePairs(plan, environment)) {
                VethPair pair = bridgePair.pair();
                try {
                    bridgePair.bridge().reconcileVethPair(pair, links, findings);
                } catch (IOException failure) {
                    problems.add(
                            "%s has no interface %s: %s".formatted(pair.owner(), pair.device(), failure.getMessage()));
                }
            }
        }
    }

    /// Recreates a task's missing macvlan and ipvlan interfaces, which the kernel deletes together with the parent
    /// interface.
    private void restoreChildInterfaces(
            TaskPlan plan, Dataplane.Environment environment, List<String> problems, Deviations findings) {
        List<TaskEndpoint> onParents =
                plan.endpoints().stream().filter(TaskEndpoint::isOnParent).toList();
        if (onParents.isEmpty()) {
            return;
        }
        NetworkNamespace inside = new NetworkNamespace(
                environment.namespacesDirectory().resolve(plan.task().taskId()));
        try (Netlink route = Netlink.route(inside);
                OpenDescriptor into = inside.open()) {
            for (TaskEndpoint endpoint : onParents) {
                if (Links.find(route, endpoint.device()).isEmpty()
                        && findings.report(
                                plan.owner(),
                                "interface " + endpoint.device(),
                                HostDevice.MISSING,
                                Deviations.PRESENT)) {
                    parents.connect(parents.ensureParent(endpoint.networkId()), endpoint, into);
                }
            }
        } catch (IOException failure) {
            problems.add(
                    "%s is not connected to all of its networks: %s".formatted(plan.owner(), failure.getMessage()));
        }
    }

    /// A task's veth pair and the host bridge to which the pair belongs.
    private record BridgePair(VethPair pair, BridgeDevice bridge) {}
    /// Returns a task's veth pairs on bridge networks and on the gateway bridge.
    private List<BridgePair> bridgePairs(TaskPlan plan, Dataplane.Environment environment) {
        List<BridgePair> pairs = new ArrayList<>();
        for (TaskEndpoint endpoint : plan.endpoints()) {
            bridges.device(endpoint.networkId())
                    .ifPresent(bridge -> pairs.add(new BridgePair(VethPair.of(plan, endpoint, environment), bridge)));
        }
        plan.gatewayAddress()
                .ifPresent(address ->
                        pairs.add(new BridgePair(VethPair.ofGateway(plan, address, environment), gateway.device())));
        return pairs;
    }

    /// Returns Panal's bridges in the host's namespace, including the gateway bridge.
    List<BridgeDevice> hostBridges() {
        List<BridgeDevice> devices = new ArrayList<>(bridges.devices());
        devices.add(gateway.device());
        return devices;
    }
}
