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

/// Connects tasks to overlays, to this host's bridges and to the gateway bridge by veth pairs, and to parent
/// interfaces by macvlan or ipvlan.
final class VethPairs {
    private final Netlink host;
    private final Overlays overlays;
    private final GatewayBridge gateway;
    private final Bridges bridges;
    private final ParentInterfaces parents;

    VethPairs(Netlink host, Overlays overlays, GatewayBridge gateway, Bridges bridges, ParentInterfaces parents) {
        this.host = host;
        this.overlays = overlays;
        this.gateway = gateway;
        this.bridges = bridges;
        this.parents = parents;
    }

    /// Connects a task's endpoint to a network.
    @FunctionalInterface
    interface Connector {
        void connect(String port, TaskEndpoint endpoint, OpenDescriptor into) throws IOException;
    }

    /// The connectors of a task's networks, by network id.
    ///
    /// @param shared the ids of the networks in which a predecessor on this node still has the task's address
    /// @throws IOException if a network cannot be used; the message tells users why
    Map<String, Connector> connectors(TaskNetwork desired, Set<String> shared) throws IOException {
        Map<String, Connector> connectors = new HashMap<>();
        for (TaskNetwork.Attachment attachment : desired.attachments()) {
            connectors.put(
                    attachment.networkId(), connector(attachment.networkId(), shared.contains(attachment.networkId())));
        }
        return connectors;
    }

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

    /// Directs an overlay's address to one of these tasks that has it, unless one of them receives it already.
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

    /// Connects some of a task's endpoints.
    void connect(TaskPlan plan, List<TaskEndpoint> endpoints, Map<String, Connector> connectors, OpenDescriptor into)
            throws IOException {
        for (TaskEndpoint endpoint : endpoints) {
            Connector connector = connectors.get(endpoint.networkId());
            if (connector != null) {
                connector.connect(plan.port(endpoint), endpoint, into);
            }
        }
    }

    /// Connects a task to the gateway bridge, if its plan has an address there.
    void connectGateway(TaskPlan plan, OpenDescriptor into) throws IOException {
        if (plan.gatewayAddress().isPresent()) {
            gateway.connect(
                    plan.gatewayPort(),
                    plan.gatewayDevice(),
                    plan.gatewayAddress().get().address(),
                    into);
        }
    }

    /// Disconnects some of a task's endpoints, which removes their interfaces. Safe to repeat.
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

    /// Disconnects a task from all networks. Safe to repeat.
    void disconnect(TaskPlan plan, NetworkNamespace inside) throws IOException {
        disconnect(plan, plan.endpoints(), inside);
        disconnectGateway(plan);
    }
    /// Disconnects a task from the gateway bridge. Safe to repeat.
    void disconnectGateway(TaskPlan plan) throws IOException {
        gateway.device().disconnect(plan.gatewayPort());
    }

    /// Makes the veth pairs at the host's bridges match; [OverlayBridge#reconcileVethPairs] handles those of
    /// overlays.
    ///
    /// @param problems receives a sentence for each that cannot be created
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

    /// Creates macvlan and ipvlan interfaces again, which the kernel removes together with their parent.
    private void restoreChildInterfaces(TaskPlan plan, Dataplane.Environment environment, List<String> problems, Deviations findings) {
        List<TaskEndpoint> onParents =
                plan.endpoints().stream().filter(TaskEndpoint::isOnParent).toList();
        if (onParents.isEmpty()) {
            return;
        }
        NetworkNamespace inside =
                new NetworkNamespace(environment.namespacesDirectory().resolve(plan.task().taskId()));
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
            problems.add("%s is not connected to all of its networks: %s".formatted(plan.owner(), failure.getMessage()));
        }
    }

    private record BridgePair(VethPair pair, BridgeDevice bridge) {}
    /// A task's veth pairs at the host's bridges.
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

    /// The bridges in the host's namespace.
    List<BridgeDevice> hostBridges() {
        List<BridgeDevice> devices = new ArrayList<>(bridges.devices());
        devices.add(gateway.device());
        return devices;
    }
}
