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

/// Attaches tasks to their networks and detaches them. Holds the data plane's lock, except while the kernel creates
/// or removes a namespace.
final class TaskAttachments {
    static final KernelSettings.Setting FORWARDING = new KernelSettings.Setting("ipv4/ip_forward", "1");

    /// The kernel's default for [KernelSettings#HALF_CLOSED_TIMEOUT], in seconds.
    private static final String DEFAULT_HALF_CLOSED_TIMEOUT = "60";

    private final Dataplane.Environment environment;
    private final Devices devices;
    private final LocalTasks tasks;
    private final ReplyRouting replyRouting;
    private final Netlink netfilter;
    private final ReentrantLock lock;
    private Optional<NetworkState> state = Optional.empty();
    /// Whether the endpoints of the ingress network have [IPv6 aliases][Ipv6Aliases].
    private boolean hasAliases;
    /// Whether the last state brought the aliases back.
    private boolean wereAliasesReenabled;

    private boolean hasInheritedTable;

    /// The parts of the host's network that tasks are connected to.
    record Devices(
            KernelSettings settings,
            Ipv6AliasRoutes aliasRoutes,
            GatewayBridge gateway,
            Bridges bridges,
            ParentInterfaces parents,
            VethPairs vethPairs,
            NodePorts ports,
            TaskFilters filters) {
        /// Finds a network of this host alone.
        Optional<HostNetwork> hostNetwork(String networkId) {
            return bridges.find(networkId).<HostNetwork>map(bridge -> bridge).or(() -> parents.find(networkId));
        }

        /// Enables IPv4 forwarding on this host.
        void enableForwarding(Deviations findings) throws IOException {
            settings.reconcile(List.of(FORWARDING), true, findings);
        }

        /// Makes the host's conntrack keep half-closed connections as long as a task's does.
        ///
        /// The setting applies to the whole host, so a value that its administrator has chosen stays.
        void extendHalfClosedTimeout() throws IOException {
            KernelSettings.Setting timeout = KernelSettings.HALF_CLOSED_TIMEOUT;
            boolean translatesAddresses =
                    gateway.isCreated() || !bridges.desiredNetworks().isEmpty();
            if (translatesAddresses && settings.read(timeout.name()).equals(Optional.of(DEFAULT_HALF_CLOSED_TIMEOUT))) {
                settings.writeRestorably(List.of(timeout));
            }
        }
    }

    /// @param netfilter a socket for the host's conntrack entries
    /// @param lock the lock of the data plane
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

    /// Forgets the wanted state, as at the daemon's start.
    ///
    /// @param isTableInherited whether the host's table still has the rules of an earlier daemon, which remain
    ///     until a new state comes
    void reset(boolean isTableInherited) {
        state = Optional.empty();
        hasAliases = false;
        hasInheritedTable = isTableInherited;
    }

    /// Sets the wanted state of the cluster's networks; changes nothing in the kernel.
    void setDesired(NetworkState desired) {
        state = Optional.of(desired);
        boolean had = hasAliases;
        hasAliases = desired.ingress().filter(Ipv6Aliases::hasAliases).isPresent();
        wereAliasesReenabled = hasAliases && !had;
    }

    boolean isGatewayUnused() {
        return tasks.isGatewayUnused();
    }

    Optional<NetworkState> state() {
        return state;
    }

    void updateDnsNames() {
        List<HostNetwork> hostNetworks = new ArrayList<>(devices.bridges().desiredNetworks());
        hostNetworks.addAll(devices.parents().desiredNetworks());
        tasks.updateDnsNames(state, hostNetworks);
    }

    /// A failure is reported and tried again by the next check.
    void reconcileFilters() {
        state.ifPresent(now -> devices.filters().reconcile(now, tasks, new ArrayList<>(), Deviations.forUpdate()));
    }

    void endDeadConnections() {
        tasks.endDeadConnections(state, hostConntrackTable());
    }
    /// The conntrack entries of the host's namespace.
    private StaleConnectionCleaner.ConntrackTable hostConntrackTable() {
        return new StaleConnectionCleaner.ConntrackTable(netfilter, environment.host(), true);
    }

    /// Whether this daemon may replace the host's table: after a restart the earlier daemon's table is more
    /// complete until the first state comes.
    boolean mayReplaceTable() {
        return state.isPresent() || !hasInheritedTable;
    }

    void reconcilePublishedPorts(List<String> problems) throws IOException {
        if (mayReplaceTable()) {
            Set<HostPortKey> opened = devices.ports().reconcile(state, tasks.readyPlans(), tasks.pendingPlans(), problems);
            tasks.onPortsOpened(opened, devices.ports()::backendAddresses, hostConntrackTable());
            // After a boot, the setting exists only once the first rules have loaded conntrack.
            devices.extendHalfClosedTimeout();
            if (state.isEmpty()) {
                devices.filters().clear();
            }
        }
    }

    /// Configures the routes to [IPv6 aliases][Ipv6Aliases], by which IPv6 clients reach published ports.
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

    /// Prepares a task's network. If the task already has a network, it is kept and changed: the task leaves the
    /// networks that are not wanted any more, and joins new ones.
    ///
    /// @throws PortTakenException if one of its host ports is in use
    /// @throws IOException if the network cannot be prepared; the message is for users, and nothing remains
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

    /// Changes the network of a running task; empty if the task has none, or if it cannot be changed.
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

    /// The network of a task, if it is ready.
    Optional<Sandbox> findSandbox(String taskId) {
        try (var _ = HeldLock.lock(lock)) {
            return tasks.find(taskId).map(this::sandbox);
        }
    }

    /// The state between the two locked steps of an attach. The kernel works without the lock meanwhile.
    private record Preparation(
            TaskPlan plan, Map<String, VethPairs.Connector> connectors, Set<String> sharedNetworks) {}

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

    private Optional<String> ingressId() {
        return state.flatMap(NetworkState::ingress).map(OverlayNetwork::id);
    }

    /// Whether the task needs the gateway bridge, because none of its networks gives it the access that it needs.
    private boolean needsGatewayBridge(TaskNetwork desired) {
        boolean throughIngress = desired.isInMesh(ingressId());
        boolean isOnBridge = desired.attachments().stream()
                .anyMatch(attachment -> devices.bridges().find(attachment.networkId()).isPresent());
        // A macvlan or ipvlan network gives access to the outside, but no port
        // of this node leads to it.
        boolean hasParentNetwork = desired.attachments().stream()
                .anyMatch(attachment -> devices.parents().find(attachment.networkId()).isPresent());
        boolean needsAccess =
                (desired.gateway() && !hasParentNetwork) || !desired.hostPorts().isEmpty();
        return needsAccess && !throughIngress && !isOnBridge;
    }

    /// Disconnects standalone containers from all overlays; they continue to run.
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

    /// The default routes of a task; empty if it has no access to the outside.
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

    private Optional<TaskNamespace.OutboundRoutes> routesThroughIngress(OverlayNetwork ingress, TaskEndpoint endpoint) {
        return ingress.hostAddress().map(host -> {
            TaskPlan.NextHop hop = new TaskPlan.NextHop(Cidr.of(host).address(), endpoint.device());
            Optional<TaskNamespace.Ipv6Alias> alias =
                    hasAliases ? Optional.of(alias(endpoint.address(), hop)) : Optional.empty();
            return new TaskNamespace.OutboundRoutes(List.of(hop), true, replyRouting, alias);
        });
    }

    private static TaskNamespace.Ipv6Alias alias(Cidr address, TaskPlan.NextHop hop) {
        return new TaskNamespace.Ipv6Alias(
                Ipv6Aliases.of(address.address()), new TaskPlan.NextHop(Ipv6Aliases.linkLocalNextHop(hop.gateway()), hop.device()));
    }

    /// Configures the IPv6 aliases of tasks that an earlier daemon has attached.
    void configureAliases(List<String> problems) {
        tasks.configureAliases(this::outboundRoutes, wereAliasesReenabled, problems);
    }

    private Sandbox sandbox(TaskPlan plan) {
        Path namespace = environment.namespacesDirectory().resolve(plan.task().taskId());
        return SandboxFiles.sandbox(
                plan, namespace, outboundRoutes(plan), environment.upstreamDnsServers().values("search"));
    }

    /// Removes a task's network. Safe to repeat.
    void detach(String taskId) throws IOException {
        try (var _ = HeldLock.lock(lock)) {
            Optional<TaskPlan> plan = tasks.find(taskId);
            if (plan.isPresent()) {
                releaseTask(plan.get());
                endDeadConnections();
            }
        }
    }

    /// Reverts what an attach has done.
    private void rollBackAttach(TaskPlan plan) throws IOException {
        try (var _ = HeldLock.lock(lock)) {
            Path namespace = environment.namespacesDirectory().resolve(plan.task().taskId());
            devices.vethPairs().disconnect(plan, new NetworkNamespace(namespace));
            releaseTask(plan);
        }
    }

    /// The kernel removes the veth pairs together with the namespace, many at a time, so the caller need not wait.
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

    /// Makes a task's addresses in these networks lead to one of the tasks that are attached with them now.
    private void handOverAddresses(TaskPlan plan, Set<String> networkIds) throws IOException {
        for (OverlayNetwork overlay : state.map(NetworkState::overlays).orElse(List.of())) {
            if (networkIds.contains(overlay.id())) {
                devices.vethPairs()
                        .handOver(plan.endpointOn(overlay.id()).orElseThrow(), tasks.membersOf(overlay), environment);
            }
        }
    }

    void removeFiles(String taskId) throws IOException {
        new NetworkNamespace(environment.namespacesDirectory().resolve(taskId)).remove();
        Files.deleteIfExists(environment.plansDirectory().resolve(taskId));
    }
}
