package io.panal.network.dataplane;

import io.panal.api.host.FirewallPermission;
import io.panal.kernel.disk.Directories;
import io.panal.kernel.netlink.Netlink;
import io.panal.kernel.system.Interrupts;
import io.panal.kernel.system.KernelNotifications;
import io.panal.kernel.system.NetworkNamespace;
import io.panal.kernel.system.OpenFileLimit;
import io.panal.network.names.Resolver;
import io.panal.network.names.SavedDnsNames;
import io.panal.network.names.UpstreamServers;
import io.panal.network.plan.AddressPools;
import io.panal.network.plan.BridgeNetwork;
import io.panal.network.plan.Cidr;
import io.panal.network.plan.Deviation;
import io.panal.network.plan.NetworkState;
import io.panal.network.plan.TaskNetwork;
import io.panal.network.plan.TaskPlan;
import io.panal.network.plan.TaskPlanFile;
import io.panal.network.task.Deviations;
import io.panal.network.task.Ipv6Aliases;
import io.panal.network.task.KernelSettings;
import io.panal.network.task.ReplyRouting;
import io.panal.network.task.TableWatch;
import io.panal.network.task.TaskNamespace;
import io.panal.network.wireguard.WireGuardNamespace;
import java.io.Closeable;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.lang.System.Logger.Level;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Configures this host's part of the cluster's networks. Start at [#apply], which reconciles the kernel with the
/// whole desired state.
///
/// All calls are idempotent and thread-safe. A restarted daemon adopts the previous daemon's configuration without
/// interrupting connections.
public final class Dataplane implements Closeable {
    private static final System.Logger LOG = System.getLogger(Dataplane.class.getName());

    /// The run directory, host network namespace and address pools in use.
    private final Environment environment;
    /// The rtnetlink socket for the host's interfaces, addresses and routes.
    private final Netlink route;
    /// The netlink socket for the host's nftables and conntrack.
    private final Netlink netfilter;
    /// Sets the host's network sysctls, and saves the previous values.
    private final KernelSettings settings;
    /// Gives tasks IPv6 addresses derived from the IPv4 addresses, for IPv6 clients of published ports.
    private final Ipv6Aliases aliases;
    /// Manages the namespace, bridge and VXLAN interface of each overlay network on this node.
    private final Overlays overlays;
    /// The components that manage the host's bridges, veth pairs, published ports and packet filters.
    private final TaskAttachments.Devices devices;
    /// The attached containers of this host, with DNS and load balancing for each.
    private final LocalTasks tasks;
    /// Creates and removes the tasks' network namespaces.
    private final TaskAttachments attachments;
    /// Manages the bridge, macvlan and ipvlan networks that exist only on this host.
    private final HostNetworks hostNetworks;
    /// Removes the veth pairs that no longer belong to a task.
    private final OrphanedVethPairs orphans = new OrphanedVethPairs();
    /// Serializes changes to the host's network configuration.
    private final ReentrantLock lock = new ReentrantLock();
    /// Signals waiting threads each time the kernel has been reconciled with the desired state.
    private final Condition reconciled = lock.newCondition();
    /// Pings the other nodes, so that load balancing can skip unresponsive nodes.
    private final PeerMonitor peers;
    /// Opens the host's firewalls for swarm traffic and published ports.
    private final HostFirewall firewall;
    /// Detects changes that other programs make to Panal's network configuration.
    private final DriftCheck driftCheck;
    /// The timer that triggers checks for network changes by other programs.
    private final PeriodicCheck periodicCheck;
    /// Tells how far this node's WireGuard tunnels are.
    private final Handshakes handshakes;
    /// The health checks for the host's DNS servers and conntrack table.
    private final HostProbes probes;
    /// The desired state that the leader sent last. Unlike the state in [TaskAttachments], this state still
    /// includes tasks on unresponsive nodes.
    private Optional<NetworkState> orders = Optional.empty();
    /// The messages for operators about the failures of the last network reconciliation.
    private volatile List<String> problems = List.of();

    /// The directories, host namespace and host settings with which a data plane works.
    ///
    /// @param runDirectory a directory that a reboot empties, such as `/run/panal`
    /// @param host the network namespace with the node's addresses
    /// @param resolvConf the host's `resolv.conf`, whose name servers resolve names outside the cluster
    /// @param pools the subnets for host-local networks
    /// @param permission the marker file whose existence allows the data plane to add rules to other programs'
    ///     firewalls
    /// @param mayRoute whether the host may forward untrusted hosts' packets after the data plane has enabled IP
    ///     forwarding
    public record Environment(
            Path runDirectory,
            NetworkNamespace host,
            Path resolvConf,
            AddressPools pools,
            Path permission,
            boolean mayRoute) {
        /// Creates an environment with the default address pools, unrestricted forwarding, and the firewall
        /// permission file in the run directory.
        public Environment(Path runDirectory, NetworkNamespace host, Path resolvConf) {
            this(runDirectory, host, resolvConf, AddressPools.DEFAULT, runDirectory.resolve("open-firewall"), true);
        }

        /// Returns the environment for this process's network namespace, with the system-wide firewall
        /// permission file.
        public static Environment ofHost(Path runDirectory, Path resolvConf, AddressPools pools, boolean mayRoute) {
            Path permission = Path.of(FirewallPermission.FILE);
            return new Environment(runDirectory, NetworkNamespace.ofProcess(), resolvConf, pools, permission, mayRoute);
        }

        UpstreamServers upstreamDnsServers() {
            return new UpstreamServers(host, resolvConf);
        }

        /// Returns the directory in which the tasks' network namespaces are mounted.
        Path namespacesDirectory() {
            return runDirectory.resolve("netns");
        }

        /// Returns the directory in which the overlays' network namespaces are mounted.
        Path overlaysDirectory() {
            return overlaysIn(runDirectory);
        }

        /// Returns the subdirectory of a run directory in which the overlays' network namespaces are mounted.
        public static Path overlaysIn(Path runDirectory) {
            return runDirectory.resolve("network/overlays");
        }

        /// Returns the directory that stores the network plan of each attached task, for adoption after a
        /// daemon restart.
        Path plansDirectory() {
            return runDirectory.resolve("network/tasks");
        }

        /// Returns the file that preserves a task's network settings across daemon restarts.
        TaskPlanFile planFile(String taskId) {
            return new TaskPlanFile(plansDirectory().resolve(taskId));
        }

        /// Returns the file that preserves the swarm's firewall openings across daemon restarts.
        Path firewallStateFile() {
            return runDirectory.resolve("network/firewall");
        }

        /// Returns the file that preserves the overlays' DNS records across daemon restarts.
        Path dnsNamesFile() {
            return runDirectory.resolve("network/names");
        }

        /// Returns the file with the original values of the sysctls that Panal has changed.
        Path savedSysctlsFile() {
            return runDirectory.resolve("network/settings");
        }
    }

    /// The data plane's options that depend on the kernel, or that tests override.
    ///
    /// @param checkInterval the time between two checks for changes by other programs
    record Tuning(ReplyRouting replyRouting, Duration checkInterval) {}

    private Dataplane(Environment environment, Netlink route, Netlink netfilter, Tuning tuning) throws IOException {
        this.environment = environment;
        this.route = route;
        this.netfilter = netfilter;
        periodicCheck = new PeriodicCheck(tuning.checkInterval(), this::checkForDrift);
        settings = new KernelSettings(environment.host(), environment.savedSysctlsFile());
        var wireGuard = new WireGuardNamespace(
                environment.host(), route, environment.runDirectory().resolve("network"));
        overlays = new Overlays(environment, route, settings, wireGuard);
        handshakes = new Handshakes(this, wireGuard, overlays);
        aliases = Ipv6Aliases.ofThisKernel(settings, tuning.replyRouting());
        firewall = new HostFirewall(environment, route, netfilter, settings);
        devices = createDevices();
        Resolver resolver = Resolver.start(environment.upstreamDnsServers());
        probes = new HostProbes(resolver.watch());
        tasks = new LocalTasks(
                resolver, tuning.replyRouting(), SavedDnsNames.loadAndDelete(environment.dnsNamesFile()));
        attachments = new TaskAttachments(environment, devices, tasks, tuning.replyRouting(), netfilter, lock);
        DriftCheck.Watches watches = new DriftCheck.Watches(
                new NamespaceChanges(environment.host().enter(KernelNotifications::ofLinksHere)),
                new TableWatch(netfilter, false));
        driftCheck = new DriftCheck(environment, overlays, devices, attachments, watches);
        peers = new PeerMonitor(environment.host(), this::applyAgain);
        hostNetworks = new HostNetworks(this, route, devices, attachments);
    }

    /// Constructs the components that manage the host's bridges, veth pairs, published ports and packet filters.
    private TaskAttachments.Devices createDevices() throws IOException {
        Ipv6Forwarding ipv6 = new Ipv6Forwarding(route, settings);
        GatewayBridge gateway = new GatewayBridge(route, settings, environment.pools());
        Bridges bridges = new Bridges(route, settings, ipv6);
        ParentInterfaces parents = new ParentInterfaces(route);
        return new TaskAttachments.Devices(
                settings,
                new Ipv6AliasRoutes(route, settings, ipv6),
                gateway,
                bridges,
                parents,
                new VethPairs(route, overlays, gateway, bridges, parents),
                new NodePorts(
                        new PortReservations(environment.host(), OpenFileLimit.read()),
                        new HostTable(netfilter),
                        gateway,
                        bridges,
                        firewall),
                new TaskFilters(overlays, netfilter));
    }

    /// Opens a data plane and adopts the existing tasks. The kernel is not changed until [#apply].
    public static Dataplane open(Environment environment) throws IOException {
        return open(environment, new Tuning(ReplyRouting.ofThisKernel(), PeriodicCheck.DEFAULT_INTERVAL));
    }

    /// Opens a data plane with explicit options, and adopts the tasks of the previous daemon.
    static Dataplane open(Environment environment, Tuning tuning) throws IOException {
        Files.createDirectories(environment.namespacesDirectory());
        Files.createDirectories(environment.overlaysDirectory());
        Files.createDirectories(environment.plansDirectory());
        Dataplane dataplane = new Dataplane(
                environment, Netlink.route(environment.host()), Netlink.netfilter(environment.host()), tuning);
        dataplane.adopt();
        return dataplane;
    }

    /// A try-with-resources handle that releases the data plane's lock on close.
    interface Locked extends AutoCloseable {
        @Override
        void close();
    }

    /// Acquires the lock for network changes, and returns a handle that unlocks on close.
    Locked lock() {
        lock.lock();
        return lock::unlock;
    }

    /// Restores the tasks, gateway addresses and port reservations that the previous daemon left behind.
    private void adopt() throws IOException {
        attachments.reset(overlays.hasExistingNamespaces());
        devices.gateway().adopt();
        for (Path file : listSorted(environment.plansDirectory())) {
            String id = file.getFileName().toString();
            try {
                TaskPlan plan = new TaskPlanFile(file).read();
                tasks.add(
                        plan,
                        TaskNamespace.adopt(environment.namespacesDirectory().resolve(id)),
                        true);
                plan.gatewayAddress().ifPresent(address -> devices.gateway().adopt(address.address()));
                devices.ports().adopt(plan);
            } catch (IOException | RuntimeException unusable) {
                // A damaged file may contain an address or a number that no parser accepts.
                LOG.log(
                        Level.WARNING,
                        () -> "could not adopt the network of a task task=%s reason=%s".formatted(id, unusable));
            }
        }
    }

    /// Reconciles the host's network configuration with the desired state from the leader.
    ///
    /// @return a message for operators about each part that failed; the next call retries these parts
    /// @throws IOException if everything failed, for example because no interface has the node's address
    public List<String> apply(NetworkState newOrders) throws IOException {
        try (var _ = lock()) {
            driftCheck.beforeOwnChange(tasks, this::repair);
            orders = Optional.of(newOrders);
            firewall.onOrders(orders);
            peers.monitor(newOrders.peerHosts(), InetAddress.ofLiteral(newOrders.nodeAddress()));
            periodicCheck.start();
            return reconcile(newOrders, Deviations.forUpdate());
        }
    }

    /// Applies the desired network configuration to this host's kernel, and returns the problem messages. Tasks on
    /// unresponsive nodes are left out of load balancing.
    private List<String> reconcile(NetworkState desiredByOrders, Deviations findings) throws IOException {
        NetworkState desired = aliases.withAliases(
                desiredByOrders.withoutBackendsOn(peers.unresponsive()),
                mesh -> overlays.canHaveIpv6(desiredByOrders, mesh));
        List<String> found = new ArrayList<>();
        attachments.setDesired(desired);
        driftCheck.run(tasks, found, findings);
        attachments.reconcilePublishedPorts(found);
        attachments.updateDnsNames();
        tasks.reconcileServices(desired, found);
        tasks.reconcileReplyRoutes(desired, found);
        attachments.configureAliases(found);
        attachments.endDeadConnections();
        removeOrphanedVethPairs();
        reconciled.signalAll();
        return recordProblems(found);
    }

    /// Compares the whole desired network and firewall configuration with the actual configuration.
    ///
    /// @param shouldRepair whether to repair the differences
    /// @return the differences; empty while there is no desired state
    public List<Deviation> examine(boolean shouldRepair) throws IOException {
        try (Deviations findings = Deviations.forFullCheck(shouldRepair)) {
            Firewalld firewalld;
            try (var _ = lock()) {
                firewall.examine(findings);
                firewalld = firewall.firewalld();
                if (shouldRepair) {
                    repair(findings);
                } else {
                    driftCheck.run(tasks, new ArrayList<>(), findings);
                }
            }
            firewalld.examine(findings);
            return findings.differences();
        }
    }

    /// Restores the desired network configuration in the kernel, and logs each repaired difference.
    private void repair(Deviations findings) throws IOException {
        if (orders.isPresent()) {
            reconcile(orders.get(), findings);
        } else {
            List<String> found = new ArrayList<>();
            driftCheck.run(tasks, found, findings);
            attachments.reconcilePublishedPorts(found);
            List<String> _ = recordProblems(found);
        }
        findings.differences()
                .forEach(deviation -> LOG.log(
                        Level.WARNING,
                        () -> "network repaired where=\"%s\" what=\"%s\" found=\"%s\" desired=\"%s\""
                                .formatted(
                                        deviation.where(), deviation.what(), deviation.found(), deviation.wanted())));
    }

    /// Repairs changes that other programs made to the firewall or the networks, if the kernel has reported any
    /// change.
    private void checkForDrift() {
        try (var _ = lock()) {
            firewall.check();
            driftCheck.check(tasks, this::repair);
        }
    }

    /// Returns the callback through which the daemon's listeners register TCP ports with the host firewall.
    public NodeListeners listeners() {
        return (purpose, port) -> {
            try (var _ = lock()) {
                periodicCheck.start();
                firewall.setListenerPort(purpose, port);
            }
        };
    }

    /// Starts the periodic check for network changes by other programs, unless already started.
    void startChecks() {
        periodicCheck.start();
    }

    /// Returns whether the data plane has begun no network change within the last second.
    boolean isIdle() {
        return driftCheck.isIdle();
    }

    /// Reapplies the last desired state after a change of another node, and logs any failure.
    private void applyAgain() {
        try (var _ = lock()) {
            if (orders.isPresent()) {
                apply(orders.get());
            }
        } catch (IOException failure) {
            LOG.log(Level.WARNING, "could not update the network after a change of another node", failure);
        }
    }

    /// Returns the addresses of the other nodes that have stopped responding to this node's pings.
    public Set<InetAddress> unresponsiveHosts() {
        return peers.unresponsive();
    }

    /// Adds subnet and address conflicts to the given problem messages, logs the new messages, and stores all for
    /// [#problems].
    List<String> recordProblems(List<String> messages) throws IOException {
        List<BridgeNetwork> bridges = devices.bridges().desiredNetworks();
        messages.addAll(SubnetConflicts.problems(
                route,
                SubnetConflicts.panalSubnets(
                        attachments.state(), devices.gateway().subnet(), bridges)));
        peers.problem().ifPresent(messages::add);
        messages.stream()
                .filter(problem -> !problems.contains(problem))
                .forEach(problem -> LOG.log(Level.WARNING, () -> "network problem=" + problem));
        problems = List.copyOf(messages);
        return problems;
    }

    void removeOrphanedVethPairs() throws IOException {
        orphans.sweep(overlays, devices.vethPairs().hostBridges(), tasks.plans());
    }

    /// Returns the state of this node's WireGuard tunnels.
    public Handshakes handshakes() {
        return handshakes;
    }

    /// Returns the API for the bridge, macvlan and ipvlan networks that exist only on this host.
    public HostNetworks hostNetworks() {
        return hostNetworks;
    }

    /// Returns the network settings of all local tasks, including tasks that are still being attached.
    public List<TaskNetwork> tasks() {
        try (var _ = lock()) {
            return tasks.plans().stream().map(TaskPlan::task).toList();
        }
    }

    /// Returns the path of a task's network namespace, which need not exist yet.
    public Path namespace(String taskId) {
        return environment.namespacesDirectory().resolve(taskId);
    }

    /// Waits until an overlay has been set up on this node, or the setup has failed. After a failure, [#attach]
    /// reports the reason.
    ///
    /// @return false on timeout
    public boolean awaitOverlay(String networkId, Duration timeout) throws InterruptedIOException {
        long left = timeout.toNanos();
        try (var _ = lock()) {
            while (!overlays.isReadyOrFailed(networkId)) {
                if (left <= 0) {
                    return false;
                }
                left = reconciled.awaitNanos(left);
            }
            return true;
        } catch (InterruptedException _) {
            throw Interrupts.failure("context canceled");
        }
    }

    /// Returns operator messages about the failures of the last [#apply], and about traffic that firewalls block.
    public List<String> problems() {
        return Stream.concat(problems.stream(), firewall.problems().stream()).toList();
    }

    /// Returns the health checks for the host's DNS servers and conntrack table.
    public HostProbes probes() {
        return probes;
    }

    /// Returns whether enabling IP forwarding for containers has made this host an open router, which forwards the
    /// packets of untrusted hosts.
    public boolean isOpenRouter() {
        return firewall.isOpenRouter();
    }

    /// Creates a task's network namespace and connects the task to the desired networks. If the task is already
    /// attached, the namespace is kept, and the task leaves obsolete networks and joins new networks.
    ///
    /// @throws PortTakenException if a host port of the task is in use
    /// @throws IOException if the setup fails; the message is for users, and the partial setup is removed
    public Sandbox attach(TaskNetwork desired) throws IOException {
        periodicCheck.start();
        driftCheck.recordOwnChange();
        return attachments.attach(desired);
    }

    /// Sets the service and privileges that determine an attached task's packet filters. Must be called before the
    /// container starts, and after a daemon restart before the first [#apply].
    ///
    /// @param service the service's key in [NetworkState#targets]; empty if there is none
    /// @param hasNetAdmin whether the container has `NET_ADMIN`, and so may send from other source addresses
    public void configureTaskFilters(String taskId, String service, boolean hasNetAdmin) {
        try (var _ = lock()) {
            tasks.find(taskId).ifPresent(plan -> devices.filters().configureTask(plan, service, hasNetAdmin));
            attachments.reconcileFilters();
        }
    }

    /// Returns a task's network sandbox, or empty unless the task is fully attached.
    public Optional<Sandbox> findSandbox(String taskId) {
        return attachments.findSandbox(taskId);
    }

    /// Removes a task's network namespace, and releases the task's addresses and ports. Idempotent.
    public void detach(String taskId) throws IOException {
        driftCheck.recordOwnChange();
        attachments.detach(taskId);
    }

    /// Detaches all tasks other than the given tasks, and removes the leftovers of interrupted attach calls.
    public void detachAllExcept(Set<String> taskIds) throws IOException {
        try (var _ = lock()) {
            for (TaskPlan plan : tasks.readyPlans()) {
                if (!taskIds.contains(plan.task().taskId())) {
                    detach(plan.task().taskId());
                }
            }
            for (Path directory : List.of(environment.namespacesDirectory(), environment.plansDirectory())) {
                for (Path file : listSorted(directory)) {
                    if (!tasks.contains(file.getFileName().toString())) {
                        attachments.removeFiles(file.getFileName().toString());
                    }
                }
            }
            removeOrphanedVethPairs();
        }
    }

    /// Removes the cluster's networks from the kernel after this node has left the swarm. Host-local networks and
    /// their containers remain.
    public void clear() throws IOException {
        try (var _ = lock()) {
            detachAllExcept(tasks.readyPlans().stream()
                    .map(plan -> plan.task().taskId())
                    .filter(TaskNetwork::isStandalone)
                    .collect(Collectors.toSet()));
            attachments.leaveOverlays();
            orphans.clear(overlays, devices.vethPairs().hostBridges(), tasks.plans());
            orders = Optional.empty();
            peers.monitor(Set.of());
            attachments.reset(false);
            overlays.clear();
            firewall.onOrders(orders);
            if (tasks.isGatewayUnused()) {
                devices.gateway().remove();
            }
            attachments.updateDnsNames();
            attachments.reconcilePublishedPorts(new ArrayList<>());
            List<BridgeNetwork> bridges = devices.bridges().desiredNetworks();
            if (!devices.gateway().isCreated() && bridges.isEmpty()) {
                devices.ports().clear();
                settings.restore("");
            } else if (bridges.stream()
                    .flatMap(bridge -> bridge.gateways().stream())
                    .noneMatch(Cidr::isIpv6)) {
                settings.restore("ipv6/");
            }
            problems = List.of();
        }
    }

    /// Stops the background checks and closes all sockets. The kernel configuration stays in place, so connections
    /// continue.
    @Override
    public void close() throws IOException {
        lock.lock();
        try (route;
                netfilter;
                overlays;
                var _ = devices.ports();
                driftCheck;
                periodicCheck;
                peers) {
            orders.ifPresent(last -> SavedDnsNames.save(last.overlays(), environment.dnsNamesFile()));
            orders = Optional.empty();
            firewall.close();
            tasks.close();
        } finally {
            lock.unlock();
        }
    }

    /// Returns the entries of a directory, sorted by name.
    static List<Path> listSorted(Path directory) throws IOException {
        return Directories.list(directory).stream().sorted().toList();
    }
}
