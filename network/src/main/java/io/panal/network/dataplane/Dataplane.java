package io.panal.network.dataplane;

import io.panal.core.host.FirewallPermission;
import io.panal.kernel.disk.Directories;
import io.panal.kernel.netlink.Netlink;
import io.panal.kernel.system.Interrupts;
import io.panal.kernel.system.KernelNotifications;
import io.panal.kernel.system.NetworkNamespace;
import io.panal.network.names.SavedDnsNames;
import io.panal.network.names.Resolver;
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
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Configures this host's part of the cluster's networks. Start at [#apply], which receives the whole wanted state
/// and makes the kernel match it.
///
/// All calls are safe to repeat. A new daemon adopts what the earlier one has configured, without interrupting
/// connections. Safe for concurrent use.
public final class Dataplane implements Closeable {
    private static final System.Logger LOG = System.getLogger(Dataplane.class.getName());

    private final Environment environment;
    private final Netlink route;
    private final Netlink netfilter;
    private final KernelSettings settings;
    private final Ipv6Aliases aliases;
    private final Overlays overlays;
    private final TaskAttachments.Devices devices;
    private final LocalTasks tasks;
    private final TaskAttachments attachments;
    private final HostNetworks hostNetworks;
    private final OrphanedVethPairs orphans = new OrphanedVethPairs();
    private final ReentrantLock lock = new ReentrantLock();
    /// Signals that [#apply] has made the kernel match.
    private final Condition reconciled = lock.newCondition();
    private final AtomicBoolean isUpdatePending = new AtomicBoolean();
    private final PeerMonitor peers;
    private final HostFirewall firewall;
    private final DriftCheck driftCheck;
    private final PeriodicCheck periodicCheck;
    private final HostProbes probes;
    /// The last orders. They still contain tasks on unresponsive nodes, unlike the state of [TaskAttachments].
    private Optional<NetworkState> orders = Optional.empty();
    private volatile List<String> problems = List.of();

    /// The directories and namespaces that a data plane uses.
    ///
    /// @param runDirectory a directory that a reboot empties, such as `/run/panal`
    /// @param host the namespace with the node's addresses
    /// @param resolvConf the host's file; its name servers answer for names outside the cluster
    /// @param pools subnets for networks of this host
    /// @param permission while this file exists, the data plane opens the firewalls of other programs for itself
    /// @param mayRoute whether the host may forward strangers' packets after the data plane has switched
    ///   forwarding on
    public record Environment(
            Path runDirectory,
            NetworkNamespace host,
            Path resolvConf,
            AddressPools pools,
            Path permission,
            boolean mayRoute) {
        public Environment(Path runDirectory, NetworkNamespace host, Path resolvConf) {
            this(runDirectory, host, resolvConf, AddressPools.DEFAULT, runDirectory.resolve("open-firewall"), true);
        }

        /// For the namespace of this process.
        public static Environment ofHost(Path runDirectory, Path resolvConf, AddressPools pools, boolean mayRoute) {
            Path permission = Path.of(FirewallPermission.FILE);
            return new Environment(runDirectory, NetworkNamespace.ofProcess(), resolvConf, pools, permission, mayRoute);
        }

        UpstreamServers upstreamDnsServers() {
            return new UpstreamServers(host, resolvConf);
        }

        Path namespacesDirectory() {
            return runDirectory.resolve("netns");
        }

        Path overlaysDirectory() {
            return overlaysIn(runDirectory);
        }

        /// The directory with the namespace of each overlay.
        public static Path overlaysIn(Path runDirectory) {
            return runDirectory.resolve("network/overlays");
        }

        Path plansDirectory() {
            return runDirectory.resolve("network/tasks");
        }

        TaskPlanFile planFile(String taskId) {
            return new TaskPlanFile(plansDirectory().resolve(taskId));
        }

        Path firewallStateFile() {
            return runDirectory.resolve("network/firewall");
        }

        Path dnsNamesFile() {
            return runDirectory.resolve("network/names");
        }

        Path savedSysctlsFile() {
            return runDirectory.resolve("network/settings");
        }
    }

    /// What depends on the kernel, and what tests change.
    ///
    /// @param checkInterval between two checks for changes of other programs
    /// @param mayKernelEncrypt whether the kernel encrypts networks if it can
    record Tuning(ReplyRouting replyRouting, Duration checkInterval, boolean mayKernelEncrypt) {
        Tuning(ReplyRouting replyRouting, Duration checkInterval) {
            this(replyRouting, checkInterval, true);
        }
    }

    private Dataplane(Environment environment, Netlink route, Netlink netfilter, Tuning tuning) throws IOException {
        this.environment = environment;
        this.route = route;
        this.netfilter = netfilter;
        periodicCheck = new PeriodicCheck(tuning.checkInterval(), this::checkForDrift);
        settings = new KernelSettings(environment.host(), environment.savedSysctlsFile());
        var encrypted = new EncryptedNetworks(environment.host(), tuning.mayKernelEncrypt(), this::onDirectPeersChanged);
        overlays = new Overlays(environment, route, settings, encrypted);
        aliases = Ipv6Aliases.ofThisKernel(settings, tuning.replyRouting());
        firewall = new HostFirewall(environment, route, netfilter, settings);
        devices = createDevices();
        Resolver resolver = Resolver.start(environment.upstreamDnsServers());
        probes = new HostProbes(resolver.watch());
        tasks = new LocalTasks(resolver, tuning.replyRouting(), SavedDnsNames.loadAndDelete(environment.dnsNamesFile()));
        attachments = new TaskAttachments(environment, devices, tasks, tuning.replyRouting(), netfilter, lock);
        DriftCheck.Watches watches = new DriftCheck.Watches(
                new NamespaceChanges(environment.host().enter(KernelNotifications::ofLinksHere)),
                new TableWatch(netfilter, false));
        driftCheck = new DriftCheck(environment, overlays, devices, attachments, watches);
        peers = new PeerMonitor(environment.host(), this::applyAgain);
        hostNetworks = new HostNetworks(this, route, devices, attachments);
    }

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
                new NodePorts(new PortReservations(environment.host()), new HostTable(netfilter), gateway, bridges, firewall),
                new TaskFilters(overlays, netfilter));
    }

    /// Opens a data plane and adopts the existing tasks. It changes nothing until [#apply].
    public static Dataplane open(Environment environment) throws IOException {
        return open(environment, new Tuning(ReplyRouting.ofThisKernel(), PeriodicCheck.DEFAULT_INTERVAL));
    }

    static Dataplane open(Environment environment, Tuning tuning) throws IOException {
        Files.createDirectories(environment.namespacesDirectory());
        Files.createDirectories(environment.overlaysDirectory());
        Files.createDirectories(environment.plansDirectory());
        Dataplane dataplane = new Dataplane(environment, Netlink.route(environment.host()), Netlink.netfilter(environment.host()), tuning);
        dataplane.adopt();
        return dataplane;
    }

    /// Holds the lock until it is closed.
    interface Locked extends AutoCloseable {
        @Override
        void close();
    }

    Locked lock() {
        lock.lock();
        return lock::unlock;
    }

    private void adopt() throws IOException {
        attachments.reset(overlays.hasExistingNamespaces());
        devices.gateway().adopt();
        for (Path file : listSorted(environment.plansDirectory())) {
            String id = file.getFileName().toString();
            try {
                TaskPlan plan = new TaskPlanFile(file).read();
                tasks.add(plan, TaskNamespace.adopt(environment.namespacesDirectory().resolve(id)), true);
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

    /// Makes the host match a state.
    ///
    /// @return a sentence for operators about each part that failed; the next call tries it again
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

    private List<String> reconcile(NetworkState desiredByOrders, Deviations findings) throws IOException {
        NetworkState desired = aliases.withAliases(
                desiredByOrders.withoutBackendsOn(peers.unresponsive()), mesh -> overlays.canHaveIpv6(desiredByOrders, mesh));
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

    /// Compares the wanted with the actual configuration.
    ///
    /// @param shouldRepair whether to repair differences
    /// @return the differences; empty while nothing is wanted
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
                                .formatted(deviation.where(), deviation.what(), deviation.found(), deviation.wanted())));
    }

    /// Repairs what other programs have changed, if the kernel has notified of any change.
    private void checkForDrift() {
        try (var _ = lock()) {
            firewall.check();
            driftCheck.check(tasks, this::repair);
        }
    }

    /// Where the daemon's listeners register their ports.
    public NodeListeners listeners() {
        return (purpose, port) -> {
            try (var _ = lock()) {
                periodicCheck.start();
                firewall.setListenerPort(purpose, port);
            }
        };
    }

    /// Starts the periodic check for changes of other programs.
    void startChecks() {
        periodicCheck.start();
    }

    /// Whether this node has changed nothing itself for a while.
    boolean isIdle() {
        return driftCheck.isIdle();
    }

    /// Applies the orders again on another thread, because the calling one sends packets, and others wait for it
    /// while they hold the lock. Changes during the wait for the lock are handled together.
    private void onDirectPeersChanged() {
        if (isUpdatePending.compareAndSet(false, true)) {
            Thread.ofVirtual().name("direct-peers").start(() -> {
                try (var _ = lock()) {
                    isUpdatePending.set(false);
                    applyAgain();
                }
            });
        }
    }

    private void applyAgain() {
        try (var _ = lock()) {
            if (orders.isPresent()) {
                apply(orders.get());
            }
        } catch (IOException failure) {
            LOG.log(Level.WARNING, "could not update the network after a change of another node", failure);
        }
    }

    /// The hosts of other nodes that have stopped responding to this node.
    public Set<InetAddress> unresponsiveHosts() {
        return peers.unresponsive();
    }

    /// Adds conflicts with other programs, logs the new problems, and keeps all for [#problems].
    List<String> recordProblems(List<String> messages) throws IOException {
        List<BridgeNetwork> bridges = devices.bridges().desiredNetworks();
        messages.addAll(SubnetConflicts.problems(
                route, SubnetConflicts.panalSubnets(attachments.state(), devices.gateway().subnet(), bridges)));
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

    /// The networks that exist only on this host.
    public HostNetworks hostNetworks() {
        return hostNetworks;
    }

    /// The networks of all tasks, including those that are being attached.
    public List<TaskNetwork> tasks() {
        try (var _ = lock()) {
            return tasks.plans().stream().map(TaskPlan::task).toList();
        }
    }

    /// The path of a task's namespace, even if it does not exist yet.
    public Path namespace(String taskId) {
        return environment.namespacesDirectory().resolve(taskId);
    }

    /// Waits until an overlay exists, or it is known why it cannot. In the second case, [#attach] reports the
    /// reason.
    ///
    /// @return false after the timeout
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

    /// The result of the last [#apply], and what firewalls block.
    public List<String> problems() {
        return Stream.concat(problems.stream(), firewall.problems().stream()).toList();
    }

    public HostProbes probes() {
        return probes;
    }

    /// Whether the host forwards strangers' packets because the data plane has switched forwarding on.
    public boolean isOpenRouter() {
        return firewall.isOpenRouter();
    }

    /// Prepares a task's network. If the task already has a network, it is kept and changed: the task leaves the
    /// networks that are not wanted any more, and joins new ones.
    ///
    /// @throws PortTakenException if one of its host ports is in use
    /// @throws IOException if the network cannot be prepared; the message is for users, and nothing remains
    public Sandbox attach(TaskNetwork desired) throws IOException {
        periodicCheck.start();
        driftCheck.recordOwnChange();
        return attachments.attach(desired);
    }

    /// Says what runs in an attached network. Call it before the container starts, and in a new daemon before the
    /// first [#apply].
    ///
    /// @param service its key in [NetworkState#targets]; empty if it has none
    /// @param hasNetAdmin whether it has `NET_ADMIN`, and so may send under other addresses than its own
    public void configureTaskFilters(String taskId, String service, boolean hasNetAdmin) {
        try (var _ = lock()) {
            tasks.find(taskId).ifPresent(plan -> devices.filters().configureTask(plan, service, hasNetAdmin));
            attachments.reconcileFilters();
        }
    }

    /// The network of a task, if it is ready.
    public Optional<Sandbox> findSandbox(String taskId) {
        return attachments.findSandbox(taskId);
    }

    /// Removes a task's network. Safe to repeat.
    public void detach(String taskId) throws IOException {
        driftCheck.recordOwnChange();
        attachments.detach(taskId);
    }

    /// Removes the networks of all other tasks, and what interrupted attaches have left.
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

    /// Removes the cluster's networks from the kernel, because this node has left the swarm. Networks of this host
    /// remain with their containers.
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

    /// Closes all sockets. The kernel keeps its configuration, and connections continue.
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

    /// The files of a directory, sorted by name.
    static List<Path> listSorted(Path directory) throws IOException {
        return Directories.list(directory).stream().sorted().toList();
    }
}
