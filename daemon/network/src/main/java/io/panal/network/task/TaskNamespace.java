package io.panal.network.task;

import io.panal.kernel.netfilter.Conntrack;
import io.panal.kernel.netlink.Links;
import io.panal.kernel.netlink.Neighbours;
import io.panal.kernel.netlink.Netlink;
import io.panal.kernel.netlink.NetlinkMessage;
import io.panal.kernel.netlink.Routes;
import io.panal.kernel.system.KernelNotifications;
import io.panal.kernel.system.NetworkNamespace;
import io.panal.kernel.system.OpenDescriptor;
import io.panal.network.names.Resolver;
import io.panal.network.plan.Cidr;
import io.panal.network.plan.TaskEndpoint;
import io.panal.network.plan.TaskPlan;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/// Creates, configures and repairs a task's network namespace, and holds the daemon's sockets inside the
/// namespace. Start at [#create].
public final class TaskNamespace implements Closeable {
    /// The interface index of `lo` in every network namespace.
    private static final int LOOPBACK_INDEX = 1;
    private static final int IPV6_HOST_PREFIX_LENGTH = 128;
    /// The number of the routing table for replies to connections that arrived through the ingress network. A
    /// firewall mark selects these packets.
    private static final int MARKED_TABLE = 100;
    /// The name of a task's interface in the ingress network.
    static final String INGRESS_DEVICE = "eth0";
    /// The value of the sysctl `addr_gen_mode` that disables IPv6 link-local addresses.
    private static final String NO_LINK_LOCAL = "1";

    /// The handle through which a thread enters the task's network namespace.
    private final NetworkNamespace namespace;
    /// The netlink socket for nftables and conntrack in the task's namespace.
    private final Netlink netfilter;
    /// The sockets on 127.0.0.11 that receive the task's DNS queries.
    private final Resolver.Sockets resolverSockets;
    /// The subscription to changes of the task's interfaces, addresses and routes.
    private final KernelNotifications notifications;
    /// Detects changes that other programs make to the task's nftables.
    private final TableWatch tables;
    /// The nodes to which this task has a route for replying to connections that entered the swarm there. Each
    /// node is identified by the address in the ingress network.
    private final Set<InetAddress> entryNodes = new HashSet<>();
    /// The additional subnets for which an on-link route has already been added.
    private final Set<Cidr> addedSubnets = new HashSet<>();
    /// Indicates that the task's interfaces, addresses or routes may have changed since the last repair.
    private boolean haveLinksChanged;
    /// Proxies IPv6 connections to programs in the task that listen only on IPv4. Present if the task has an
    /// [extra IPv6 address in the ingress network][Ipv6Aliases].
    private Optional<Ipv6Relay> relay = Optional.empty();

    /// Wraps a namespace and the sockets opened there.
    ///
    /// @param isAdopted whether a previous daemon created the namespace, which the next drift check must then
    ///     compare
    private TaskNamespace(NetworkNamespace namespace, Sockets sockets, boolean isAdopted) throws IOException {
        this.namespace = namespace;
        this.netfilter = sockets.netfilter();
        this.resolverSockets = sockets.resolver();
        this.notifications = sockets.notifications();
        haveLinksChanged = isAdopted;
        tables = new TableWatch(netfilter, isAdopted);
    }

    /// The default routes of a task.
    ///
    /// @param nextHops the gateways, at most 1 per address family
    /// @param isMarked whether the routes use the ingress network, where [ConnectionMarks] marks replies
    /// @param replyRouting the mechanism that routes marked replies
    public record OutboundRoutes(
            List<TaskPlan.NextHop> nextHops, boolean isMarked, ReplyRouting replyRouting, Optional<Ipv6Alias> alias) {}
    /// The task address to which published ports redirect IPv6 clients. The address is
    /// [derived from the task's IPv4 address][Ipv6Aliases].
    ///
    /// @param hop the next hop towards IPv6 clients
    public record Ipv6Alias(InetAddress address, TaskPlan.NextHop hop) {}

    /// The netlink and DNS sockets that are opened inside the task's namespace.
    private record Sockets(
            Netlink route, Netlink netfilter, KernelNotifications notifications, Resolver.Sockets resolver) {
        /// Opens the sockets in the calling thread's namespace. On failure closes all sockets, because an open
        /// socket would keep the namespace alive.
        static Sockets openHere() throws IOException {
            Deque<Closeable> opened = new ArrayDeque<>();
            try {
                Netlink route = Netlink.routeHere();
                opened.push(route);
                // While `lo` is down, a socket bound to 127.0.0.11 would respond from another address.
                route.send(Links.up(LOOPBACK_INDEX));
                Netlink netfilter = Netlink.netfilterHere();
                opened.push(netfilter);
                KernelNotifications notifications = KernelNotifications.ofLinksHere();
                opened.push(notifications);
                Resolver.Sockets resolver = Resolver.Sockets.openHere();
                opened.push(resolver);
                return new Sockets(route, netfilter, notifications, resolver);
            } catch (IOException | RuntimeException failure) {
                for (Closeable socket : opened) {
                    socket.close();
                }
                throw failure;
            }
        }
    }

    /// Creates a network namespace at `path`, connects the task's networks, and configures addresses, routes,
    /// sysctls and DNS redirection. Removes the namespace if the configuration fails.
    public static TaskNamespace create(
            Path path, TaskPlan plan, Connection connection, Optional<OutboundRoutes> outbound) throws IOException {
        Optional<Ipv6Alias> alias = outbound.flatMap(OutboundRoutes::alias);
        NetworkNamespace namespace = new NetworkNamespace(path);
        Sockets sockets = NetworkNamespace.create(path, () -> {
            KernelSettings.writeHere(ipv6Sysctls(plan, alias.isPresent()));
            KernelSettings.writeHere(List.of(
                    new KernelSettings.Setting("ipv6/conf/default/accept_dad", "0"),
                    new KernelSettings.Setting("ipv6/conf/all/accept_dad", "0"),
                    // Accepted sockets keep the mark of
                    // their connection, so that the kernel
                    // need not route each packet again.
                    new KernelSettings.Setting("ipv4/tcp_fwmark_accept", "1"),
                    // All namespaces share the kernel's
                    // conntrack table. By default closed
                    // connections remain there for two
                    // minutes, which makes it slow.
                    new KernelSettings.Setting("netfilter/nf_conntrack_tcp_timeout_time_wait", "10"),
                    // A half-closed client may wait long for the response. With the default timeout of a minute or
                    // two, conntrack would drop the connection's VIP translation.
                    KernelSettings.HALF_CLOSED_TIMEOUT,
                    new KernelSettings.Setting("netfilter/nf_conntrack_tcp_timeout_fin_wait", "900"),
                    new KernelSettings.Setting("ipv4/ip_unprivileged_port_start", "0"),
                    new KernelSettings.Setting("ipv4/ping_group_range", "0 2147483647")));
            return Sockets.openHere();
        });
        TaskNamespace created = new TaskNamespace(namespace, sockets, false);
        try (Netlink route = sockets.route();
                OpenDescriptor here = created.namespace.open()) {
            connection.connect(here);
            configureAddressesAndRoutes(route, plan, outbound);
            ServiceTable.redirectDns(created.netfilter, created.resolverSockets);
            if (outbound.filter(OutboundRoutes::isMarked).isPresent()) {
                ConnectionMarks.writeTable(created.netfilter);
            }
            if (outbound.filter(routes -> routes.isMarked() && routes.replyRouting() == ReplyRouting.HOOK)
                    .isPresent()) {
                ReplyRouting.addHook(created.netfilter, INGRESS_DEVICE);
            }
            if (alias.isPresent()) {
                created.relay =
                        Optional.of(Ipv6Relay.open(namespace, alias.get().address()));
                created.relay.get().writeTable(created.netfilter);
            }
            created.notifications.hasChanged();
            return created;
        } catch (IOException | RuntimeException failure) {
            created.remove();
            throw failure;
        }
    }

    /// A callback that creates a task's network interfaces in a namespace.
    @FunctionalInterface
    public interface Connection {
        /// Creates the interfaces that connect the given namespace to the task's networks.
        void connect(OpenDescriptor namespace) throws IOException;
    }

    /// Opens a namespace that a previous daemon created, and redirects the task's DNS queries to this daemon.
    public static TaskNamespace adopt(Path path) throws IOException {
        NetworkNamespace namespace = new NetworkNamespace(path);
        Sockets sockets = namespace.enter(Sockets::openHere);
        sockets.route().close();
        TaskNamespace adopted = new TaskNamespace(namespace, sockets, true);
        try {
            ServiceTable.redirectDns(adopted.netfilter, adopted.resolverSockets);
            // Conntrack entries of repeated queries from one port would still lead
            // to the earlier daemon's sockets.
            Conntrack.delete(adopted.netfilter, Conntrack.listByServer(adopted.netfilter, Resolver.ADDRESS::equals));
            return adopted;
        } catch (IOException | RuntimeException failure) {
            adopted.close();
            throw failure;
        }
    }

    /// Connects a running task to additional networks, without changing existing interfaces.
    public void reconnect(TaskPlan plan, Connection connection, Optional<OutboundRoutes> outbound) throws IOException {
        try (Netlink route = Netlink.route(namespace);
                OpenDescriptor here = namespace.open()) {
            namespace.enter(() -> {
                KernelSettings.writeHere(ipv6Sysctls(
                        plan, outbound.flatMap(OutboundRoutes::alias).isPresent()));
                return plan;
            });
            connection.connect(here);
            configureAddressesAndRoutes(route, plan, outbound);
        }
    }

    /// Lets IPv6 clients reach the task's published ports: configures the derived IPv6 address (the alias), routes
    /// and relay, unless this daemon has already done so.
    ///
    /// @param wereReenabled whether aliases are enabled again after an interruption, in which the kernel dropped
    ///     the routes
    public void configureAlias(OutboundRoutes routes, boolean wereReenabled) throws IOException {
        boolean wasConfigured = relay.isPresent();
        if (routes.alias().isEmpty() || (wasConfigured && !wereReenabled)) {
            return;
        }
        Ipv6Alias alias = routes.alias().get();
        enableIpv6(alias);
        if (!wasConfigured) {
            relay = Optional.of(Ipv6Relay.open(namespace, alias.address()));
        }
        relay.orElseThrow().writeTable(netfilter);
        try (Netlink route = Netlink.route(namespace)) {
            // If the interface is down, the next comparison repairs it together
            // with the alias.
            boolean isUp = Links.find(route, alias.hop().device())
                    .filter(Links.Link::up)
                    .isPresent();
            if (isUp
                    && (wasConfigured
                            || Routes.addresses(route).stream()
                                    .noneMatch(address -> address.address().equals(alias.address())))) {
                route.send(aliasRequests(route, alias, routes.isMarked()));
            }
        }
    }

    /// Enables IPv6 on the interface through which IPv6 clients reach the task. The interface gets no link-local
    /// address.
    private void enableIpv6(Ipv6Alias alias) throws IOException {
        String device = "ipv6/conf/" + alias.hop().device();
        boolean _ = namespace.enter(() -> {
            KernelSettings.writeHere(List.of(
                    new KernelSettings.Setting(device + "/addr_gen_mode", NO_LINK_LOCAL),
                    new KernelSettings.Setting(device + "/disable_ipv6", "0")));
            return true;
        });
    }

    /// Returns the sysctls that enable or disable IPv6 in a task. As in Docker, IPv6 is disabled if no network has
    /// IPv6. The exception is a task with an extra IPv6 address (alias) for IPv6 clients of published ports.
    private static List<KernelSettings.Setting> ipv6Sysctls(TaskPlan plan, boolean hasAlias) {
        String off = plan.isIpv4Only() && !hasAlias ? "1" : "0";
        KernelSettings.Setting setting = new KernelSettings.Setting("ipv6/conf/default/disable_ipv6", off);
        return plan.isIpv4Only() && hasAlias
                ? List.of(new KernelSettings.Setting("ipv6/conf/default/addr_gen_mode", NO_LINK_LOCAL), setting)
                : List.of(setting);
    }

    /// Returns the netlink requests that give a task an extra IPv6 address, through which IPv6 clients reach
    /// published ports. Includes a permanent neighbour entry for the next hop.
    ///
    /// The address is assigned to `lo`, because on any other interface the kernel would announce the address to
    /// all neighbours.
    private static List<NetlinkMessage> aliasRequests(Netlink route, Ipv6Alias alias, boolean isMarked)
            throws IOException {
        int index = Links.require(route, alias.hop().device()).index();
        InetAddress hop = alias.hop().gateway();
        List<NetlinkMessage> messages = new ArrayList<>();
        messages.add(Ipv6Relay.localRoute());
        messages.add(Routes.addAddress(LOOPBACK_INDEX, alias.address(), IPV6_HOST_PREFIX_LENGTH));
        messages.add(Neighbours.addNeighbour(index, hop));
        messages.add(Routes.withSource(alias.address(), Routes.defaultRoute(hop, index)));
        if (isMarked) {
            messages.add(Routes.withSource(alias.address(), Routes.defaultRoute(hop, index, MARKED_TABLE)));
            messages.add(Routes.anyMarkRule(true, MARKED_TABLE));
        }
        return messages;
    }

    /// Returns the sockets that receive the task's DNS queries.
    public Resolver.Sockets resolverSockets() {
        return resolverSockets;
    }

    /// Returns the handle through which a thread can enter the task's network namespace.
    public NetworkNamespace namespace() {
        return namespace;
    }

    /// Returns the netlink socket for nf_tables and conntrack in this namespace.
    public Netlink netfilter() {
        return netfilter;
    }

    /// Brings a task's interfaces up, and adds the IP addresses, on-link routes and default routes.
    private static void configureAddressesAndRoutes(Netlink route, TaskPlan plan, Optional<OutboundRoutes> outbound)
            throws IOException {
        List<NetlinkMessage> messages = new ArrayList<>();
        for (TaskEndpoint endpoint : plan.endpoints()) {
            int index = Links.require(route, endpoint.device()).index();
            messages.add(Links.up(index));
            endpoint.addresses()
                    .forEach(address -> messages.add(Routes.addAddress(index, address.address(), address.prefix())));
            for (Cidr subnet : endpoint.onLinkSubnets()) {
                endpoint.addresses().stream()
                        .filter(address -> address.isIpv6() == subnet.isIpv6())
                        .findFirst()
                        .ifPresent(address -> messages.add(
                                Routes.connectedRoute(index, address.address(), subnet.address(), subnet.prefix())));
            }
        }
        if (plan.gatewayAddress().isPresent()) {
            Cidr source = plan.gatewayAddress().get();
            int index = Links.require(route, plan.gatewayDevice()).index();
            messages.add(Links.up(index));
            messages.add(Routes.addAddress(index, source.address(), source.prefix()));
        }
        if (outbound.isPresent()) {
            OutboundRoutes routes = outbound.get();
            if (routes.isMarked()) {
                messages.add(EntryAddresses.localRoute());
            }
            for (TaskPlan.NextHop hop : routes.nextHops()) {
                int index = Links.require(route, hop.device()).index();
                messages.add(Routes.defaultRoute(hop.gateway(), index));
                if (routes.isMarked()) {
                    messages.add(Routes.defaultRoute(hop.gateway(), index, MARKED_TABLE));
                    messages.add(Routes.anyMarkRule(false, MARKED_TABLE));
                }
            }
            if (routes.alias().isPresent()) {
                messages.addAll(aliasRequests(route, routes.alias().get(), routes.isMarked()));
            }
        }
        route.send(messages);
    }

    /// Returns whether any program has changed the namespace's interfaces or nf_tables since the last
    /// reconciliation.
    public boolean hasChanged() throws IOException {
        haveLinksChanged |= notifications.hasChanged();
        boolean haveTablesChanged = tables.hasChanged();
        return haveLinksChanged || haveTablesChanged;
    }

    /// Detects and repairs drift in the interfaces and nf_tables tables of a task's network namespace. Skips the
    /// table for service load balancing.
    ///
    /// Routes are repaired only together with an interface, because a task may be allowed to change routes.
    ///
    /// @return whether the tables were checked; the caller must then check the load balancing table too
    public boolean reconcile(TaskPlan plan, Optional<OutboundRoutes> outbound, Deviations findings) throws IOException {
        if (!hasChanged() && !findings.isThorough()) {
            return false;
        }
        reconcileInterfaces(plan, outbound, findings);
        reconcileTable(
                plan, ServiceTable.DNS_TABLE, netlink -> ServiceTable.redirectDns(netlink, resolverSockets), findings);
        if (outbound.filter(OutboundRoutes::isMarked).isPresent()) {
            reconcileTable(plan, ConnectionMarks.TABLE, ConnectionMarks::writeTable, findings);
        }
        if (outbound.filter(routes -> routes.isMarked() && routes.replyRouting() == ReplyRouting.HOOK)
                .isPresent()) {
            reconcileTable(
                    plan, ReplyRouting.TABLE_ID, netlink -> ReplyRouting.addHook(netlink, INGRESS_DEVICE), findings);
        }
        if (relay.isPresent()) {
            reconcileTable(plan, Ipv6Relay.TABLE, relay.get()::writeTable, findings);
        }
        if (findings.shouldRepair()) {
            haveLinksChanged = notifications.hasChanged();
            tables.reset();
        }
        return true;
    }

    /// Compares one of the task's nftables tables with the output of `writer`, and rewrites a differing table if
    /// repairs are enabled.
    private void reconcileTable(TaskPlan plan, TableCheck.Table table, TableCheck.Writer writer, Deviations findings)
            throws IOException {
        Optional<String> difference = findings.tables().difference(netfilter, table, writer);
        if (difference.isPresent()
                && findings.report(plan.owner(), table.displayName(), difference.get(), TableCheck.AS_WRITTEN)) {
            writer.write(netfilter);
        }
    }

    /// Reports the task's interfaces that are down or lack an address, and restores addresses and routes if
    /// repairs are enabled.
    private void reconcileInterfaces(TaskPlan plan, Optional<OutboundRoutes> outbound, Deviations findings)
            throws IOException {
        try (Netlink route = Netlink.route(namespace)) {
            List<Routes.LinkAddress> existing = Routes.addresses(route);
            boolean needsRepair = false;
            boolean isComplete = true;
            for (Map.Entry<String, List<Cidr>> device :
                    addressesByInterface(plan, outbound).entrySet()) {
                Optional<Links.Link> link = Links.find(route, device.getKey());
                Optional<String> wrong =
                        link.flatMap(found -> findInterfaceProblem(found, device.getValue(), existing));
                isComplete &= link.isPresent();
                if (wrong.isPresent()) {
                    needsRepair |= findings.report(
                            plan.owner(),
                            "interface " + device.getKey(),
                            wrong.get(),
                            describeDesiredInterface(device.getValue()));
                }
            }
            if (needsRepair && isComplete) {
                Optional<Ipv6Alias> alias = outbound.flatMap(OutboundRoutes::alias);
                if (alias.isPresent()) {
                    enableIpv6(alias.get());
                }
                configureAddressesAndRoutes(route, plan, outbound);
                entryNodes.clear();
                addedSubnets.clear();
            }
        }
    }

    /// Formats an interface's desired state for a drift report, such as `up with 10.0.0.5/24`.
    private static String describeDesiredInterface(List<Cidr> addresses) {
        return "up with " + addresses.stream().map(Cidr::toString).collect(Collectors.joining(", "));
    }

    /// Returns a description if an interface is down or lacks a desired address.
    private static Optional<String> findInterfaceProblem(
            Links.Link link, List<Cidr> addresses, List<Routes.LinkAddress> existing) {
        if (!link.up()) {
            return Optional.of("down");
        }
        return addresses.stream()
                .filter(address -> existing.stream()
                        .noneMatch(assigned -> assigned.link() == link.index()
                                && assigned.address().equals(address.address())))
                .map(address -> "without address " + address)
                .findFirst();
    }

    /// Returns the IP addresses that each of a task's interfaces should have, by interface name.
    private static Map<String, List<Cidr>> addressesByInterface(TaskPlan plan, Optional<OutboundRoutes> outbound) {
        Map<String, List<Cidr>> devices = new LinkedHashMap<>();
        plan.endpoints().forEach(endpoint -> devices.put(endpoint.device(), endpoint.addresses()));
        plan.gatewayAddress().ifPresent(address -> devices.put(plan.gatewayDevice(), List.of(address)));
        outbound.flatMap(OutboundRoutes::alias)
                .ifPresent(alias -> devices.put("lo", List.of(new Cidr(alias.address(), IPV6_HOST_PREFIX_LENGTH))));
        return devices;
    }

    /// Routes a task's replies back through the node on which each ingress connection arrived; see
    /// [ReplyRouting#ROUTES]. Maintains a default route per node, in a routing table numbered by the node's packet
    /// mark.
    ///
    /// @param desired the ingress addresses of all nodes; addresses of other endpoints are harmless
    public void reconcileReplyRoutes(Set<InetAddress> desired) throws IOException {
        Set<InetAddress> removed = new HashSet<>(entryNodes);
        removed.removeAll(desired);
        Set<InetAddress> added = new HashSet<>(desired);
        added.removeAll(entryNodes);
        if (removed.isEmpty() && added.isEmpty()) {
            return;
        }
        try (Netlink route = Netlink.route(namespace)) {
            int index = Links.require(route, INGRESS_DEVICE).index();
            for (InetAddress entry : added) {
                int mark = markOf(entry);
                route.send(Routes.defaultRoute(entry, index, mark), Routes.markRule(false, mark, mark));
            }
            for (InetAddress entry : removed) {
                route.send(Routes.removeMarkRule(false, markOf(entry), markOf(entry)));
            }
        }
        entryNodes.addAll(added);
        entryNodes.removeAll(removed);
    }

    /// Adds on-link routes to the other IPv4 subnets of an endpoint's network. Idempotent.
    public void addSubnets(TaskEndpoint endpoint, List<Cidr> subnets) throws IOException {
        InetAddress source = endpoint.address().address();
        for (Cidr subnet : subnets) {
            if (!subnet.contains(source) && !addedSubnets.contains(subnet)) {
                try (Netlink route = Netlink.route(namespace)) {
                    int index = Links.require(route, endpoint.device()).index();
                    route.send(Routes.connectedRoute(index, source, subnet.address(), subnet.prefix()));
                }
                addedSubnets.add(subnet);
            }
        }
    }

    /// Returns the packet mark (fwmark) that identifies the node through which a connection arrived, for policy
    /// routing. The mark is that node's ingress address as an integer in native byte order.
    private static int markOf(InetAddress entry) {
        return ByteBuffer.wrap(entry.getAddress())
                .order(ByteOrder.nativeOrder())
                .getInt();
    }

    /// Closes the sockets and deletes the namespace. The caller removes the veth pairs.
    void remove() throws IOException {
        close();
        namespace.remove();
    }

    @Override
    public void close() throws IOException {
        try (resolverSockets;
                notifications;
                netfilter) {
            if (relay.isPresent()) {
                relay.get().close();
            }
        }
    }
}
