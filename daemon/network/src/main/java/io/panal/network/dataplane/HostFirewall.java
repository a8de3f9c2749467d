package io.panal.network.dataplane;

import io.panal.api.codec.Codec;
import io.panal.kernel.netfilter.FilterChain;
import io.panal.kernel.netfilter.Nftables;
import io.panal.kernel.netfilter.Protocol;
import io.panal.kernel.netlink.Links;
import io.panal.kernel.netlink.Netlink;
import io.panal.network.dataplane.NodeListeners.Purpose;
import io.panal.network.plan.HostPortKey;
import io.panal.network.plan.NetworkState;
import io.panal.network.task.Deviations;
import io.panal.network.task.KernelSettings;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/// Computes the traffic that must pass this host's firewalls, and keeps the firewalls open for that traffic if the
/// administrator permits.
///
/// Callers must hold the data plane's lock, except for [#problems] and [#isOpenRouter]. See
/// `design/network.md#firewalls`.
final class HostFirewall {
    private static final System.Logger LOG = System.getLogger(Dataplane.class.getName());

    /// Locates the saved firewall state, and the file that permits changes to other firewalls.
    private final Dataplane.Environment environment;
    /// The rtnetlink socket with which Docker's bridges are listed.
    private final Netlink route;
    /// The sysctls that Panal has changed, which show whether Panal enabled IP forwarding.
    private final KernelSettings settings;
    /// Panal's own nftables table, which marks the packets to allow.
    private final FirewallTable table;
    /// Keeps Panal's accept rule in other programs' chains, such as ufw's.
    private final ForeignFirewalls foreignFirewalls;
    /// Maintains Panal's zone and policy in firewalld.
    private final Firewalld firewalld;
    /// The TCP ports on which the daemon listens for other hosts, by function.
    private final Map<Purpose, Integer> listenerPorts = new EnumMap<>(Purpose.class);
    /// The nodes, interfaces and ports to allow, also stored on disk for daemon restarts.
    private SavedState savedState;
    /// The parsed addresses of the swarm's nodes, from [SavedState#nodes].
    private Set<InetAddress> nodes;
    /// Records whether this daemon has received the list of nodes from a leader.
    private boolean hasOrders;

    /// The interface names of dockerd's bridges on this host, as of the last repair.
    private List<String> dockerBridges = List.of();
    /// The IP versions for which packet forwarding had to be restricted when the firewall was last reconciled.
    /// Kept to detect a change of [#familiesToRestrict].
    private List<Nftables.Family> restrictedFamilies = List.of();

    /// Indicates that untrusted hosts can use this host as a router. Panal has enabled IP forwarding, but is not
    /// permitted to restrict forwarding in the firewall.
    private volatile boolean isOpenRouter;
    /// Records whether the administrator allowed Panal to change other programs' firewalls, as of the last
    /// firewall reconciliation.
    private boolean isPermitted;
    /// Indicates that firewalld is active and drops packets by default.
    private boolean hasFirewalld;
    /// Records whether the firewalls have been inspected since this daemon started.
    private boolean isExamined;
    /// Disables further firewall updates after shutdown.
    private boolean isClosed;
    /// The firewall chains of other programs that still drop Panal's packets.
    private List<ForeignFirewalls.BlockingChain> blockingChains = List.of();
    /// The error message of the last firewall check or update, if any.
    private Optional<String> failure = Optional.empty();
    /// The messages for operators about blocked traffic and failed firewall updates.
    private volatile List<String> problems = List.of();

    /// The firewall settings that a restarted daemon uses until the leader sends the desired state. The file
    /// disappears at reboot, as the overlays do.
    ///
    /// @param tunnels the VXLAN UDP port; empty outside a swarm
    /// @param relayed the published ports whose clients connect to a socket of the daemon
    /// @param direct the bridges whose containers are directly reachable; see [FirewallOpenings#direct]
    /// @param wireGuard WireGuard's UDP port; empty outside a swarm
    record SavedState(
            List<String> nodes,
            Optional<Integer> tunnels,
            List<String> devices,
            List<HostPortKey> relayed,
            List<String> direct,
            Optional<Integer> wireGuard) {
        /// The firewall state without nodes, interfaces or ports, used if no valid file exists.
        static final SavedState NOTHING =
                new SavedState(List.of(), Optional.empty(), List.of(), List.of(), List.of(), Optional.empty());
    }

    /// Loads the state that the previous daemon saved, without changing any firewall.
    HostFirewall(Dataplane.Environment environment, Netlink route, Netlink netfilter, KernelSettings settings)
            throws IOException {
        this.environment = environment;
        this.route = route;
        this.settings = settings;
        table = new FirewallTable(netfilter);
        foreignFirewalls = new ForeignFirewalls(environment.host(), netfilter);
        firewalld = new Firewalld(environment.host());
        savedState = read(environment.firewallStateFile());
        nodes = parseAddresses(savedState.nodes());
    }

    /// Loads the previous daemon's firewall state; returns an empty state if the file is missing or corrupt.
    private static SavedState read(Path file) throws IOException {
        try {
            return Files.exists(file)
                    ? Codec.BINARY.read(Files.readAllBytes(file), SavedState.class)
                    : SavedState.NOTHING;
        } catch (Codec.Malformed damaged) {
            LOG.log(Level.WARNING, () -> "the nodes' addresses are unknown until the next orders reason=" + damaged);
            return SavedState.NOTHING;
        }
    }

    /// Parses node addresses, skipping invalid and wildcard values, because the addresses are self-reported by the
    /// nodes.
    private static Set<InetAddress> parseAddresses(List<String> texts) {
        return Set.copyOf(texts.stream().flatMap(HostFirewall::parseAddress).toList());
    }

    /// Parses a node's IP address; returns an empty stream for an invalid or wildcard address.
    private static Stream<InetAddress> parseAddress(String text) {
        try {
            return Stream.of(InetAddress.ofLiteral(text)).filter(address -> !address.isAnyLocalAddress());
        } catch (IllegalArgumentException _) {
            return Stream.empty();
        }
    }

    /// Updates the firewall with the node addresses and the UDP ports from the leader.
    ///
    /// @param state the desired network state; empty if this node has left the swarm
    void onOrders(Optional<NetworkState> state) throws IOException {
        hasOrders = state.isPresent();
        List<String> addresses = state.map(NetworkState::trustedNodeAddresses).orElse(List.of());
        if (!addresses.equals(savedState.nodes())) {
            nodes = parseAddresses(addresses);
        }
        saveAndApply(new SavedState(
                addresses,
                state.map(NetworkState::dataPathPort),
                savedState.devices(),
                savedState.relayed(),
                savedState.direct(),
                state.map(desired -> desired.wireGuard().port())));
    }

    /// Updates the firewall with the interfaces whose traffic is forwarded, the directly reachable bridges, and
    /// the ports that the daemon relays.
    void setForwarding(List<String> devices, List<String> direct, List<HostPortKey> relayed) throws IOException {
        saveAndApply(new SavedState(
                savedState.nodes(), savedState.tunnels(), devices, relayed, direct, savedState.wireGuard()));
    }

    /// Stores the nodes, interfaces and ports to allow on disk, and updates the firewall rules.
    private void saveAndApply(SavedState next) throws IOException {
        if (!next.equals(savedState)) {
            savedState = next;
            Path complete = environment.firewallStateFile().resolveSibling("firewall.new");
            Files.write(complete, Codec.BINARY.write(next));
            Files.move(complete, environment.firewallStateFile(), StandardCopyOption.ATOMIC_MOVE);
        }
        table.reconcile(desiredOpenings());
        update();
    }

    /// Opens the firewall for a listener of the daemon, or withdraws the opening if `port` is empty.
    void setListenerPort(Purpose purpose, Optional<Integer> port) {
        port.ifPresentOrElse(number -> listenerPorts.put(purpose, number), () -> listenerPorts.remove(purpose));
        update();
    }

    /// Computes the traffic that the firewalls must allow, from the saved state and the daemon's listeners.
    private FirewallOpenings desiredOpenings() {
        List<HostPortKey> forNodes = new ArrayList<>();
        savedState.tunnels().ifPresent(port -> {
            forNodes.add(new HostPortKey(Protocol.UDP, port, ""));
            savedState.wireGuard().ifPresent(udp -> forNodes.add(new HostPortKey(Protocol.UDP, udp, "")));
            Stream.of(Purpose.MANAGER, Purpose.TRANSFER)
                    .forEach(purpose -> listenerPort(purpose).ifPresent(forNodes::add));
        });
        Set<HostPortKey> forAll = new HashSet<>(savedState.relayed());
        Stream.of(Purpose.INVITATION, Purpose.USERS, Purpose.HTTP, Purpose.HTTPS)
                .forEach(purpose -> listenerPort(purpose).ifPresent(forAll::add));
        // Open to all until the nodes are known: the list comes from a leader, and the election needs this port.
        if (!hasOrders || listenerPorts.containsKey(Purpose.INVITATION)) {
            listenerPort(Purpose.MANAGER).ifPresent(forAll::add);
        }
        List<String> dockers =
                savedState.devices().isEmpty() && savedState.tunnels().isEmpty() ? List.of() : dockerBridges;
        return new FirewallOpenings(
                savedState.devices(), savedState.direct(), dockers, nodes, forNodes, forAll, savedState.tunnels());
    }

    /// Returns the TCP port of one of the daemon's listeners; empty if the listener is closed.
    private Optional<HostPortKey> listenerPort(Purpose purpose) {
        return Optional.ofNullable(listenerPorts.get(purpose)).map(port -> new HostPortKey(Protocol.TCP, port, ""));
    }

    /// Rewrites Panal's firewall table after the desired state has changed. Runs a full repair the first time, and
    /// whenever the forwarding restrictions have changed.
    private void update() {
        attempt(() -> {
            if (!isExamined || !restrictedFamilies.equals(familiesToRestrict())) {
                repair();
            }
            table.reconcile(desiredOpenings());
        });
    }

    /// Repairs the host's firewall rules if the rules may be outdated. A repair follows a failed attempt, another
    /// program's change to a table, a change of IP forwarding, or a change of the administrator's permission to
    /// open the firewall.
    void check() {
        attempt(() -> {
            boolean hasFailed =
                    failure.isPresent() || blockingChains.stream().anyMatch(ForeignFirewalls.BlockingChain::hasFailed);
            if (hasFailed
                    || foreignFirewalls.hasChanged()
                    || isPermitted != Files.exists(environment.permission())
                    || !restrictedFamilies.equals(familiesToRestrict())) {
                repair();
            }
        });
    }

    /// A change to the firewall rules, whose failure is reported as a problem instead of being thrown.
    @FunctionalInterface
    private interface FirewallUpdate {
        /// Applies the change to the host's firewall rules.
        void run() throws IOException;
    }

    /// Runs a firewall update, schedules any change to firewalld, and refreshes the problem messages. Does nothing
    /// after [#close].
    private void attempt(FirewallUpdate step) {
        if (isClosed) {
            return;
        }
        try {
            step.run();
            if (updateFirewalldTarget()) {
                firewalld.reconcileAsync();
            }
        } catch (IOException failed) {
            failure = Optional.of(String.valueOf(failed.getMessage()));
        }
        refreshProblems();
    }

    /// Passes the desired state to [Firewalld], and returns whether firewalld needs an update.
    private boolean updateFirewalldTarget() {
        return firewalld.setDesired(hasFirewalld && isPermitted ? Optional.of(desiredOpenings()) : Optional.empty());
    }

    /// Restores Panal's firewall rules, and logs each difference found.
    private void repair() throws IOException {
        try (Deviations findings = Deviations.forDriftRepair()) {
            examine(findings);
            findings.differences()
                    .forEach(deviation -> LOG.log(
                            Level.INFO,
                            () -> "firewall changed what=\"%s\" found=\"%s\""
                                    .formatted(deviation.what(), deviation.found())));
        }
    }

    /// Compares Panal's firewall table, and Panal's rules in other programs' chains, with the desired state.
    /// Repairs the differences if `findings` allows repairs.
    void examine(Deviations findings) throws IOException {
        isExamined = true;
        boolean mayChange = Files.exists(environment.permission());
        if (findings.shouldRepair()) {
            foreignFirewalls.reset();
            isPermitted = mayChange;
            restrictedFamilies = familiesToRestrict();
            // Docker changes its rules after it has created a bridge.
            dockerBridges = Links.list(route).stream()
                    .map(Links.Link::name)
                    .filter(HostNetworks::isDockerBridgeName)
                    .sorted()
                    .toList();
        }
        table.check(findings);
        if (findings.shouldRepair()) {
            table.reconcile(desiredOpenings());
        }
        List<FilterChain> chains = foreignFirewalls.readChains();
        failure = Optional.empty();
        if (restrictForwarding(chains, mayChange, findings)) {
            chains = foreignFirewalls.readChains();
        }
        List<FilterChain> ofFirewalld = chains.stream()
                .filter(chain -> isOfFirewalld(chain) && chain.dropsByDefault())
                .toList();
        List<FilterChain> rest =
                chains.stream().filter(chain -> !isOfFirewalld(chain)).toList();
        hasFirewalld = !ofFirewalld.isEmpty();
        blockingChains = mayChange
                ? foreignFirewalls.reconcileAcceptRules(rest, findings)
                : Stream.concat(
                                rest.stream().flatMap(chain -> ForeignFirewalls.findBlocking(chain).stream()),
                                ofFirewalld.stream()
                                        .filter(chain -> !chain.mentions(FirewalldFile.POLICY))
                                        .map(ForeignFirewalls.BlockingChain::untilPermitted))
                        .toList();
        refreshProblems();
    }

    /// Returns the address families that this host forwards only because Panal enabled forwarding. Returns none if
    /// the host may act as a router.
    private List<Nftables.Family> familiesToRestrict() throws IOException {
        Set<String> changed = environment.mayRoute() ? Set.of() : settings.modifiedNames();
        return Stream.of(Nftables.Family.IPV4, Nftables.Family.IPV6)
                .filter(family -> changed.contains(
                        (family == Nftables.Family.IPV4 ? TaskAttachments.FORWARDING : Ipv6Forwarding.FORWARDING)
                                .name()))
                .toList();
    }

    /// Sets the `FORWARD` policy to `DROP` where needed and permitted, so that this host does not route for
    /// untrusted hosts.
    ///
    /// @return whether a chain may have changed
    private boolean restrictForwarding(List<FilterChain> chains, boolean mayChange, Deviations findings)
            throws IOException {
        List<Nftables.Family> open = familiesToRestrict().stream()
                .filter(family -> ForeignFirewalls.forwardsAll(chains, family))
                .toList();
        isOpenRouter = !open.isEmpty() && !mayChange;
        if (open.isEmpty() || !mayChange) {
            return false;
        }
        try {
            for (Nftables.Family family : open) {
                foreignFirewalls.dropForwarded(family, findings);
            }
        } catch (IOException failed) {
            failure = Optional.of("the host forwards the packets of untrusted clients: " + failed.getMessage());
        }
        return true;
    }

    /// Returns whether the host forwards untrusted hosts' packets, because Panal enabled forwarding but lacks the
    /// permission to restrict forwarding.
    boolean isOpenRouter() {
        return isOpenRouter;
    }

    /// Returns whether a chain is in firewalld's nftables table.
    private static boolean isOfFirewalld(FilterChain chain) {
        return chain.name().table().equals(Firewalld.TABLE);
    }

    /// Returns the firewalld adapter, updated with the current desired state. firewalld is slow, so callers run
    /// the comparison outside the data plane's lock.
    Firewalld firewalld() {
        boolean _ = updateFirewalldTarget();
        return firewalld;
    }

    /// Returns a message with a remedy for each kind of traffic that a firewall drops, and for failed updates.
    /// Needs no lock.
    List<String> problems() {
        return Stream.concat(
                        problems.stream(), firewalld.failure().map("could not change firewalld: "::concat).stream())
                .toList();
    }

    /// Rebuilds the messages for operators about blocked traffic and firewall errors, and logs the new messages.
    private void refreshProblems() {
        List<String> found = new ArrayList<>();
        FirewallOpenings desired = desiredOpenings();
        if (!desired.devices().isEmpty()) {
            found.addAll(blockedTrafficMessages(Nftables.Hook.FORWARD, "published ports and the containers' way out"));
        }
        if (desired.hasInput()) {
            found.addAll(blockedTrafficMessages(Nftables.Hook.INPUT, "the daemon's ports for other hosts"));
        }
        failure.ifPresent(reason -> found.add("could not check or change this node's firewall: " + reason));
        found.stream()
                .filter(problem -> !problems.contains(problem))
                .forEach(problem -> LOG.log(Level.WARNING, () -> "network problem=" + problem));
        problems = List.copyOf(found);
    }

    /// Returns a message with a fix for each foreign chain that drops Panal's packets at a netfilter hook.
    private List<String> blockedTrafficMessages(Nftables.Hook hook, String trafficDescription) {
        return blockingChains.stream()
                .filter(chain -> chain.hook() == hook)
                .map(chain -> "the firewall's %s blocks %s: %s"
                        .formatted(chain.name().displayName(), trafficDescription, chain.remedy()))
                .toList();
    }

    /// Stops all further firewall updates. The rules stay in the kernel and in firewalld.
    void close() {
        isClosed = true;
        boolean _ = firewalld.setDesired(Optional.empty());
    }
}
