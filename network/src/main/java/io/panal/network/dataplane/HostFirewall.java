package io.panal.network.dataplane;

import io.panal.core.codec.Codec;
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

/// Decides what must pass this host's firewalls, and keeps them open for it if the administrator permits that.
///
/// Callers other than of [#problems] and [#isOpenRouter] hold the data plane's lock. See `docs/decisions/firewalls.md`.
final class HostFirewall {
    private static final System.Logger LOG = System.getLogger(Dataplane.class.getName());

    private final Dataplane.Environment environment;
    private final Netlink route;
    private final KernelSettings settings;
    private final FirewallTable table;
    private final ForeignFirewalls foreignFirewalls;
    private final Firewalld firewalld;
    private final Map<Purpose, Integer> listenerPorts = new EnumMap<>(Purpose.class);
    private SavedState savedState;
    /// The addresses of [SavedState#nodes].
    private Set<InetAddress> nodes;
    /// Whether a leader has told this daemon who the nodes are.
    private boolean hasOrders;

    private List<String> dockerBridges = List.of();
    /// What [#familiesToRestrict] was at the last repair.
    private List<Nftables.Family> restrictedFamilies = List.of();

    private volatile boolean isOpenRouter;
    private boolean isPermitted;
    private boolean hasFirewalld;
    private boolean isExamined;
    private boolean isClosed;
    private List<ForeignFirewalls.BlockingChain> blockingChains = List.of();
    private Optional<String> failure = Optional.empty();
    private volatile List<String> problems = List.of();

    /// What the next daemon must know before it has orders. Its file disappears with a reboot, as the overlays do.
    ///
    /// @param tunnels UDP port of VXLAN; empty outside a swarm
    /// @param relayed published ports whose clients connect to a socket of the daemon
    /// @param direct see [FirewallOpenings#direct]
    record SavedState(
            List<String> nodes,
            Optional<Integer> tunnels,
            List<String> devices,
            List<HostPortKey> relayed,
            List<String> direct) {
        static final SavedState NOTHING = new SavedState(List.of(), Optional.empty(), List.of(), List.of(), List.of());
    }

    /// Changes nothing yet.
    HostFirewall(Dataplane.Environment environment, Netlink route, Netlink netfilter, KernelSettings settings) throws IOException {
        this.environment = environment;
        this.route = route;
        this.settings = settings;
        table = new FirewallTable(netfilter);
        foreignFirewalls = new ForeignFirewalls(environment.host(), netfilter);
        firewalld = new Firewalld(environment.host());
        savedState = read(environment.firewallStateFile());
        nodes = parseAddresses(savedState.nodes());
    }

    private static SavedState read(Path file) throws IOException {
        try {
            return Files.exists(file) ? Codec.BINARY.read(Files.readAllBytes(file), SavedState.class) : SavedState.NOTHING;
        } catch (Codec.Malformed damaged) {
            LOG.log(Level.WARNING, () -> "the nodes' addresses are unknown until the next orders reason=" + damaged);
            return SavedState.NOTHING;
        }
    }

    /// Leaves out what is no address, because each node reports its own.
    private static Set<InetAddress> parseAddresses(List<String> texts) {
        return Set.copyOf(texts.stream().flatMap(HostFirewall::parseAddress).toList());
    }

    private static Stream<InetAddress> parseAddress(String text) {
        try {
            return Stream.of(InetAddress.ofLiteral(text)).filter(address -> !address.isAnyLocalAddress());
        } catch (IllegalArgumentException _) {
            return Stream.empty();
        }
    }

    /// @param state empty if this node has left its swarm
    void onOrders(Optional<NetworkState> state) throws IOException {
        hasOrders = state.isPresent();
        List<String> addresses = state.map(NetworkState::trustedNodeAddresses).orElse(List.of());
        if (!addresses.equals(savedState.nodes())) {
            nodes = parseAddresses(addresses);
        }
        saveAndApply(new SavedState(
                addresses, state.map(NetworkState::dataPathPort), savedState.devices(), savedState.relayed(), savedState.direct()));
    }

    void setForwarding(List<String> devices, List<String> direct, List<HostPortKey> relayed) throws IOException {
        saveAndApply(new SavedState(savedState.nodes(), savedState.tunnels(), devices, relayed, direct));
    }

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

    void setListenerPort(Purpose purpose, Optional<Integer> port) {
        port.ifPresentOrElse(number -> listenerPorts.put(purpose, number), () -> listenerPorts.remove(purpose));
        update();
    }

    private FirewallOpenings desiredOpenings() {
        List<HostPortKey> forNodes = new ArrayList<>();
        savedState.tunnels().ifPresent(port -> {
            forNodes.add(new HostPortKey(Protocol.UDP, port, ""));
            forNodes.add(new HostPortKey(Protocol.UDP, NetworkState.encryptionPort(port), ""));
            Stream.of(Purpose.MANAGER, Purpose.TRANSFER)
                    .forEach(purpose -> listenerPort(purpose).ifPresent(forNodes::add));
        });
        Set<HostPortKey> forAll = new HashSet<>(savedState.relayed());
        Stream.of(Purpose.INVITATION, Purpose.USERS, Purpose.HTTP, Purpose.HTTPS)
                .forEach(purpose -> listenerPort(purpose).ifPresent(forAll::add));
        // Managers that wait for a leader to name the nodes could not elect one.
        if (!hasOrders || listenerPorts.containsKey(Purpose.INVITATION)) {
            listenerPort(Purpose.MANAGER).ifPresent(forAll::add);
        }
        List<String> dockers = savedState.devices().isEmpty() && savedState.tunnels().isEmpty() ? List.of() : dockerBridges;
        return new FirewallOpenings(savedState.devices(), savedState.direct(), dockers, nodes, forNodes, forAll, savedState.tunnels());
    }

    private Optional<HostPortKey> listenerPort(Purpose purpose) {
        return Optional.ofNullable(listenerPorts.get(purpose)).map(port -> new HostPortKey(Protocol.TCP, port, ""));
    }

    /// Follows a change of what is wanted.
    private void update() {
        attempt(() -> {
            if (!isExamined || !restrictedFamilies.equals(familiesToRestrict())) {
                repair();
            }
            table.reconcile(desiredOpenings());
        });
    }

    /// Repairs what other programs have changed, and repeats what has failed.
    void check() {
        attempt(() -> {
            boolean hasFailed = failure.isPresent() || blockingChains.stream().anyMatch(ForeignFirewalls.BlockingChain::hasFailed);
            if (hasFailed
                    || foreignFirewalls.hasChanged()
                    || isPermitted != Files.exists(environment.permission())
                    || !restrictedFamilies.equals(familiesToRestrict())) {
                repair();
            }
        });
    }

    @FunctionalInterface
    private interface FirewallUpdate {
        void run() throws IOException;
    }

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

    private boolean updateFirewalldTarget() {
        return firewalld.setDesired(hasFirewalld && isPermitted ? Optional.of(desiredOpenings()) : Optional.empty());
    }

    private void repair() throws IOException {
        try (Deviations findings = Deviations.forDriftRepair()) {
            examine(findings);
            findings.differences()
                    .forEach(deviation -> LOG.log(
                            Level.INFO,
                            () -> "firewall changed what=\"%s\" found=\"%s\"".formatted(deviation.what(), deviation.found())));
        }
    }

    /// Compares Panal's table and its rules in other chains with what is wanted.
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

    /// The families that this host forwards only because a daemon has switched that on.
    private List<Nftables.Family> familiesToRestrict() throws IOException {
        Set<String> changed = environment.mayRoute() ? Set.of() : settings.modifiedNames();
        return Stream.of(Nftables.Family.IPV4, Nftables.Family.IPV6)
                .filter(family -> changed.contains(
                        (family == Nftables.Family.IPV4 ? TaskAttachments.FORWARDING : Ipv6Forwarding.FORWARDING)
                                .name()))
                .toList();
    }

    /// Keeps this host from becoming a router for strangers.
    ///
    /// @return whether a chain may have changed
    private boolean restrictForwarding(List<FilterChain> chains, boolean mayChange, Deviations findings) throws IOException {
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

    /// Whether the host forwards strangers' packets because of Panal, which lacks the permission to end that.
    boolean isOpenRouter() {
        return isOpenRouter;
    }

    private static boolean isOfFirewalld(FilterChain chain) {
        return chain.name().table().equals(Firewalld.TABLE);
    }

    /// firewalld with what is wanted of it now. It is slow, so callers examine it without the lock.
    Firewalld firewalld() {
        boolean _ = updateFirewalldTarget();
        return firewalld;
    }

    /// A sentence for each kind of traffic that a firewall drops, with what to do. Needs no lock.
    List<String> problems() {
        return Stream.concat(
                        problems.stream(), firewalld.failure().map("could not change firewalld: "::concat).stream())
                .toList();
    }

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

    private List<String> blockedTrafficMessages(Nftables.Hook hook, String trafficDescription) {
        return blockingChains.stream()
                .filter(chain -> chain.hook() == hook)
                .map(chain ->
                        "the firewall's %s blocks %s: %s".formatted(chain.name().displayName(), trafficDescription, chain.remedy()))
                .toList();
    }

    /// The kernel and firewalld keep their rules.
    void close() {
        isClosed = true;
        boolean _ = firewalld.setDesired(Optional.empty());
    }
}
