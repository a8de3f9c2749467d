package io.panal.network.dataplane;

import io.panal.kernel.netlink.Links;
import io.panal.kernel.system.NetworkNamespace;
import io.panal.network.plan.Cidr;
import io.panal.network.plan.TaskEndpoint;
import io.panal.network.plan.TaskPlan;
import java.net.InetAddress;

/// Describes a veth pair between a bridge and the network namespace of a task or of the host.
///
/// @param owner the label for reports, `task ID` or `node`
/// @param port the name of the bridge end, at most 15 bytes
/// @param taskEnd the end in the namespace
/// @param address the IP address of that end
record VethPair(
        String owner, String port, Links.NamespaceLink taskEnd, InetAddress address, NetworkNamespace namespace) {
    /// Describes the veth pair that connects a task's endpoint to the network's bridge.
    ///
    /// @param endpoint an endpoint on an overlay or on a bridge of this host
    static VethPair of(TaskPlan plan, TaskEndpoint endpoint, Dataplane.Environment environment) {
        return new VethPair(
                plan.owner(),
                plan.port(endpoint),
                endpoint.link(),
                endpoint.address().address(),
                namespace(plan, environment));
    }

    /// Describes the veth pair that connects a task to the gateway bridge.
    static VethPair ofGateway(TaskPlan plan, Cidr address, Dataplane.Environment environment) {
        Links.NamespaceLink taskEnd = Links.NamespaceLink.of(plan.gatewayDevice(), address.address());
        return new VethPair(plan.owner(), plan.gatewayPort(), taskEnd, address.address(), namespace(plan, environment));
    }

    /// Returns the network namespace of the task that `plan` describes.
    private static NetworkNamespace namespace(TaskPlan plan, Dataplane.Environment environment) {
        return new NetworkNamespace(
                environment.namespacesDirectory().resolve(plan.task().taskId()));
    }

    /// Returns the interface name inside the namespace, such as `eth0`.
    String device() {
        return taskEnd.name();
    }
}
