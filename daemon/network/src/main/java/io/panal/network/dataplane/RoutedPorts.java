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

/// The published ports of containers on bridges with the gateway mode `routed`. In a routed address family, a port
/// is open at the container's address instead of the host's address.
///
/// @param open the container ports to accept, with the container addresses
/// @param closed the host ports that serve only the other address family
record RoutedPorts(List<HostPortKey> open, List<RejectedPort> closed) {
    RoutedPorts {
        open = List.copyOf(open);
        closed = List.copyOf(closed);
    }

    /// A host port that rejects connections because, in the gateway mode `routed`, clients must connect to the
    /// container's own address.
    ///
    /// @param ipv6 whether the rejection applies to IPv6 rather than IPv4
    record RejectedPort(HostPortKey port, boolean ipv6) {}

    /// Collects the published ports of the containers on bridges with the gateway mode `routed`.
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

    /// Returns a published port's target port at the container's address; empty for an unsupported protocol.
    private static List<HostPortKey> containerPortKeys(TaskNetwork.HostPort port, InetAddress address) {
        return HostPortKey.of(port.protocol(), port.targetPort(), Cidr.formatAddress(address)).stream()
                .toList();
    }

    /// Returns the task address to which the task's host ports are redirected. If IPv4 is in `routed` mode, this
    /// is the IPv6 address.
    static Optional<InetAddress> dnatAddress(TaskPlan plan, Bridges bridges) {
        return routedAddress(plan, false, bridges).isPresent()
                ? plan.outboundBridgeEndpoint(true).flatMap(endpoint -> endpoint.routableAddress(true))
                : plan.hostPortAddress();
    }

    /// Returns a task's address in the given family if the task's outbound bridge is in `routed` mode, or empty
    /// otherwise.
    private static Optional<InetAddress> routedAddress(TaskPlan plan, boolean ipv6, Bridges bridges) {
        return plan.outboundBridgeEndpoint(ipv6)
                .filter(endpoint -> plan.gatewayAddress().isEmpty() && isRouted(endpoint, ipv6, bridges))
                .flatMap(endpoint -> endpoint.routableAddress(ipv6));
    }

    /// Returns whether an endpoint's bridge network has the gateway mode `routed` (no NAT) for an IP version.
    private static boolean isRouted(TaskEndpoint endpoint, boolean ipv6, Bridges bridges) {
        return bridges.find(endpoint.networkId())
                .filter(bridge -> bridge.traffic().gateway(ipv6).mode() == BridgeNetwork.Mode.ROUTED)
                .isPresent();
    }
}
