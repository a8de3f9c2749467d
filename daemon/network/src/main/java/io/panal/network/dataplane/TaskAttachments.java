package io.panal.network.dataplane;

import io.panal.kernel.netlink.Netlink;
import io.panal.kernel.system.HeldLock;
import io.panal.kernel.system.NetworkNamespace;
import io.panal.network.plan.Cidr;
import io.panal.network.plan.HostNetwork;
import io.panal.network.plan.HostPortKey;
import io.panal.network.plan.NetworkState;
import io.panal.network.plan.OverlayNetwork;
import io.panal.network.plan.TaskEndpoint;
import io.panal.network.plan.TaskNetwork;
import io.panal.network.plan.TaskPlan;
import io.panal.network.task.Deviations;
import io.panal.network.task.Ipv6Aliases;
import io.panal.network.task.KernelSettings;
import io.panal.network.task.ReplyRouting;
import io.panal.network.task.TaskNamespace;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Collectors;

/// Attaches tasks to networks, and detaches tasks. Holds the data plane's lock, except while the kernel creates or
/// removes a namespace.
final class TaskAttachments {
    /// The sysctl that enables IPv4 forwarding on the host.
    static final KernelSettings.Setting FORWARDING = new KernelSettings.Setting("ipv4/ip_forward", "1");

    /// The kernel's default for [KernelSettings#HALF_CLOSED_TIMEOUT], in seconds.
    private static final String DEFAULT_HALF_CLOSED_TIMEOUT = "60";

    /// Locates the tasks' network namespaces and saved network settings.
    private final Dataplane.Environment environment;
    /// The components that manage the host's bridges, veth pairs, published ports and packet filters.
    private final Devices devices;
    /// The attached containers of this host, with DNS and load balancing for each.
    private final LocalTasks tasks;
    /// The mechanism that sends a task's replies back through the node where the connection arrived.
    private final ReplyRouting replyRouting;
    /// The netlink socket for the host's conntrack table.
    private final Netlink netfilter;
    /// The data plane's lock, which serializes changes to the host's network configuration.
    private final ReentrantLock lock;
    /// The desired state of the swarm's networks; empty until received from the leader.
    private Optional<NetworkState> state = Optional.empty();
    /// Records whether the endpoints of the ingress network have [derived IPv6 addresses][Ipv6Aliases], through
    /// which IPv6 clients reach published ports.
    private boolean hasAliases;
    /// Indicates that the latest desired state has just enabled the task addresses through which IPv6 clients
    /// reach published ports.
    private boolean wereAliasesReenabled;

    /// Records whether the host's nf_tables table had the rules of a previous daemon at startup.
    private boolean hasInheritedTable;

    /// Bundles the components that manage the host's side of task networking: bridges, veth pairs, ports, filters
    /// and sysctls.
    record Devices(
            KernelSettings settings,
            Ipv6AliasRoutes aliasRoutes,
            GatewayBridge gateway,
            Bridges bridges,
            ParentInterfaces parents,
            VethPairs vethPairs,
            NodePorts ports,
            TaskFilters filters) {
        /// Finds a bridge, macvlan or ipvlan network of this host by ID.
        Optional<HostNetwork> hostNetwork(String networkId) {
            return bridges.find(networkId).<HostNetwork>map(bridge -> bridge).or(() -> parents.find(networkId));
        }

        /// Sets `net.ipv4.ip_forward` to 1 on this host.
        void enableForwarding(Deviations findings) throws IOException {
            settings.reconcile(List.of(FORWARDING), true, findings);
        }

        /// Raises the host's conntrack timeout for half-closed connections to the value used in task
        /// namespaces, if the host performs NAT for containers.
        ///
        /// The sysctl applies to the whole host, so a non-default value that the administrator has set is
        /// kept.
        void extendHalfClosedTimeout() throws IOException {
            KernelSettings.Setting timeout = KernelSettings.HALF_CLOSED_TIMEOUT;
            boolean translatesAddresses =
                    gateway.isCreated() || !bridges.desiredNetworks().isEmpty();
            if (translatesAddresses && settings.read(timeout.name()).equals(Optional.of(DEFAULT_HALF_CLOSED_TIMEOUT))) {
                settings.writeRestorably(List.of(timeout));
            }
        }
    }

    /// Creates the attachment logic on top of the data plane's components, with no desired state yet.
    ///
    /// @param netfilter a socket for the host's conntrack table
    /// @param lock the data plane's lock
    TaskAttachments(
            Dataplane.Environment environment,
            Devices devices,
            LocalTasks tasks,
            ReplyRouting replyRouting,
            Netlink netfilter,
            ReentrantLock lock) {
        this.environment = environment;
        this.devices = devices;
        this.tasks = tasks;
        this.replyRouting = replyRouting;
        this.netfilter = netfilter;
        this.lock = lock;
    }

    /// Discards the desired network state, as at daemon startup.
    ///
    /// @param isTableInherited whether the host's table still has a previous daemon's rules, which remain until a
    ///     new state arrives
    void reset(boolean isTableInherited) {
        state = Optional.empty();
        hasAliases = false;
        hasInheritedTable = isTableInherited;
    }

    /// Stores the desired state of the cluster's networks, without changing the kernel.
    void setDesired(NetworkState desired) {
        state = Optional.of(desired);
        boolean had = hasAliases;
        hasAliases = desired.ingress().filter(Ipv6Aliases::hasAliases).isPresent();
        wereAliasesReenabled = hasAliases && !had;
    }

    /// Returns whether no task is connected to `panal_gwbridge`.
    boolean isGatewayUnused() {
        return tasks.isGatewayUnused();
    }

    /// Returns the desired state of the swarm's networks; empty until received from the leader.
    Optional<NetworkState> state() {
        return state;
    }

    /// Refreshes the embedded DNS server's records from the current networks and tasks.
    void updateDnsNames() {
        List<HostNetwork> hostNetworks = new ArrayList<>(devices.bridges().desiredNetworks());
        hostNetworks.addAll(devices.parents().desiredNetworks());
        tasks.updateDnsNames(state, hostNetworks);
    }

    /// Updates the tasks' anti-spoofing and ingress port filters. Ignores failures, which the next drift check
    /// reports and retries.
    void reconcileFilters() {
        state.ifPresent(now -> devices.filters().reconcile(now, tasks, new ArrayList<>(), Deviations.forUpdate()));
    }

    /// Terminates the connections to tasks that have disappeared since the last call.
    void endDeadConnections() {
        tasks.endDeadConnections(state, hostConntrackTable());
    }
    /// Returns a handle for the conntrack table of the host's namespace.
    private StaleConnectionCleaner.ConntrackTable hostConntrackTable() {
        return new StaleConnectionCleaner.ConntrackTable(netfilter, environment.host(), true);
    }

    /// Returns whether this daemon may rewrite the host's nf_tables table. After a restart, the previous daemon's
    /// table is more complete until the first desired state arrives.
    boolean mayReplaceTable() {
        return state.isPresent() || !hasInheritedTable;
    }

    /// Updates the reservations and NAT rules of all published ports, and adds a message to `problems` for each
    /// unavailable port.
    void reconcilePublishedPorts(List<String> problems) throws IOException {
        if (mayReplaceTable()) {
            Set<HostPortKey> opened =
                    devices.ports().reconcile(state, tasks.readyPlans(), tasks.pendingPlans(), problems);
            tasks.onPortsOpened(opened, devices.ports()::backendAddresses, hostConntrackTable());
            // After a boot, the setting exists only once the first rules have loaded conntrack.
            devices.extendHalfClosedTimeout();
            if (state.isEmpty()) {
                devices.filters().clear();
            }
        }
    }

    /// Configures the host routes that let IPv6 clients reach published ports. The routes lead to the tasks'
    /// [derived IPv6 addresses][Ipv6Aliases].
    void reconcileAliasRoutes(List<String> problems, Deviations findings) {
        try {
            devices.aliasRoutes()
                    .reconcile(
                            state.flatMap(NetworkState::ingress),
                            devices.gateway().subnet(),
                            tasks.plans(),
                            findings);
        } catch (IOException failure) {
            problems.add("published ports do not work on this node's IPv6 addresses: " + failure.getMessage());
        }
    }

    /// Creates a task's network namespace and connects the task to the desired networks. If the task is already
    /// attached, the namespace is kept, and the task leaves obsolete networks and joins new networks.
    ///
    /// @throws PortTakenException if a host port of the task is in use
    /// @throws IOException if the setup fails; the message is for users, and the partial setup is removed
    Sandbox attach(TaskNetwork desired) throws IOException {
        Optional<Sandbox> changed = tryUpdateInPlace(desired);
        if (changed.isPresent()) {
            return changed.get();
        }
        Preparation preparation = prepare(desired);
        try {
            finish(preparation, createNamespace(preparation));
        } catch (IOException | RuntimeException failure) {
            rollBackAttach(preparation.plan());
            throw failure;
        }
        return sandbox(preparation.plan());
    }

    /// Updates the networks of an attached task within the existing namespace. Returns empty if the task is not
    /// attached, or the change requires a new namespace.
    private Optional<Sandbox> tryUpdateInPlace(TaskNetwork desired) throws IOException {
        try (var _ = HeldLock.lock(lock)) {
            Optional<TaskPlan> now = tasks.find(desired.taskId());
            if (now.isPresent() && now.get().task().equals(desired)) {
                return Optional.of(sandbox(now.get()));
            }
            Optional<TaskNamespace> namespace = tasks.namespace(desired.taskId());
            if (now.filter(plan -> plan.canChangeTo(desired)).isEmpty() || namespace.isEmpty()) {
                return Optional.empty();
            }
            return Optional.of(sandbox(reconnect(now.get(), desired, namespace.get())));
        }
    }

    /// Disconnects a running task from removed networks, connects added networks, and returns the new plan. A
    /// failure rolls back the additions only.
    private TaskPlan reconnect(TaskPlan before, TaskNetwork desired, TaskNamespace namespace) throws IOException {
        boolean needsGateway = before.gatewayAddress().isEmpty() && needsGatewayBridge(desired);
        TaskPlan next = before.withNetworks(
                desired,
                devices::hostNetwork,
                needsGateway ? Optional.of(devices.gateway().allocate()) : before.gatewayAddress());
        List<TaskEndpoint> removed = before.endpoints().stream()
                .filter(endpoint -> !next.endpoints().contains(endpoint))
                .toList();
        List<TaskEndpoint> added = next.endpoints().stream()
                .filter(endpoint -> !before.endpoints().contains(endpoint))
                .toList();
        Map<String, VethPairs.Connector> connectors = devices.vethPairs().connectors(next.task(), Set.of());
        devices.ports().reserveNew(before.task().hostPorts(), next.task().hostPorts());
        environment.planFile(next.task().taskId()).write(next);
        tasks.changePlan(next);
        reconcileFilters();
        try {
            devices.vethPairs().disconnect(before, removed, namespace.namespace());
            TaskNamespace.Connection connection = here -> {
                devices.vethPairs().connect(next, added, connectors, here);
                if (needsGateway) {
                    devices.vethPairs().connectGateway(next, here);
                }
            };
            namespace.reconnect(next, connection, outboundRoutes(next));
            if (state.isPresent()) {
                tasks.reconcileServices(state.get(), next.task().taskId());
            }
        } catch (IOException | RuntimeException failure) {
            devices.vethPairs().disconnect(next, added, namespace.namespace());
            if (needsGateway) {
                devices.vethPairs().disconnectGateway(next);
                next.gatewayAddress().ifPresent(address -> devices.gateway().release(address.address()));
            }
            TaskPlan rest = before.withoutEndpoints(removed);
            environment.planFile(rest.task().taskId()).write(rest);
            tasks.changePlan(rest);
            reconcileFilters();
            throw failure;
        } finally {
            updateDnsNames();
            endDeadConnections();
            reconcilePublishedPorts(new ArrayList<>());
        }
        return next;
    }

    /// Returns a task's network sandbox, or empty unless the task is fully attached.
    Optional<Sandbox> findSandbox(String taskId) {
        try (var _ = HeldLock.lock(lock)) {
            return tasks.find(taskId).map(this::sandbox);
        }
    }

    /// The intermediate state of attaching a task to networks. Carries the data from the phase before the
    /// namespace is created to the phase after, because the lock is released in between.
    ///
    /// @param sharedNetworks the IDs of the networks in which another local task has the same address
    private record Preparation(
            TaskPlan plan, Map<String, VethPairs.Connector> connectors, Set<String> sharedNetworks) {}

    /// Reserves the ports and IP addresses that a task needs to join networks, and saves the reservations on disk.
    /// Holds the data plane's lock meanwhile.
    private Preparation prepare(TaskNetwork desired) throws IOException {
        try (var _ = HeldLock.lock(lock)) {
            detach(desired.taskId());
            Set<String> shared = tasks.networksWithSharedAddress(desired);
            Map<String, VethPairs.Connector> connectors = devices.vethPairs().connectors(desired, shared);
            TaskPlan plan = allocatePlan(desired);
            tasks.addPending(plan);
            try {
                environment.planFile(desired.taskId()).write(plan);
            } catch (IOException | RuntimeException failure) {
                // A full disk, for example, must not keep the addresses
                // and ports reserved.
                releaseTask(plan);
                throw failure;
            }
            return new Preparation(plan, connectors, shared);
        }
    }

    /// Reserves a task's host ports and, if needed, a gateway bridge address, and returns the resulting plan.
    private TaskPlan allocatePlan(TaskNetwork desired) throws IOException {
        boolean needsGateway = needsGatewayBridge(desired);
        if (needsGateway && state.isEmpty()) {
            devices.enableForwarding(Deviations.forUpdate());
            devices.gateway().reconcile(List.of(), Deviations.forUpdate());
            reconcilePublishedPorts(new ArrayList<>());
        }
        devices.ports().reserve(desired.hostPorts());
        return TaskPlan.of(
                desired,
                ingressId(),
                devices::hostNetwork,
                needsGateway ? Optional.of(devices.gateway().allocate()) : Optional.empty());
    }

    /// Returns the network ID of the swarm's ingress network, if this node has that network.
    private Optional<String> ingressId() {
        return state.flatMap(NetworkState::ingress).map(OverlayNetwork::id);
    }

    /// Returns whether a task needs the gateway bridge, because no other network provides the task's outbound
    /// access or host ports.
    private boolean needsGatewayBridge(TaskNetwork desired) {
        boolean throughIngress = desired.isInMesh(ingressId());
        boolean isOnBridge = desired.attachments().stream()
                .anyMatch(attachment ->
                        devices.bridges().find(attachment.networkId()).isPresent());
        // A macvlan or ipvlan network gives access to the outside, but no port
        // of this node leads to it.
        boolean hasParentNetwork = desired.attachments().stream()
                .anyMatch(attachment ->
                        devices.parents().find(attachment.networkId()).isPresent());
        boolean needsAccess =
                (desired.gateway() && !hasParentNetwork) || !desired.hostPorts().isEmpty();
        return needsAccess && !throughIngress && !isOnBridge;
    }

    /// Disconnects standalone containers from all overlays, without stopping the containers.
    void leaveOverlays() throws IOException {
        for (TaskPlan plan : tasks.readyPlans()) {
            Set<String> overlays = plan.endpoints().stream()
                    .filter(endpoint -> endpoint.local().isEmpty())
                    .map(TaskEndpoint::networkId)
                    .collect(Collectors.toSet());
            if (plan.task().isStandalone() && !overlays.isEmpty()) {
                var _ = attach(plan.task().withoutNetworks(overlays));
            }
        }
    }

    /// Creates a task's network namespace with all interfaces and routes, and replaces a leftover namespace.
    private TaskNamespace createNamespace(Preparation preparation) throws IOException {
        TaskPlan plan = preparation.plan();
        Path path = environment.namespacesDirectory().resolve(plan.task().taskId());
        new NetworkNamespace(path).remove();
        TaskNamespace.Connection connection = here -> {
            devices.vethPairs().connect(plan, plan.endpoints(false), preparation.connectors(), here);
            devices.vethPairs().connectGateway(plan, here);
            devices.vethPairs().connect(plan, plan.endpoints(true), preparation.connectors(), here);
        };
        return TaskNamespace.create(path, plan, connection, outboundRoutes(plan));
    }

    /// Completes a task's network setup after the namespace was created. Registers the task, and updates filters,
    /// DNS, load balancing and published ports, all under the data plane's lock.
    private void finish(Preparation preparation, TaskNamespace namespace) throws IOException {
        TaskPlan plan = preparation.plan();
        try (var _ = HeldLock.lock(lock)) {
            tasks.add(plan, namespace, false);
            // The predecessor may have ended meanwhile.
            handOverAddresses(plan, preparation.sharedNetworks());
            reconcileFilters();
            updateDnsNames();
            if (state.isPresent()) {
                tasks.reconcileServices(state.get(), plan.task().taskId());
                tasks.reconcileReplyRoutes(state.get(), new ArrayList<>());
                Optional<TaskEndpoint> endpoint = state.flatMap(NetworkState::ingress)
                        .filter(Ipv6Aliases::hasAliases)
                        .flatMap(mesh -> plan.endpointOn(mesh.id()));
                if (endpoint.isPresent()) {
                    devices.aliasRoutes().addTask(endpoint.get().address().address());
                }
            }
            if (!plan.task().hostPorts().isEmpty()) {
                reconcileAliasRoutes(new ArrayList<>(), Deviations.forUpdate());
                reconcilePublishedPorts(new ArrayList<>());
            }
        }
    }

    /// Returns a task's default routes, through the gateway bridge, a host-local network or the ingress network.
    /// Returns empty if the task has no outbound access.
    Optional<TaskNamespace.OutboundRoutes> outboundRoutes(TaskPlan plan) {
        if (plan.gatewayAddress().isPresent()) {
            TaskPlan.NextHop hop =
                    new TaskPlan.NextHop(devices.gateway().gatewayAddress().address(), plan.gatewayDevice());
            Optional<TaskNamespace.Ipv6Alias> alias =
                    hasAliases && !plan.task().hostPorts().isEmpty()
                            ? plan.gatewayAddress().map(address -> alias(address, hop))
                            : Optional.empty();
            return Optional.of(new TaskNamespace.OutboundRoutes(List.of(hop), false, replyRouting, alias));
        }
        List<TaskPlan.NextHop> ofHostNetworks = plan.nextHops();
        if (!ofHostNetworks.isEmpty()) {
            return Optional.of(new TaskNamespace.OutboundRoutes(ofHostNetworks, false, replyRouting, Optional.empty()));
        }
        return state.flatMap(NetworkState::ingress)
                .flatMap(overlay -> plan.endpointOn(overlay.id())
                        .filter(endpoint -> !endpoint.isForRoutes())
                        .flatMap(endpoint -> routesThroughIngress(overlay, endpoint)));
    }

    /// Returns a task's default route via this host's address in the ingress network; empty if the host has no
    /// such address.
    private Optional<TaskNamespace.OutboundRoutes> routesThroughIngress(OverlayNetwork ingress, TaskEndpoint endpoint) {
        return ingress.hostAddress().map(host -> {
            TaskPlan.NextHop hop = new TaskPlan.NextHop(Cidr.of(host).address(), endpoint.device());
            Optional<TaskNamespace.Ipv6Alias> alias =
                    hasAliases ? Optional.of(alias(endpoint.address(), hop)) : Optional.empty();
            return new TaskNamespace.OutboundRoutes(List.of(hop), true, replyRouting, alias);
        });
    }

    /// Derives a task's IPv6 address and next hop from the IPv4 equivalents, for IPv6 clients of published ports.
    private static TaskNamespace.Ipv6Alias alias(Cidr address, TaskPlan.NextHop hop) {
        return new TaskNamespace.Ipv6Alias(
                Ipv6Aliases.of(address.address()),
                new TaskPlan.NextHop(Ipv6Aliases.linkLocalNextHop(hop.gateway()), hop.device()));
    }

    /// Gives already attached tasks the extra IPv6 addresses that published ports need. Such tasks may stem from
    /// before a daemon restart.
    void configureAliases(List<String> problems) {
        tasks.configureAliases(this::outboundRoutes, wereAliasesReenabled, problems);
    }

    /// Returns the namespace path, DNS files and interface list with which a task's container starts.
    private Sandbox sandbox(TaskPlan plan) {
        Path namespace = environment.namespacesDirectory().resolve(plan.task().taskId());
        return SandboxFiles.sandbox(
                plan,
                namespace,
                outboundRoutes(plan),
                environment.upstreamDnsServers().settings().searchDomains());
    }

    /// Removes a task's network namespace, releases addresses and ports, and terminates connections to the task.
    /// Idempotent.
    void detach(String taskId) throws IOException {
        try (var _ = HeldLock.lock(lock)) {
            Optional<TaskPlan> plan = tasks.find(taskId);
            if (plan.isPresent()) {
                releaseTask(plan.get());
                endDeadConnections();
            }
        }
    }

    /// Removes the interfaces, namespace and reservations of a task whose attachment failed.
    private void rollBackAttach(TaskPlan plan) throws IOException {
        try (var _ = HeldLock.lock(lock)) {
            Path namespace =
                    environment.namespacesDirectory().resolve(plan.task().taskId());
            devices.vethPairs().disconnect(plan, new NetworkNamespace(namespace));
            releaseTask(plan);
        }
    }

    /// Unregisters a task, and releases the task's namespace, addresses, ports and DNS names.
    ///
    /// The kernel deletes the veth pairs in batches together with the namespace, so the caller need not wait.
    private void releaseTask(TaskPlan plan) throws IOException {
        tasks.remove(plan.task().taskId());
        devices.filters().removeTask(plan.task().taskId());
        plan.gatewayAddress().ifPresent(address -> devices.gateway().release(address.address()));
        removeFiles(plan.task().taskId());
        if (!plan.task().hostPorts().isEmpty()) {
            reconcilePublishedPorts(new ArrayList<>());
        }
        updateDnsNames();
        handOverAddresses(plan, tasks.networksWithSharedAddress(plan.task()));
    }

    /// Switches the traffic for an overlay IP address between an old task and a replacement task with the same
    /// address. The task that is now attached receives the traffic.
    private void handOverAddresses(TaskPlan plan, Set<String> networkIds) throws IOException {
        for (OverlayNetwork overlay : state.map(NetworkState::overlays).orElse(List.of())) {
            if (networkIds.contains(overlay.id())) {
                devices.vethPairs()
                        .handOver(plan.endpointOn(overlay.id()).orElseThrow(), tasks.membersOf(overlay), environment);
            }
        }
    }

    /// Unmounts a task's network namespace, and deletes the task's saved plan.
    void removeFiles(String taskId) throws IOException {
        new NetworkNamespace(environment.namespacesDirectory().resolve(taskId)).remove();
        Files.deleteIfExists(environment.plansDirectory().resolve(taskId));
    }
}
