package io.panal.network.dataplane;

import io.panal.kernel.netlink.Links;
import io.panal.kernel.netlink.Neighbours;
import io.panal.kernel.netlink.Netlink;
import io.panal.kernel.netlink.Routes;
import io.panal.network.plan.Cidr;
import io.panal.network.plan.OverlayNetwork;
import io.panal.network.plan.TaskPlan;
import io.panal.network.task.Deviations;
import io.panal.network.task.Ipv6Aliases;
import io.panal.network.task.KernelSettings;
import java.io.IOException;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// Makes tasks' [IPv6 aliases][Ipv6Aliases] reachable from the host: through `panal_ingress` for all tasks in the
/// ingress network, and through `panal_gwbridge` for local tasks with host ports.
final class Ipv6AliasRoutes {
    private final Netlink host;
    private final KernelSettings settings;
    private final Ipv6Forwarding forwarding;
    /// The alias addresses that have neighbour entries, by interface name.
    private final Map<String, Set<InetAddress>> configuredNeighbours = new HashMap<>();

    /// The ingress subnets whose alias routes have been added, by interface index.
    private Map<Integer, List<Cidr>> routedSubnets = Map.of();

    Ipv6AliasRoutes(Netlink host, KernelSettings settings, Ipv6Forwarding forwarding) {
        this.host = host;
        this.settings = settings;
        this.forwarding = forwarding;
    }

    /// Configures IPv6 addresses, routes and neighbour entries on `panal_ingress` and `panal_gwbridge`. Changes
    /// nothing if the ingress network has no IPv6 aliases.
    ///
    /// @param gateway the gateway bridge's address; empty without a gateway bridge
    void reconcile(Optional<OverlayNetwork> ingress, Optional<Cidr> gateway, List<TaskPlan> plans, Deviations findings)
            throws IOException {
        if (ingress.filter(Ipv6Aliases::hasAliases).isEmpty()) {
            settings.stopWatching(ipv6Sysctls(HostTable.INGRESS));
            settings.stopWatching(ipv6Sysctls(HostTable.GATEWAY));
            return;
        }
        forwarding.reconcile(findings);
        OverlayNetwork mesh = ingress.get();
        if (mesh.hostAddress().isPresent()) {
            Cidr hostAddress = Cidr.of(mesh.hostAddress().get());
            Set<InetAddress> endpoints = new HashSet<>();
            mesh.peers().forEach(peer -> endpoints.add(InetAddress.ofLiteral(peer.ip())));
            plans.stream()
                    .flatMap(plan -> plan.endpointOn(mesh.id()).stream())
                    .forEach(endpoint -> endpoints.add(endpoint.address().address()));
            endpoints.remove(hostAddress.address());
            reconcileDevice(HostTable.INGRESS, hostAddress, endpoints, findings);
            if (findings.shouldRepair()) {
                addRoutes(hostAddress, mesh.otherSubnets());
            }
        }
        if (gateway.isPresent()) {
            Set<InetAddress> endpoints = new HashSet<>();
            plans.stream()
                    .filter(plan -> !plan.task().hostPorts().isEmpty())
                    .flatMap(plan -> plan.gatewayAddress().stream())
                    .forEach(address -> endpoints.add(address.address()));
            reconcileDevice(HostTable.GATEWAY, gateway.get(), endpoints, findings);
        }
    }

    /// Adds routes to the IPv6 aliases of the additional ingress subnets. The kernel adds only the route to the
    /// subnet of the host's own alias.
    private void addRoutes(Cidr hostAddress, List<Cidr> subnets) throws IOException {
        Optional<Links.Link> link = subnets.isEmpty() ? Optional.empty() : Links.find(host, HostTable.INGRESS);
        if (link.isEmpty() || routedSubnets.equals(Map.of(link.get().index(), subnets))) {
            return;
        }
        for (Cidr subnet : subnets) {
            Cidr aliases = Ipv6Aliases.of(subnet);
            host.send(Routes.connectedRoute(
                    link.get().index(), Ipv6Aliases.of(hostAddress.address()), aliases.address(), aliases.prefix()));
        }
        routedSubnets = Map.of(link.get().index(), subnets);
    }

    /// Adds the host's neighbour entry for the IPv6 alias of a new local task in the ingress network.
    void addTask(InetAddress task) throws IOException {
        Optional<Links.Link> link = Links.find(host, HostTable.INGRESS);
        if (link.isPresent()) {
            InetAddress alias = Ipv6Aliases.of(task);
            host.send(Neighbours.addNeighbour(link.get().index(), alias));
            Optional.ofNullable(configuredNeighbours.get(HostTable.INGRESS)).ifPresent(others -> others.add(alias));
        }
    }

    /// Gives an interface the host's IPv6 alias, and a permanent neighbour entry for each endpoint, because tasks
    /// do not respond to neighbour discovery for aliases.
    private void reconcileDevice(String device, Cidr hostAddress, Set<InetAddress> endpoints, Deviations findings)
            throws IOException {
        Optional<Links.Link> link = Links.find(host, device);
        if (link.isPresent()) {
            settings.reconcile(ipv6Sysctls(device), false, findings);
            HostDevice withAlias = new HostDevice("node", device, List.of(Ipv6Aliases.of(hostAddress)));
            withAlias.reconcile(host, HostDevice.KernelState.of(host), findings);
            Set<InetAddress> aliases = new HashSet<>();
            endpoints.forEach(address -> aliases.add(Ipv6Aliases.of(address)));
            reconcileNeighbours(link.get(), aliases, findings);
        }
    }

    /// Updates an interface's neighbour entries to the given aliases. Reports a missing entry only if previously
    /// configured, because tasks start and stop between two checks.
    private void reconcileNeighbours(Links.Link link, Set<InetAddress> aliases, Deviations findings)
            throws IOException {
        NeighbourEntries entries = new NeighbourEntries(host, "node");
        Set<InetAddress> before = configuredNeighbours.getOrDefault(link.name(), aliases);
        if (findings.isDeep()) {
            entries.reconcileNeighbours(link.index(), before, findings);
        }
        if (findings.shouldRepair()) {
            if (!findings.isDeep() || !before.equals(aliases)) {
                entries.reconcileNeighbours(link.index(), aliases, Deviations.forUpdate());
            }
            configuredNeighbours.put(link.name(), aliases);
        }
    }

    /// Returns the sysctls that enable IPv6 on an interface without duplicate address detection and router
    /// advertisements, because only Panal assigns addresses there.
    private static List<KernelSettings.Setting> ipv6Sysctls(String device) {
        String prefix = "ipv6/conf/" + device;
        return List.of(
                new KernelSettings.Setting(prefix + "/accept_dad", "0"),
                new KernelSettings.Setting(prefix + "/accept_ra", "0"),
                new KernelSettings.Setting(prefix + "/disable_ipv6", "0"));
    }
}
