package io.panal.network.local;

import io.panal.api.host.CreateNetwork;
import io.panal.kernel.system.HeldLock;
import io.panal.network.dataplane.Dataplane;
import io.panal.network.plan.BridgeNetwork;
import io.panal.network.plan.Cidr;
import io.panal.network.plan.InterfaceNames;
import io.panal.network.plan.ParentNetwork;
import io.panal.network.plan.TaskNetwork;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Creates, lists and removes host-local networks, and allocates container addresses. Each network is stored in a
/// file and set up in the kernel. Thread-safe.
///
/// The default network is created lazily, with the first other network or the first attached container.
public final class LocalNetworks {
    private static final System.Logger LOG = System.getLogger(LocalNetworks.class.getName());
    /// The shortest ID prefix by which a network can be looked up.
    private static final int ID_PREFIX_LENGTH_MIN = 3;
    /// The interface name of the default bridge, Panal's equivalent of `docker0`.
    private static final String DEFAULT_DEVICE = "panal0";

    /// Sets the networks up in the kernel; if empty, networks are only stored.
    private final Optional<Dataplane> dataplane;
    /// The daemon's address pools and default bridge options.
    private final NetworkDefaults defaults;
    /// Guards the networks and the allocated IP addresses.
    private final ReentrantLock lock = new ReentrantLock();
    /// Stores each network's definition as a JSON file.
    private final NetworkFiles files;
    /// The host's bridge, macvlan, ipvlan and configuration-only networks, by ID.
    private final Map<String, LocalNetwork> networks = new LinkedHashMap<>();
    /// The IP addresses that are allocated to containers and tasks.
    private final LocalLeases leases = new LocalLeases();
    /// Manages `docker_gwbridge`, which gives swarm tasks outbound access.
    private final GatewayNetwork gateway;

    private LocalNetworks(Path directory, Optional<Dataplane> dataplane, NetworkDefaults defaults) {
        this.files = new NetworkFiles(directory);
        this.dataplane = dataplane;
        this.defaults = defaults;
        this.gateway = new GatewayNetwork(directory, dataplane);
    }

    /// Loads the networks stored in a directory, recovers the addresses of attached containers and tasks, and
    /// reconciles the kernel.
    public static LocalNetworks open(Path directory, Dataplane dataplane, NetworkDefaults defaults) throws IOException {
        LocalNetworks opened = new LocalNetworks(directory, Optional.of(dataplane), defaults);
        opened.load();
        for (TaskNetwork task : dataplane.tasks()) {
            for (TaskNetwork.Attachment attachment : task.attachments()) {
                if (opened.networks.containsKey(attachment.networkId())) {
                    opened.leases.recordLease(
                            task.taskId(),
                            attachment.networkId(),
                            Stream.concat(Stream.of(attachment.addressCidr()), attachment.moreAddresses().stream())
                                    .map(Cidr::of)
                                    .toList());
                }
            }
        }
        opened.removeOutdatedDefault();
        opened.reconcileDataplane();
        return opened;
    }

    /// Loads the stored networks on a host without a data plane. Networks can be created and listed, but not used.
    public static LocalNetworks withoutDataplane(Path directory) throws IOException {
        return withoutDataplane(directory, NetworkDefaults.DEFAULT);
    }

    /// Loads the stored networks without configuring the kernel. Networks can be created and listed, but not used.
    static LocalNetworks withoutDataplane(Path directory, NetworkDefaults defaults) throws IOException {
        LocalNetworks opened = new LocalNetworks(directory, Optional.empty(), defaults);
        opened.load();
        opened.removeOutdatedDefault();
        return opened;
    }

    /// Removes the default network if the daemon's settings have changed and no container is attached. The network
    /// is recreated on demand.
    private void removeOutdatedDefault() throws IOException {
        Optional<LocalNetwork> existing =
                networks.values().stream().filter(LocalNetwork::isDefault).findFirst();
        if (existing.isEmpty() || defaults.isAsDesired(existing.get())) {
            return;
        }
        if (leases.owners(existing.get().id()).isEmpty()) {
            networks.remove(existing.get().id());
            files.remove(existing.get().id());
        } else {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "network bridge is in use and keeps its old settings until the daemon starts without containers on it");
        }
    }

    /// Reads the stored networks from disk, and logs a warning for options without effect.
    private void load() throws IOException {
        gateway.load();
        for (LocalNetwork network : files.load()) {
            networks.put(network.id(), network);
            if (!network.ineffectiveOptions().isEmpty()) {
                LOG.log(
                        System.Logger.Level.WARNING,
                        () -> "options of a network have no effect; create it again name=%s options=%s"
                                .formatted(network.name(), network.ineffectiveOptions()));
            }
        }
    }

    /// Passes all stored networks to the data plane, and returns the problem messages.
    private List<String> reconcileDataplane() throws IOException {
        List<BridgeNetwork> bridges = new ArrayList<>();
        List<ParentNetwork> others = new ArrayList<>();
        for (LocalNetwork network : networks.values()) {
            if (network.isBridge()) {
                bridges.add(network.toBridgeNetwork());
            } else if (!network.isConfigOnly()) {
                others.add(network.toParentNetwork());
            }
        }
        if (dataplane.isEmpty()) {
            return List.of();
        }
        List<String> found = new ArrayList<>(dataplane.get().hostNetworks().reconcileBridges(bridges));
        found.addAll(dataplane.get().hostNetworks().reconcileParents(others));
        return found;
    }

    /// Returns all host-local networks, the default network first and then by age. Omits swarm-scoped networks,
    /// which the managers list.
    public List<LocalNetwork> list() {
        try (var _ = HeldLock.lock(lock)) {
            return networks.values().stream()
                    .filter(network -> !network.kind().ofSwarm())
                    .sorted(Comparator.comparing(network -> !network.isDefault()))
                    .toList();
        }
    }

    /// Returns whether a full network ID belongs to a host-local network.
    public boolean isLocal(String id) {
        return list().stream().anyMatch(network -> network.id().equals(id));
    }

    /// Finds a network by name, ID or unique ID prefix. A prefix needs at least three digits, because `db` or `fe`
    /// is more likely the name of a swarm network.
    public Optional<LocalNetwork> find(String text) {
        List<LocalNetwork> all = list();
        return all.stream()
                .filter(network -> network.name().equals(text) || network.id().equals(text))
                .findFirst()
                .or(() -> {
                    List<LocalNetwork> matching = all.stream()
                            .filter(network -> text.length() >= ID_PREFIX_LENGTH_MIN
                                    && network.id().startsWith(text))
                            .toList();
                    return matching.size() == 1 ? Optional.of(matching.getFirst()) : Optional.empty();
                });
    }

    /// Returns the default network `bridge`, creating the network on first use.
    public LocalNetwork defaultNetwork() throws IOException {
        try (var _ = HeldLock.lock(lock)) {
            Optional<LocalNetwork> existing =
                    networks.values().stream().filter(LocalNetwork::isDefault).findFirst();
            return existing.isPresent() ? existing.get() : storeAndCreate(newDefault());
        }
    }

    /// Builds the definition of the default network `bridge`, without storing the definition.
    private LocalNetwork newDefault() throws IOException {
        return buildNetwork(
                defaults.requestForDevice(DEFAULT_DEVICE), NetworkIds.fromName(LocalNetwork.DEFAULT), DEFAULT_DEVICE);
    }

    /// Returns the address and prefix length of `docker_gwbridge`, or empty if the bridge does not exist.
    public Optional<Cidr> gatewayAddress() throws IOException {
        return gateway.address();
    }

    /// Removes the network `docker_gwbridge`.
    ///
    /// @throws InvalidNetworkException if the network does not exist or is in use
    public void removeGateway() throws IOException {
        try (var _ = HeldLock.lock(lock)) {
            gateway.remove();
        }
    }

    /// Converts the body of `POST /networks/create` into a request for [#create].
    public NetworkRequest parseRequest(CreateNetwork body) throws InvalidNetworkException {
        return NetworkRequest.of(body, defaults.options());
    }

    /// Validates a request, allocates subnets, stores the new network and sets the network up in the kernel.
    ///
    /// @throws InvalidNetworkException if the request is invalid or conflicts with another network
    public LocalNetwork create(NetworkRequest requested) throws IOException {
        try (var _ = HeldLock.lock(lock)) {
            if (requested.name().isBlank()) {
                throw InvalidNetworkException.invalid("invalid name: " + requested.name());
            }
            NetworkRequest request = withDefaults(ConfigOnlyNetworks.resolveConfigFrom(requested, networks.values()));
            Optional<String> refusal = request.kind().optionKeys().flatMap(keys -> keys.refusal(request.options()));
            if (refusal.isPresent()) {
                throw InvalidNetworkException.invalid(refusal.get());
            }
            if (!request.kind().driver().isEmpty()) {
                return createNonBridge(request, NetworkIds.random());
            }
            BridgeOptions options = BridgeOptions.of(request.options());
            for (boolean ipv6 : List.of(false, true)) {
                var _ = BridgeOptions.parseGateway(
                        request.options(), ipv6, request.kind().internal());
            }
            var _ = defaultNetwork();
            if (request.name().equals(GatewayNetwork.NAME)) {
                return createGateway(request);
            }
            NetworkConflicts.checkDevice(options.device());
            for (LocalNetwork other : networks.values()) {
                NetworkConflicts.checkBridge(other, request, options);
            }
            // Panal would add an address to another kind of interface, and not
            // remove it with the network.
            if (dataplane.isPresent()
                    && !options.device().isEmpty()
                    && !dataplane.get().hostNetworks().isUsable(options.device())) {
                throw InvalidNetworkException.invalid(
                        "existing interface %s is not a bridge".formatted(options.device()));
            }
            String id = NetworkIds.random();
            String device = options.device().isEmpty() ? InterfaceNames.bridge(id) : options.device();
            return storeAndCreate(buildNetwork(request, id, device));
        }
    }

    /// Adds the daemon's default driver options to a request for a user-defined bridge. Returns other requests
    /// unchanged.
    private NetworkRequest withDefaults(NetworkRequest request) {
        boolean isOther = !request.kind().driver().isEmpty() || request.name().equals(GatewayNetwork.NAME);
        return isOther ? request : defaults.applyDefaultOptions(request);
    }

    /// A swarm-scoped network that each node instantiates from a local configuration-only network.
    ///
    /// @param configFrom the name of that configuration-only network
    public record SwarmNetwork(String id, String name, String driver, boolean internal, String configFrom) {}

    /// Allocates a task's addresses in a swarm-scoped network with a local driver, and creates the network for the
    /// first task.
    ///
    /// @param names the task's DNS names for other containers on this host
    /// @throws InvalidNetworkException if this host lacks the configuration-only network
    public TaskNetwork.Attachment join(String taskId, SwarmNetwork requested, List<String> names) throws IOException {
        try (var _ = HeldLock.lock(lock)) {
            LocalNetwork existing = networks.get(requested.id());
            var kind = new NetworkRequest.Kind(
                    requested.internal(), false, false, false, requested.driver(), requested.configFrom(), true);
            LocalNetwork network = existing == null
                    ? createNonBridge(
                            ConfigOnlyNetworks.resolveConfigFrom(
                                    new NetworkRequest(requested.name(), Map.of(), Map.of(), kind, List.of()),
                                    networks.values()),
                            requested.id())
                    : existing;
            List<String> addresses = lease(taskId, List.of(new LeaseRequest(network, RequestedAddresses.ANY)))
                    .getOrDefault(network.id(), List.of())
                    .stream()
                    .map(Cidr::toString)
                    .toList();
            return new TaskNetwork.Attachment(
                    network.id(),
                    addresses.getFirst(),
                    names,
                    addresses.subList(1, addresses.size()),
                    network.onLinkSubnets());
        }
    }

    /// Releases obsolete tasks' addresses in this host's swarm-scoped networks, and removes the networks left
    /// without tasks. Idempotent.
    ///
    /// @param isKept whether a task keeps the addresses
    public void retainTasks(Predicate<String> isKept) throws IOException {
        try (var _ = HeldLock.lock(lock)) {
            for (LocalNetwork network : List.copyOf(networks.values())) {
                if (network.kind().ofSwarm()) {
                    Set<String> owners = leases.owners(network.id());
                    owners.stream()
                            .filter(isKept.negate())
                            .forEach(owner -> leases.releaseIn(owner, Set.of(network.id())));
                    if (owners.stream().noneMatch(isKept)) {
                        removeNetwork(network);
                    }
                }
            }
        }
    }

    /// Creates a macvlan, ipvlan or configuration-only network.
    private LocalNetwork createNonBridge(NetworkRequest request, String id) throws IOException {
        String driver = request.kind().driver();
        for (LocalNetwork other : networks.values()) {
            NetworkConflicts.checkName(other, request);
        }
        if (driver.equals(LocalNetwork.CONFIG_ONLY_DRIVER)) {
            return storeAndCreate(ConfigOnlyNetworks.create(request, id));
        }
        ParentOptions options = ParentOptions.of(driver, request.options(), id);
        for (LocalNetwork other : networks.values()) {
            NetworkConflicts.checkParent(other, options);
        }
        String device = options.parent().device();
        if (dataplane.isPresent() && !dataplane.get().hostNetworks().hasInterface(device)) {
            options.checkCreatable();
        }
        return storeAndCreate(buildNetwork(request, id, device));
    }

    /// Creates `docker_gwbridge` with a user-defined subnet. The network is not in [#list], because every node has
    /// this network anyway.
    private LocalNetwork createGateway(NetworkRequest request) throws IOException {
        gateway.validate(request);
        LocalNetwork chosen = buildNetwork(request, NetworkIds.fromName(GatewayNetwork.NAME), GatewayNetwork.NAME);
        gateway.create(chosen.subnets().getFirst());
        return chosen;
    }

    /// Builds the definition of a new network, with subnets that do not conflict with existing networks.
    private LocalNetwork buildNetwork(NetworkRequest request, String id, String device) throws IOException {
        List<Cidr> others = new ArrayList<>();
        networks.values().stream()
                .filter(network -> !network.isConfigOnly())
                .forEach(network -> network.subnets().forEach(subnet -> others.add(subnet.subnetCidr())));
        gateway.address().map(Cidr::network).ifPresent(others::add);
        List<Cidr> host = dataplane.isPresent() ? dataplane.get().hostNetworks().inUse() : List.of();
        LocalNetwork network = new LocalNetwork(
                id,
                request.name(),
                Instant.now(),
                device,
                request.kind(),
                request.options(),
                request.labels(),
                new Subnets(others, host, defaults.pools())
                        .allocate(request, request.kind().ofSwarm() ? NetworkIds.fromName(id) : id),
                request.addressOptions(),
                request.unusedSubnets(),
                true);
        if (network.isBridge() && dataplane.isPresent()) {
            NetworkConflicts.checkSubnets(
                    network, dataplane.get().hostNetworks().dockerBridges());
        }
        return network;
    }

    /// Stores a network and then sets the network up in the kernel, so that the next daemon completes an
    /// interrupted creation. A failure removes the network again.
    private LocalNetwork storeAndCreate(LocalNetwork network) throws IOException {
        files.save(network);
        networks.put(network.id(), network);
        try {
            var _ = reconcileDataplane();
            if (dataplane.isPresent() && !network.isConfigOnly()) {
                dataplane.get().hostNetworks().ensureNetwork(network.id());
            }
            return network;
        } catch (IOException failed) {
            removeNetwork(network);
            throw new InvalidNetworkException(
                    InvalidNetworkException.Reason.FAILED,
                    "could not create network %s: %s".formatted(network.name(), failed.getMessage()));
        }
    }

    /// Deletes a network from disk and from the kernel, without checking for attached containers.
    private void removeNetwork(LocalNetwork network) throws IOException {
        networks.remove(network.id());
        files.remove(network.id());
        var _ = reconcileDataplane();
    }

    /// Removes a network from storage and from the kernel.
    ///
    /// @throws InvalidNetworkException if containers are attached, or another network uses this network's
    ///     configuration
    public void remove(LocalNetwork network) throws IOException {
        try (var _ = HeldLock.lock(lock)) {
            if (!leases.owners(network.id()).isEmpty()) {
                throw InvalidNetworkException.forbidden(
                        "error while removing network: network %s id %s has active endpoints"
                                .formatted(network.name(), network.id()));
            }
            if (hasDependents(network)) {
                throw InvalidNetworkException.forbidden(
                        "error while removing network: configuration network \"%s\" is in use"
                                .formatted(network.name()));
            }
            removeNetwork(network);
        }
    }

    /// Returns whether a container or task is attached to a network. Always true for a configuration-only network.
    public boolean isUsed(LocalNetwork network) {
        try (var _ = HeldLock.lock(lock)) {
            return !leases.owners(network.id()).isEmpty() || network.isConfigOnly();
        }
    }

    /// Returns the numbers of used and free addresses for each subnet of a network; an empty list for a
    /// configuration-only network.
    public List<SubnetUsage> usage(LocalNetwork network) {
        try (var _ = HeldLock.lock(lock)) {
            return network.isConfigOnly()
                    ? List.of()
                    : network.subnets().stream()
                            .map(subnet -> leases.usage(network, subnet))
                            .toList();
        }
    }

    /// Returns whether another network refers to this configuration-only network with `--config-from`.
    private boolean hasDependents(LocalNetwork network) {
        return network.isConfigOnly()
                && networks.values().stream()
                        .anyMatch(other -> other.kind().like().equals(network.name()));
    }

    /// A request to allocate addresses for a container or task in a network.
    public record LeaseRequest(LocalNetwork network, RequestedAddresses addresses) {}

    /// Allocates addresses to a container or task in the requested networks. Addresses in other networks stay
    /// allocated until [#releaseOthers].
    ///
    /// @return the addresses by network ID, IPv4 first
    /// @throws InvalidNetworkException if an address is unavailable; earlier allocations are kept
    public Map<String, List<Cidr>> lease(String owner, List<LeaseRequest> requests) throws InvalidNetworkException {
        try (var _ = HeldLock.lock(lock)) {
            return leases.assignAll(owner, requests);
        }
    }

    /// Releases the addresses of a container or task in all networks except the given networks. Idempotent.
    public void releaseOthers(String owner, Set<String> networkIds) {
        try (var _ = HeldLock.lock(lock)) {
            leases.releaseOthers(owner, networkIds);
        }
    }

    /// Releases all addresses of a container or task. Idempotent.
    public void release(String owner) {
        try (var _ = HeldLock.lock(lock)) {
            leases.release(owner);
        }
    }
}
