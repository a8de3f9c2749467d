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

/// Configures the host's routes for forwarding IPv6 clients to tasks, at the tasks'
/// [derived IPv6 addresses][Ipv6Aliases]. Tasks in the ingress network are reached through `panal_ingress`, and
/// local tasks with host ports through `panal_gwbridge`.
final class Ipv6AliasRoutes {
    /// The rtnetlink socket in the host's network namespace.
    private final Netlink host;
    /// Sets the sysctls that enable IPv6 on Panal's interfaces.
    private final KernelSettings settings;
    /// Enables IPv6 forwarding on the host.
    private final Ipv6Forwarding forwarding;
    /// The tasks' derived IPv6 addresses that already have an entry in the host's neighbour table, by interface
    /// name.
    private final Map<String, Set<InetAddress>> configuredNeighbours = new HashMap<>();

    /// The ingress subnets for which the host already has routes to the tasks' derived IPv6 addresses, by
    /// interface index.
    private Map<Integer, List<Cidr>> routedSubnets = Map.of();

    Ipv6AliasRoutes(Netlink host, KernelSettings settings, Ipv6Forwarding forwarding) {
        this.host = host;
        this.settings = settings;
        this.forwarding = forwarding;
    }

    /// Sets up the host to forward IPv6 clients of published ports to tasks. Configures IPv6 addresses, routes and
    /// neighbour entries on `panal_ingress` and `panal_gwbridge`. Changes nothing if the ingress network's tasks
    /// have no extra IPv6 addresses for this purpose.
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

    /// Makes tasks in the additional ingress subnets reachable over IPv6. Adds a route to the IPv6 range derived
    /// from each IPv4 subnet. The kernel adds a route only for the subnet of the host's own address.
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

    /// Makes a new local task in the ingress network reachable from the host over IPv6. Adds a neighbour entry for
    /// the task's IPv6 alias, an address derived from the task's IPv4 address.
    void addTask(InetAddress task) throws IOException {
        Optional<Links.Link> link = Links.find(host, HostTable.INGRESS);
        if (link.isPresent()) {
            InetAddress alias = Ipv6Aliases.of(task);
            host.send(Neighbours.addNeighbour(link.get().index(), alias));
            Optional.ofNullable(configuredNeighbours.get(HostTable.INGRESS)).ifPresent(others -> others.add(alias));
        }
    }

    /// Lets the host reach tasks through this interface at the extra IPv6 addresses that serve published ports.
    /// Adds the host's own such address to the interface. Also adds a permanent neighbour entry for each task,
    /// because tasks ignore neighbour discovery for these addresses.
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

    /// Makes the tasks' extra IPv6 addresses for published ports (`aliases`) reachable, by updating an interface's
    /// neighbour entries. Reports a missing entry only if previously configured, because tasks start and stop
    /// between two checks.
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
