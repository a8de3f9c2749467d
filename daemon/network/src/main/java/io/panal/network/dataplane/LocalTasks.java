package io.panal.network.dataplane;

import io.panal.kernel.netfilter.Protocol;
import io.panal.network.names.NameTable;
import io.panal.network.names.Resolver;
import io.panal.network.names.SavedDnsNames;
import io.panal.network.names.UpstreamServers;
import io.panal.network.plan.Cidr;
import io.panal.network.plan.HostNetwork;
import io.panal.network.plan.HostPortKey;
import io.panal.network.plan.NetworkState;
import io.panal.network.plan.OverlayNetwork;
import io.panal.network.plan.ServiceBackends;
import io.panal.network.plan.TaskEndpoint;
import io.panal.network.plan.TaskNetwork;
import io.panal.network.plan.TaskPlan;
import io.panal.network.task.BackendChains;
import io.panal.network.task.Deviations;
import io.panal.network.task.Ipv6Aliases;
import io.panal.network.task.ReplyRouting;
import io.panal.network.task.ServiceTable;
import io.panal.network.task.TableCheck;
import io.panal.network.task.TaskNamespace;
import java.io.Closeable;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Tracks the tasks attached to networks on this node, and keeps each task's service load balancing and DNS names
/// up to date.
final class LocalTasks implements Closeable {
    /// The embedded DNS server that containers reach at 127.0.0.11.
    private final Resolver resolver;
    /// The mechanism that sends a task's replies back through the node where the connection arrived.
    private final ReplyRouting replyRouting;
    /// The tasks whose network namespaces are ready, by task ID.
    private final Map<String, Task> tasks = new LinkedHashMap<>();
    /// The plans of the tasks whose namespaces are still being created, by task ID.
    private final Map<String, TaskPlan> preparing = new HashMap<>();
    /// Computes the backends of each service's virtual IP, for load balancing.
    private final VirtualAddresses services = new VirtualAddresses();
    /// Terminates connections to removed tasks, and deletes stale conntrack entries.
    private final StaleConnectionCleaner connectionCleaner = new StaleConnectionCleaner();
    /// The current DNS records of services and containers.
    private NameTable names = NameTable.EMPTY;
    /// The task behind each IP address at the previous reconciliation, kept to detect removed tasks.
    private Map<Endpoint, EndpointOwner> lastEndpoints = Map.of();
    /// Records that the one-time search for stale connections after a daemon restart has run. The search finds
    /// earlier connections to endpoints that no longer exist.
    private boolean hasCheckedInheritedConnections;

    /// The previous daemon's DNS records, which are served until the first desired state arrives.
    private SavedDnsNames previousNames;

    LocalTasks(Resolver resolver, ReplyRouting replyRouting, SavedDnsNames previousNames) {
        this.previousNames = previousNames;
        resolver.setNames(names.withSavedNames(previousNames));
        this.resolver = resolver;
        this.replyRouting = replyRouting;
    }

    /// An attached task's network plan, open namespace and load-balancing table.
    private record Task(TaskPlan plan, TaskNamespace namespace, ServiceTable services) {
        /// Returns a handle for the conntrack table in the task's network namespace.
        StaleConnectionCleaner.ConntrackTable conntrackTable() {
            return new StaleConnectionCleaner.ConntrackTable(namespace.netfilter(), namespace.namespace(), false);
        }
    }

    /// Returns a task's network plan, or empty unless the task is fully attached.
    Optional<TaskPlan> find(String taskId) {
        return Optional.ofNullable(tasks.get(taskId)).map(Task::plan);
    }

    /// Returns the network plans of all tasks, including tasks whose namespaces are still being created.
    List<TaskPlan> plans() {
        return Stream.concat(readyPlans().stream(), preparing.values().stream()).toList();
    }

    /// Returns the network settings of the tasks whose namespaces are fully set up.
    List<TaskPlan> readyPlans() {
        return tasks.values().stream().map(Task::plan).toList();
    }

    /// Returns the attached tasks in an overlay, except tasks whose address has passed to a replacement task on
    /// another node.
    List<TaskPlan> membersOf(OverlayNetwork overlay) {
        Set<InetAddress> remote = overlay.remoteSlotAddresses();
        return readyPlans().stream()
                .filter(plan -> plan.endpointOn(overlay.id())
                        .filter(endpoint -> !remote.contains(endpoint.address().address()))
                        .isPresent())
                .toList();
    }

    /// Returns the IDs of the networks in which another local task has the same address as the given task.
    Set<String> networksWithSharedAddress(TaskNetwork task) {
        return plans().stream()
                .map(TaskPlan::task)
                .filter(other -> !other.taskId().equals(task.taskId()))
                .flatMap(other -> other.attachments().stream())
                .filter(other -> task.attachments().stream()
                        .anyMatch(attachment -> attachment.networkId().equals(other.networkId())
                                && attachment.addressCidr().equals(other.addressCidr())))
                .map(TaskNetwork.Attachment::networkId)
                .collect(Collectors.toSet());
    }

    /// Returns the network settings of the tasks whose network namespaces are still being created.
    List<TaskPlan> pendingPlans() {
        return List.copyOf(preparing.values());
    }

    /// Returns whether a task's network namespace is ready or being created.
    boolean contains(String taskId) {
        return tasks.containsKey(taskId) || preparing.containsKey(taskId);
    }

    /// Registers a task whose namespace is about to be created.
    void addPending(TaskPlan plan) {
        preparing.put(plan.task().taskId(), plan);
    }

    /// Registers a task whose namespace is ready, and starts serving the task's DNS queries.
    ///
    /// @param isAdopted whether a previous daemon created the namespace, which may contain an outdated service
    ///     table
    void add(TaskPlan plan, TaskNamespace namespace, boolean isAdopted) {
        String id = plan.task().taskId();
        preparing.remove(id);
        tasks.put(id, new Task(plan, namespace, new ServiceTable(namespace.netfilter(), id.hashCode(), isAdopted)));
        serveDns(plan, namespace);
    }

    /// Registers a task's DNS sockets, networks and upstream servers with the embedded resolver.
    private void serveDns(TaskPlan plan, TaskNamespace namespace) {
        List<String> networks =
                plan.endpoints().stream().map(TaskEndpoint::networkId).toList();
        // The resolver must not forward requests to itself.
        List<String> named = plan.task().names().servers();
        List<UpstreamServers.Server> servers = named.stream()
                .filter(address -> !address.equals(Resolver.ADDRESS.getHostAddress()))
                .map(address -> new UpstreamServers.Server(address, namespace.namespace()))
                .toList();
        resolver.serve(
                plan.task().taskId(),
                new Resolver.Client(
                        namespace.resolverSockets(),
                        networks,
                        plan.task().names().links(),
                        ownNames(plan),
                        servers,
                        named.isEmpty() && plan.hasOutsideAccess(),
                        plan.task().names().stack(),
                        resolver.searchDomains(plan.task().names().search())));
    }

    /// Maps each of the task's own DNS names to the task's addresses in the corresponding network.
    private static Map<TaskNetwork.OwnName, List<InetAddress>> ownNames(TaskPlan plan) {
        Map<TaskNetwork.OwnName, List<InetAddress>> ownNames = new LinkedHashMap<>();
        for (TaskNetwork.OwnName name : plan.task().names().ownNames()) {
            plan.endpointOn(name.networkId())
                    .ifPresent(endpoint -> ownNames.put(
                            name,
                            endpoint.addresses().stream().map(Cidr::address).toList()));
        }
        return ownNames;
    }

    /// Replaces the network plan of an attached task, and updates the task's DNS settings. Ignores an unknown
    /// task.
    void changePlan(TaskPlan plan) {
        Task task = tasks.get(plan.task().taskId());
        if (task != null) {
            tasks.put(plan.task().taskId(), new Task(plan, task.namespace(), task.services()));
            serveDns(plan, task.namespace());
        }
    }

    /// Returns a task's open network namespace; empty unless the task is fully attached.
    Optional<TaskNamespace> namespace(String taskId) {
        return Optional.ofNullable(tasks.get(taskId)).map(Task::namespace);
    }

    /// Unregisters a task, and closes the task's DNS and netlink sockets. Idempotent.
    void remove(String taskId) throws IOException {
        preparing.remove(taskId);
        resolver.stop(taskId);
        Task task = tasks.remove(taskId);
        if (task != null) {
            task.namespace().close();
        }
    }

    /// Returns whether any program has changed a task's network namespace since the last reconciliation.
    boolean hasChanged() throws IOException {
        boolean hasChanged = false;
        for (Task task : tasks.values()) {
            hasChanged |= task.namespace().hasChanged();
        }
        return hasChanged;
    }

    /// Checks and repairs the network configuration in each task's namespace. If a task's nftables table for load
    /// balancing has drifted, the next [#reconcileServices] rewrites the whole table.
    ///
    /// @param outboundRoutes the function that returns a task's default routes
    void reconcileNamespaces(
            Function<TaskPlan, Optional<TaskNamespace.OutboundRoutes>> outboundRoutes,
            List<String> problems,
            Deviations findings) {
        for (Task task : tasks.values()) {
            TaskPlan plan = task.plan();
            try {
                if (task.namespace().reconcile(plan, outboundRoutes.apply(plan), findings)) {
                    Optional<String> difference = task.services().difference(findings.tables());
                    if (difference.isPresent()
                            && findings.report(
                                    plan.owner(),
                                    ServiceTable.TABLE_ID.displayName(),
                                    difference.get(),
                                    TableCheck.AS_WRITTEN)) {
                        task.services().invalidate();
                    }
                }
            } catch (IOException failure) {
                problems.add("could not check the network of task %s: %s"
                        .formatted(plan.task().taskId(), failure.getMessage()));
            }
        }
    }

    /// Rebuilds the DNS records of all services and containers, and passes the records to the embedded resolver.
    void updateDnsNames(Optional<NetworkState> state, List<HostNetwork> hostNetworks) {
        names = names.next(state.map(NetworkState::overlays).orElse(List.of()), hostNetworks, plans());
        previousNames = state.isPresent() ? SavedDnsNames.NONE : previousNames;
        resolver.setNames(names.withSavedNames(previousNames));
    }

    /// Updates the service VIPs and backends in every task's namespace, and adds a message to `problems` for each
    /// failure.
    void reconcileServices(NetworkState state, List<String> problems) {
        Map<String, ServiceBackends> byNetwork = services.backendsByNetwork(state);
        BackendChains.DifferenceCache differences = new BackendChains.DifferenceCache();
        for (Task task : tasks.values()) {
            try {
                reconcileServices(byNetwork, differences, task);
            } catch (IOException failure) {
                problems.add("task %s cannot reach services: %s"
                        .formatted(task.plan().task().taskId(), failure.getMessage()));
            }
        }
    }

    /// Updates the service VIPs and backends in a single task's namespace.
    void reconcileServices(NetworkState state, String taskId) throws IOException {
        Task task = tasks.get(taskId);
        if (task != null) {
            reconcileServices(services.backendsByNetwork(state), new BackendChains.DifferenceCache(), task);
        }
    }

    /// Writes the service VIPs and backends into one task's namespace, and deletes conntrack entries that bypass a
    /// newly available VIP.
    private void reconcileServices(
            Map<String, ServiceBackends> byNetwork, BackendChains.DifferenceCache differences, Task task)
            throws IOException {
        List<ServiceBackends> backends = task.plan().endpoints().stream()
                .flatMap(endpoint -> Optional.ofNullable(byNetwork.get(endpoint.networkId())).stream())
                .toList();
        Set<InetAddress> opened = task.services().reconcile(backends, differences);
        if (!opened.isEmpty()) {
            connectionCleaner.deleteMisdirected(Map.of(
                    task.conntrackTable(),
                    connection -> connection.isUntranslated()
                            && opened.contains(connection.destination().getAddress())));
        }
    }

    /// Deletes stale UDP conntrack entries when published ports get their first backend task. Such entries may
    /// point to tasks that no longer exist, if an old copy of the host's nftables table was restored.
    ///
    /// @param servers the addresses of the tasks behind all ports
    /// @param host the host's conntrack table
    void onPortsOpened(
            Set<HostPortKey> opened,
            Supplier<Set<InetSocketAddress>> servers,
            StaleConnectionCleaner.ConntrackTable host) {
        // Only UDP clients may have an entry: TCP connections were rejected.
        Set<Integer> ports = opened.stream()
                .filter(key -> key.protocol() == Protocol.UDP)
                .map(HostPortKey::port)
                .collect(Collectors.toSet());
        if (!ports.isEmpty()) {
            Set<InetSocketAddress> present = servers.get();
            connectionCleaner.deleteMisdirected(Map.of(
                    host,
                    connection -> connection.protocol() == Protocol.UDP.number()
                            && ports.contains(connection.destination().getPort())
                            && (connection.isUntranslated()
                                    || (connection.isRedirected() && !present.contains(connection.server())))));
        }
    }

    /// Gives each task that IPv6 clients can reach an [IPv6 alias][Ipv6Aliases], an address derived from the
    /// task's IPv4 address.
    ///
    /// @param wereReenabled whether the aliases are enabled again after an interruption
    void configureAliases(
            Function<TaskPlan, Optional<TaskNamespace.OutboundRoutes>> outboundRoutes,
            boolean wereReenabled,
            List<String> problems) {
        for (Task task : tasks.values()) {
            Optional<TaskNamespace.OutboundRoutes> routes = outboundRoutes.apply(task.plan());
            try {
                if (routes.isPresent()) {
                    task.namespace().configureAlias(routes.get(), wereReenabled);
                }
            } catch (IOException failure) {
                problems.add("published ports do not work over IPv6 for task %s: %s"
                        .formatted(task.plan().task().taskId(), failure.getMessage()));
            }
        }
    }

    /// Adds routes to each task behind a published port, so that replies return through the node where the
    /// connection arrived. Only [ReplyRouting#ROUTES] needs these routes.
    void reconcileReplyRoutes(NetworkState state, List<String> problems) {
        state.ingress().ifPresent(ingress -> addIngressSubnetRoutes(ingress, problems));
        if (replyRouting == ReplyRouting.HOOK || state.ingress().isEmpty()) {
            return;
        }
        OverlayNetwork ingress = state.ingress().get();
        Set<InetAddress> entries = new HashSet<>();
        ingress.hostAddress().ifPresent(cidr -> entries.add(Cidr.of(cidr).address()));
        ingress.peers().forEach(peer -> entries.add(InetAddress.ofLiteral(peer.ip())));
        for (Task task : tasks.values()) {
            if (task.plan().task().isInMesh(Optional.of(ingress.id()))) {
                try {
                    task.namespace().reconcileReplyRoutes(entries);
                } catch (IOException failure) {
                    problems.add("published ports do not work through all nodes for task %s: %s"
                            .formatted(task.plan().task().taskId(), failure.getMessage()));
                }
            }
        }
    }

    /// Ensures that local tasks can respond to the HTTP proxy of any node, even after the ingress network has
    /// gained subnets. Adds IP routes for all ingress subnets to the tasks that use that network only for the
    /// proxy.
    private void addIngressSubnetRoutes(OverlayNetwork ingress, List<String> problems) {
        List<Cidr> subnets = ingress.subnets().stream()
                .map(subnet -> Cidr.of(subnet.cidr()))
                .filter(subnet -> !subnet.isIpv6())
                .toList();
        for (Task task : tasks.values()) {
            Optional<TaskEndpoint> endpoint =
                    task.plan().endpointOn(ingress.id()).filter(TaskEndpoint::isForRoutes);
            try {
                if (endpoint.isPresent()) {
                    task.namespace().addSubnets(endpoint.get(), subnets);
                }
            } catch (IOException failure) {
                problems.add("routes do not work through all nodes for %s: %s"
                        .formatted(task.plan().owner(), failure.getMessage()));
            }
        }
    }

    /// Terminates connections to endpoints that have disappeared since the last call.
    ///
    /// Connections through the routing mesh, to host ports and over host bridges are in the host's conntrack
    /// table. Overlay connections are in the conntrack tables of the attached tasks.
    ///
    /// @param host the host's conntrack table
    void endDeadConnections(Optional<NetworkState> state, StaleConnectionCleaner.ConntrackTable host) {
        Map<Endpoint, EndpointOwner> endpoints = endpointOwners(state);
        Map<Endpoint, EndpointOwner> dead = new HashMap<>(lastEndpoints);
        dead.entrySet().removeIf(previous -> {
            EndpointOwner present = endpoints.get(previous.getKey());
            return present != null && !present.isSuccessorOf(previous.getValue());
        });
        lastEndpoints = endpoints;
        Optional<String> ingressId = state.flatMap(NetworkState::ingress).map(OverlayNetwork::id);
        Map<StaleConnectionCleaner.ConntrackTable, Set<InetAddress>> removed = new HashMap<>();
        dead.forEach((endpoint, holder) -> {
            boolean isPublished = ingressId.equals(Optional.of(endpoint.networkId()));
            if (holder.isOnHostBridge()) {
                removed.computeIfAbsent(host, _ -> new HashSet<>()).add(endpoint.address());
            }
            conntrackTables(endpoint.networkId(), isPublished, host)
                    .forEach(table ->
                            removed.computeIfAbsent(table, _ -> new HashSet<>()).add(endpoint.address()));
        });
        Map<StaleConnectionCleaner.ConntrackTable, Predicate<InetAddress>> addresses = new HashMap<>();
        removed.forEach((table, deadAddresses) -> addresses.put(table, deadAddresses::contains));
        if (state.isPresent() && !hasCheckedInheritedConnections) {
            hasCheckedInheritedConnections = true;
            for (OverlayNetwork overlay : state.get().overlays()) {
                Predicate<InetAddress> unused = unassignedAddressFilter(overlay, endpoints.keySet());
                conntrackTables(overlay.id(), overlay.ingress(), host)
                        .forEach(table -> addresses.merge(table, unused, Predicate::or));
            }
        }
        connectionCleaner.endConnections(addresses);
    }

    /// Returns the conntrack tables that hold connections to a network's endpoints: the host's table for the
    /// ingress network, and otherwise the attached tasks' tables.
    private List<StaleConnectionCleaner.ConntrackTable> conntrackTables(
            String networkId, boolean isIngress, StaleConnectionCleaner.ConntrackTable host) {
        return isIngress
                ? List.of(host)
                : tasks.values().stream()
                        .filter(task -> task.plan().endpointOn(networkId).isPresent())
                        .map(Task::conntrackTable)
                        .toList();
    }

    /// Returns a predicate that matches the unused IP addresses in an overlay's subnets. Such an address may have
    /// belonged to an endpoint that was removed while no daemon was running.
    private static Predicate<InetAddress> unassignedAddressFilter(OverlayNetwork overlay, Set<Endpoint> endpoints) {
        List<Cidr> subnets =
                overlay.subnets().stream().map(subnet -> Cidr.of(subnet.cidr())).toList();
        Set<InetAddress> known = endpoints.stream()
                .filter(endpoint -> endpoint.networkId().equals(overlay.id()))
                .map(Endpoint::address)
                .collect(Collectors.toCollection(HashSet::new));
        overlay.hostAddress().map(cidr -> Cidr.of(cidr).address()).ifPresent(address -> {
            known.add(address);
            known.add(Ipv6Aliases.of(address));
        });
        return address -> !known.contains(address) && subnets.stream().anyMatch(subnet -> subnet.contains(address));
    }

    /// Returns all local and remote endpoints, each with the owning task. If tasks share an address, a remote task
    /// is the owner, or else the oldest local task.
    private Map<Endpoint, EndpointOwner> endpointOwners(Optional<NetworkState> state) {
        Map<Endpoint, EndpointOwner> endpoints = new HashMap<>();
        for (OverlayNetwork overlay : state.map(NetworkState::overlays).orElse(List.of())) {
            overlay.peers()
                    .forEach(peer -> endpoints.put(
                            new Endpoint(overlay.id(), InetAddress.ofLiteral(peer.ip())),
                            new EndpointOwner(peer.task(), false)));
        }
        for (TaskPlan plan : plans()) {
            for (TaskEndpoint endpoint : plan.endpoints()) {
                endpoint.addresses()
                        .forEach(address -> endpoints.putIfAbsent(
                                new Endpoint(endpoint.networkId(), address.address()),
                                endpoint.local().isPresent()
                                        ? EndpointOwner.ON_HOST_BRIDGE
                                        : new EndpointOwner(plan.task().taskId(), false)));
            }
            plan.gatewayAddress()
                    .ifPresent(address -> endpoints.put(
                            new Endpoint(HostTable.GATEWAY, address.address()), EndpointOwner.ON_HOST_BRIDGE));
        }
        state.flatMap(NetworkState::ingress).filter(Ipv6Aliases::hasAliases).ifPresent(ingress -> {
            for (Endpoint endpoint : List.copyOf(endpoints.keySet())) {
                if (endpoint.networkId().equals(ingress.id()) && endpoint.address() instanceof Inet4Address) {
                    endpoints.put(
                            new Endpoint(ingress.id(), Ipv6Aliases.of(endpoint.address())),
                            new EndpointOwner("", false));
                }
            }
        });
        return endpoints;
    }

    /// Identifies a network endpoint by network and IP address.
    private record Endpoint(String networkId, InetAddress address) {}

    /// The task that currently owns an endpoint's address.
    ///
    /// @param task the task ID; empty if unknown
    /// @param isOnHostBridge whether the endpoint is in a host-local network or on the gateway bridge
    private record EndpointOwner(String task, boolean isOnHostBridge) {
        /// The placeholder recorded as the owner of a task's IP address outside the overlays: in a host-local
        /// network or on the gateway bridge.
        static final EndpointOwner ON_HOST_BRIDGE = new EndpointOwner("", true);

        /// Returns whether the address has passed to a different task. False if either task is unknown.
        boolean isSuccessorOf(EndpointOwner previous) {
            return !task.isEmpty() && !previous.task.isEmpty() && !task.equals(previous.task);
        }
    }
    /// Returns whether no task is connected to the gateway bridge.
    boolean isGatewayUnused() {
        return plans().stream().allMatch(plan -> plan.gatewayAddress().isEmpty());
    }

    @Override
    public void close() throws IOException {
        for (Task task : tasks.values()) {
            task.namespace().close();
        }
        resolver.close();
    }
}
