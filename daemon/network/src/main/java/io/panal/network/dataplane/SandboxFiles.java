package io.panal.network.dataplane;

import io.panal.kernel.netlink.Links;
import io.panal.network.plan.Cidr;
import io.panal.network.plan.TaskEndpoint;
import io.panal.network.plan.TaskNetwork;
import io.panal.network.plan.TaskPlan;
import io.panal.network.task.TaskNamespace;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Builds a task's [Sandbox]: the `resolv.conf`, the `/etc/hosts` lines and the list of interfaces.
final class SandboxFiles {
    /// The address of the embedded DNS server, for a container's `resolv.conf`.
    private static final String RESOLVER = "127.0.0.11";

    private SandboxFiles() {}

    /// Builds a task's `resolv.conf`, `/etc/hosts` lines and interface list; `search` holds the host's DNS search
    /// domains.
    static Sandbox sandbox(
            TaskPlan plan, Path namespace, Optional<TaskNamespace.OutboundRoutes> outbound, List<String> search) {
        return new Sandbox(
                plan.task().taskId(),
                namespace,
                resolvConf(plan.task().names(), search),
                hostsFileLines(plan, outbound),
                endpoints(plan, outbound));
    }

    /// Builds a container's `/etc/resolv.conf`, which points to the embedded DNS server.
    private static String resolvConf(TaskNetwork.Names names, List<String> hostSearch) {
        List<String> search = names.search().isEmpty() ? hostSearch : names.search();
        Stream<String> options = names.options().stream().anyMatch(option -> option.startsWith("ndots:"))
                ? names.options().stream()
                : Stream.concat(names.options().stream(), Stream.of("ndots:0"));
        StringBuilder text = new StringBuilder("nameserver " + RESOLVER + "\n");
        if (!search.isEmpty()) {
            text.append("search ").append(String.join(" ", search)).append('\n');
        }
        return text.append("options ")
                .append(options.collect(Collectors.joining(" ")))
                .append('\n')
                .toString();
    }

    /// Builds a container's `/etc/hosts` lines for `--add-host` and for the container's own host name.
    private static List<String> hostsFileLines(TaskPlan plan, Optional<TaskNamespace.OutboundRoutes> outbound) {
        // The next hop is the host, except on macvlan and ipvlan networks.
        Optional<String> host = outbound.map(routes -> routes.nextHops().getFirst())
                .filter(hop -> plan.endpoints().stream()
                        .noneMatch(endpoint ->
                                endpoint.isOnParent() && endpoint.device().equals(hop.device())))
                .map(hop -> Cidr.formatAddress(hop.gateway()));
        Stream<String> ownLines = plan.hostnameAddresses().stream()
                .filter(address -> !address.address().isLinkLocalAddress())
                .map(address -> Cidr.formatAddress(address.address()) + "\t"
                        + withShortName(plan.task().hostname()));
        return Stream.concat(HostGateway.substitute(host, plan.task().names().extraHosts()).stream(), ownLines)
                .toList();
    }

    /// Returns the host name for an `/etc/hosts` line, followed by the short name if the host name has a domain.
    private static String withShortName(String hostname) {
        int dot = hostname.indexOf('.');
        return dot > 0 ? hostname + " " + hostname.substring(0, dot) : hostname;
    }

    /// Describes all network interfaces of a container, including the interface on the gateway bridge.
    private static List<Sandbox.Endpoint> endpoints(TaskPlan plan, Optional<TaskNamespace.OutboundRoutes> outbound) {
        List<Sandbox.Endpoint> endpoints = new ArrayList<>();
        for (TaskEndpoint endpoint : plan.endpoints()) {
            String hop = endpoint.local().isPresent() ? gateway(endpoint, false) : nextHop(endpoint.device(), outbound);
            endpoints.add(endpoint(endpoint, hop));
        }
        plan.gatewayAddress()
                .ifPresent(address ->
                        endpoints.add(endpoint(Sandbox.GATEWAY_NETWORK, plan.gatewayDevice(), address, outbound)));
        return endpoints;
    }

    /// Describes a container interface's addresses and MAC; `hop` is the IPv4 gateway, or empty.
    private static Sandbox.Endpoint endpoint(TaskEndpoint endpoint, String hop) {
        Optional<Sandbox.Ipv6> ipv6 = endpoint.addresses().stream()
                .filter(address -> address.isIpv6() && !address.address().isLinkLocalAddress())
                .findFirst()
                .map(address -> new Sandbox.Ipv6(address.toString(), gateway(endpoint, true)));
        return new Sandbox.Endpoint(
                endpoint.networkId(),
                endpoint.device(),
                endpoint.address().isIpv6() ? "" : endpoint.address().toString(),
                // An ipvlan interface has its parent's MAC.
                endpoint.isChildOfKind(Links.ChildType.IPVLAN)
                        ? ""
                        : endpoint.link().mac(),
                hop,
                ipv6);
    }

    /// Returns an interface's IPv4 or IPv6 gateway address; an empty string if there is none.
    private static String gateway(TaskEndpoint endpoint, boolean ipv6) {
        return endpoint.gateway(ipv6).map(Cidr::formatAddress).orElse("");
    }

    /// Returns the gateway of a container's default route on an interface; an empty string if there is none.
    private static String nextHop(String device, Optional<TaskNamespace.OutboundRoutes> outbound) {
        return outbound.stream()
                .flatMap(routes -> routes.nextHops().stream())
                .filter(hop -> hop.device().equals(device))
                .map(hop -> hop.gateway().getHostAddress())
                .findFirst()
                .orElse("");
    }

    /// Describes an IPv4-only container interface whose MAC is derived from the address.
    private static Sandbox.Endpoint endpoint(
            String networkId, String device, Cidr address, Optional<TaskNamespace.OutboundRoutes> outbound) {
        String mac = Links.NamespaceLink.of(device, address.address()).mac();
        return new Sandbox.Endpoint(networkId, device, address.toString(), mac, nextHop(device, outbound));
    }
}
