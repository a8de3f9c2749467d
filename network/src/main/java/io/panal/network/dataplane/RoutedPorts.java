package io.panal.network.dataplane;

import io.panal.network.plan.BridgeNetwork;
import io.panal.network.plan.Cidr;
import io.panal.network.plan.HostPortKey;
import io.panal.network.plan.TaskEndpoint;
import io.panal.network.plan.TaskNetwork;
import io.panal.network.plan.TaskPlan;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The published ports of containers on bridges in the gateway mode `routed`. In such a family of addresses a port
/// is open at the container's own address, and not at the host's.
///
/// @param open ports of containers, with their addresses
/// @param closed ports of this host that serve only the other family
record RoutedPorts(List<HostPortKey> open, List<RejectedPort> closed) {
    RoutedPorts {
        open = List.copyOf(open);
        closed = List.copyOf(closed);
    }

    record RejectedPort(HostPortKey port, boolean ipv6) {}

    static RoutedPorts of(List<TaskPlan> tasks, Bridges bridges) {
        List<HostPortKey> open = new ArrayList<>();
        List<RejectedPort> closed = new ArrayList<>();
        for (TaskPlan plan : tasks) {
            for (boolean ipv6 : List.of(false, true)) {
                Optional<InetAddress> routed = routedAddress(plan, ipv6, bridges);
                if (routed.isEmpty()) {
                    continue;
                }
                plan.task().hostPorts().stream()
                        .filter(port -> port.servesFamily(ipv6))
                        .forEach(port -> {
                            open.addAll(containerPortKeys(port, routed.get()));
                            HostPortKey.of(port).ifPresent(key -> closed.add(new RejectedPort(key, ipv6)));
                        });
            }
        }
        return new RoutedPorts(open, closed);
    }

    private static List<HostPortKey> containerPortKeys(TaskNetwork.HostPort port, InetAddress address) {
        return HostPortKey.of(port.protocol(), port.targetPort(), Cidr.formatAddress(address)).stream()
                .toList();
    }

    /// The address to which the host's ports of a task lead: its IPv6 address if its IPv4 address is routed.
    static Optional<InetAddress> dnatAddress(TaskPlan plan, Bridges bridges) {
        return routedAddress(plan, false, bridges).isPresent()
                ? plan.outboundBridgeEndpoint(true).flatMap(endpoint -> endpoint.routableAddress(true))
                : plan.hostPortAddress();
    }

    private static Optional<InetAddress> routedAddress(TaskPlan plan, boolean ipv6, Bridges bridges) {
        return plan.outboundBridgeEndpoint(ipv6)
                .filter(endpoint -> plan.gatewayAddress().isEmpty() && isRouted(endpoint, ipv6, bridges))
                .flatMap(endpoint -> endpoint.routableAddress(ipv6));
    }

    private static boolean isRouted(TaskEndpoint endpoint, boolean ipv6, Bridges bridges) {
        return bridges.find(endpoint.networkId())
                .filter(bridge -> bridge.traffic().gateway(ipv6).mode() == BridgeNetwork.Mode.ROUTED)
                .isPresent();
    }
}
