package io.panal.node.host;

import io.panal.api.host.ContainerConfig;
import io.panal.api.host.CreateContainer;
import io.panal.api.host.EndpointConfig;
import io.panal.api.host.HostConfig;
import io.panal.api.host.Resources;
import io.panal.api.model.ContainerSpec;
import io.panal.api.model.OptionKeys;
import io.panal.api.text.StackImageNames;
import io.panal.containers.lifecycle.Cgroups;
import io.panal.containers.lifecycle.Containers;
import io.panal.containers.plan.Container;
import io.panal.containers.plan.ContainerLimits;
import io.panal.containers.plan.ContainerOrigin;
import io.panal.containers.plan.ContainerPlan;
import io.panal.containers.plan.ContainerState;
import io.panal.containers.plan.ContainersException;
import io.panal.containers.plan.HealthPlan;
import io.panal.containers.plan.HostPlan;
import io.panal.containers.plan.IsolationPlan;
import io.panal.containers.plan.LogDriverOptions;
import io.panal.containers.plan.MountPlan;
import io.panal.containers.plan.NamesPlan;
import io.panal.containers.plan.NetworkPlan;
import io.panal.containers.plan.Owner;
import io.panal.containers.plan.ProcessPlan;
import io.panal.containers.plan.SecurityPlan;
import io.panal.containers.plan.TerminalSize;
import io.panal.containers.specification.Volumes;
import io.panal.containers.store.StoredImage;
import io.panal.images.reference.InvalidReferenceException;
import io.panal.images.reference.Reference;
import io.panal.network.dataplane.HostGateway;
import io.panal.network.local.LocalNetwork;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;

/// Validates a create request, converts the request to a plan, and creates the container. The containers of users,
/// tasks, hooks and builds are all created here, so the same rules apply to every container.
public final class ContainerCreation {
    private static final Pattern VALID_NAME = Pattern.compile("[a-zA-Z0-9][a-zA-Z0-9_.-]+");
    /// The maximum number of labels on an image from which a container is created. The limit exists because each
    /// container holds a separate table of the image's labels.
    private static final int IMAGE_LABELS_MAX = 1024;

    /// The default size of a container's `/dev/shm`, in bytes.
    private static final long DEFAULT_SHARED_MEMORY = 64L << 20;

    private final Containers containers;
    /// Resolves other containers that a create request refers to.
    private final ContainerLookup lookup;
    private final ContainerNetworks networks;
    private final ContainerVolumes volumes;
    /// Resolves image names and IDs in the local store.
    private final ImageNames names;
    /// The source of generated container names.
    private final SecureRandom random = new SecureRandom();

    /// Creates an instance that uses this host's images, networks and volumes.
    public ContainerCreation(ContainerServices host) {
        this.containers = host.containers();
        this.lookup = host.lookup();
        this.networks = host.networks();
        this.volumes = host.volumes();
        this.names = new ImageNames(containers.images());
    }

    /// Rejects an invalid container name, with dockerd's message.
    ///
    /// @param displayName the name as quoted in the message
    public static void validateName(String name, String displayName) throws ContainersException {
        if (!VALID_NAME.matcher(name).matches()) {
            throw ContainersException.invalid(
                    "Invalid container name (%s), only [a-zA-Z0-9][a-zA-Z0-9_.-] are allowed".formatted(displayName));
        }
    }

    /// The result of creating a container.
    ///
    /// @param warnings the messages for the user about options that were ignored
    public record Created(Container container, List<String> warnings) {}

    /// The values for a new container that the daemon supplies in addition to the create request.
    ///
    /// @param image the image's name in the store, or any name by which a user may refer to the image
    /// @param network a network namespace that is already attached; empty to follow the request
    /// @param names the hosts and resolver settings for that namespace; empty to follow the request
    /// @param mounts the mounts beyond the request: secrets, configs, a build's caches
    public record Prepared(
            String id,
            String name,
            Owner owner,
            String image,
            Optional<NetworkPlan> network,
            Optional<NamesPlan> names,
            List<MountPlan> mounts) {}

    /// Generates a container ID: 64 random hexadecimal digits.
    public static String newId() {
        return Volumes.randomName();
    }

    /// Reserves a random name for the container with this id.
    Containers.ReservedName reserveName(String id) {
        return containers.reserveName(id, ContainerNames.candidates(random));
    }

    /// Creates a user's container, as `docker create` does.
    ///
    /// @param name the container's name; empty for a random name
    /// @throws ContainersException if the request is invalid, or refers to a missing object
    public Created create(CreateContainer body, String name) throws IOException {
        String id = newId();
        if (!name.isEmpty()) {
            return create(body, prepareForUser(body, id, name));
        }
        try (var generated = reserveName(id)) {
            return create(body, prepareForUser(body, id, generated.name()));
        }
    }

    /// Returns the creation parameters for a standalone container, which has no daemon-supplied network or mounts.
    private static Prepared prepareForUser(CreateContainer body, String id, String name) {
        return new Prepared(
                id, name, new Owner.User(), body.config().image(), Optional.empty(), Optional.empty(), List.of());
    }

    /// Creates a container for any owner: a user, task, hook or build. After a failure, the container's new
    /// anonymous volumes are removed.
    ///
    /// @throws ContainersException if the request is invalid, or refers to a missing object
    public Created create(CreateContainer body, Prepared prepared) throws IOException {
        return create(body, prepared, Map.of());
    }

    /// Creates a container like [#create(CreateContainer, Prepared)], with existing anonymous volumes.
    ///
    /// @param inherited the volumes' names, by normalized mount target
    public Created create(CreateContainer body, Prepared prepared, Map<String, String> inherited) throws IOException {
        validateName(prepared.name(), prepared.name());
        if (body.config().image().isEmpty()) {
            throw ContainersException.invalid("config cannot be empty in order to create a container");
        }
        RequestRules.check(body, prepared.owner(), networks.local());
        rejectUnknownRuntime(body.hostConfig().namespaces().runtime());
        Cgroups.DiskWeights weights = blkioWeightSupport(body.hostConfig());
        Optional<StoredImage> stored = containers.images().find(prepared.image());
        StoredImage image = stored.isPresent() ? stored.get() : requireImage(prepared.image());
        image.requireUsableBy(
                prepared.owner(),
                body.config().image(),
                body.config().labels().getOrDefault(StackImageNames.PROMOTED_LABEL, ""));
        if (image.configuration().labels().size() > IMAGE_LABELS_MAX) {
            throw ContainersException.invalid("the image has %d labels, and may have at most %d"
                    .formatted(image.configuration().labels().size(), IMAGE_LABELS_MAX));
        }
        ContainerDetails details = normalizeRequest(body, prepared.owner(), weights);
        var mounts = new ContainerMounts(volumes, lookup, names, prepared.owner());
        mounts.inherit(inherited);
        try {
            ContainerPlan plan = new ContainerPlan(
                    prepared.id(),
                    prepared.name(),
                    stored.isPresent()
                            ? prepared.image()
                            : ImageNames.storedName(prepared.image())
                                    .filter(image.names()::contains)
                                    .or(() -> image.names().stream().findFirst())
                                    .orElse(image.digest()),
                    processPlan(body.config(), details.hostConfig(), image),
                    hostPlan(prepared, details, image),
                    mounts.plan(details, prepared.mounts(), image.configuration()),
                    body.config().labels(),
                    details.origin());
            List<String> warnings = new ArrayList<>(UnsupportedCombinations.warnings(details.hostConfig()));
            warnings.addAll(UnsupportedCombinations.blkioWeightWarnings(body.hostConfig(), weights));
            details.networks()
                    .values()
                    .forEach(endpoint -> warnings.addAll(OptionKeys.ENDPOINT.warnings(endpoint.driverOpts())));
            return new Created(containers.create(plan), warnings);
        } catch (IOException refused) {
            mounts.discard(containers.list());
            throw refused;
        }
    }

    /// Returns the image with this name or ID. A malformed name is reported as invalid rather than missing, so
    /// that no client attempts a pull.
    private StoredImage requireImage(String text) throws ContainersException {
        try {
            if (!text.matches("(sha256:)?[0-9a-f]+")) {
                Reference _ = Reference.parse(text);
            }
        } catch (InvalidReferenceException wrong) {
            throw ContainersException.invalid(String.valueOf(wrong.getMessage()));
        }
        return names.require(text);
    }

    /// Returns which block I/O weights the kernel supports. Queries the kernel only if the request sets a weight.
    private Cgroups.DiskWeights blkioWeightSupport(HostConfig host) throws IOException {
        return host.resources().blkioWeight() == 0
                        && host.diskRates().blkioWeightDevice().isEmpty()
                ? new Cgroups.DiskWeights(false, false)
                : containers.diskWeights();
    }

    /// Converts a create request to the form that is stored with the container, with other containers by ID and
    /// networks by name. A missing network is reported only at the start, as in dockerd.
    private ContainerDetails normalizeRequest(CreateContainer body, Owner owner, Cgroups.DiskWeights weights)
            throws ContainersException {
        HostConfig.Namespaces spaces = body.hostConfig().namespaces();
        HostConfig host = body.hostConfig()
                .withSupportedIoWeights(weights.whole(), weights.byDevice())
                .withNamespaceModes(
                        resolveContainerMode(spaces.pidMode()),
                        resolveContainerMode(spaces.ipcMode()),
                        containers.defaults().runtimes().defaultName());
        host = host.withLinks(new DefaultLinks(lookup, networks).resolveToIds(host));
        var details = new ContainerDetails(new ContainerOrigin(owner, body.config(), host, Map.of()));
        if (!details.canJoinNetworks()) {
            return details;
        }
        Map<String, EndpointConfig> requestedEndpoints = body.networkingConfig().endpointsConfig();
        // If the request names networks, the container does not also join the default one.
        if (requestedEndpoints.isEmpty() || !details.network().equals(LocalNetwork.DEFAULT)) {
            details = details.withNetwork(resolveNetworkName(details.network()), EndpointConfig.DEFAULT);
        }
        for (Map.Entry<String, EndpointConfig> entry : requestedEndpoints.entrySet()) {
            details = details.withNetwork(resolveNetworkName(entry.getKey()), entry.getValue());
        }
        String mac = body.config().macAddress();
        for (EndpointSettings endpoint : details.endpoints()) {
            if (!mac.isEmpty()
                    && endpoint.network().equals(resolveNetworkName(details.networkMode()))
                    && endpoint.asked().macAddress().isEmpty()) {
                details =
                        details.withNetwork(endpoint.network(), endpoint.asked().withMacAddress(mac));
            }
        }
        return details;
    }

    private void rejectUnknownRuntime(String name) throws ContainersException {
        if (!name.isEmpty() && !containers.defaults().runtimes().isKnown(name)) {
            throw ContainersException.invalid("unknown or invalid runtime name: " + name);
        }
    }

    /// Converts the namespace mode `container:NAME` to `container:ID`, and returns other modes unchanged.
    private String resolveContainerMode(String mode) throws ContainersException {
        String name = mode.startsWith(IsolationOptions.CONTAINER_MODE_PREFIX)
                ? mode.substring(IsolationOptions.CONTAINER_MODE_PREFIX.length())
                : "";
        return name.isEmpty()
                ? mode
                : IsolationOptions.CONTAINER_MODE_PREFIX
                        + lookup.requireReferenced(name).id();
    }

    /// Converts a local network ID or `default` to the network's name, and returns other values unchanged.
    private String resolveNetworkName(String network) {
        String known = network.equals("default") ? LocalNetwork.DEFAULT : network;
        return networks.local().find(known).map(LocalNetwork::name).orElse(known);
    }

    /// Collects the container's metadata that a log driver may include: ID, name, image, labels and environment
    /// variables.
    private static LogDriverOptions.ContainerMetadata logSubject(
            Prepared prepared, ContainerDetails details, StoredImage image) {
        Map<String, String> labels = new TreeMap<>(image.configuration().labels());
        labels.putAll(details.config().labels());
        List<String> environment =
                new ArrayList<>(image.configuration().process().environment());
        environment.addAll(details.config().command().env());
        return new LogDriverOptions.ContainerMetadata(
                prepared.id(),
                prepared.name(),
                details.config().image(),
                image.configuration().id(),
                labels,
                environment);
    }

    /// Derives the container's command, environment, user and terminal settings from a create request.
    private static ProcessPlan processPlan(ContainerConfig config, HostConfig host, StoredImage image) {
        ContainerConfig.Command process = config.command();
        boolean keepsCommand = process.cmd().isEmpty() && process.entrypoint().equals(Optional.of(List.of()));
        List<String> command = keepsCommand ? image.configuration().process().command() : process.cmd();
        return new ProcessPlan(
                process.entrypoint().map(words -> words.equals(List.of("")) ? List.of() : words),
                Optional.of(command).filter(words -> !words.isEmpty()),
                process.env(),
                nonEmpty(process.workingDir())
                        .map(path -> Path.of(path).normalize().toString()),
                nonEmpty(process.user()),
                nonEmpty(process.stopSignal()),
                config.streams().tty(),
                config.streams().openStdin(),
                TerminalSize.of(host.consoleSize()));
    }

    private static Optional<String> nonEmpty(String value) {
        return value.isEmpty() ? Optional.empty() : Optional.of(value);
    }

    /// Returns the requested log driver and options, merged with the daemon's defaults.
    private LogDriverOptions logOptions(HostConfig host) {
        LogDriverOptions requested = host.logConfig()
                .map(log -> new LogDriverOptions(log.type(), log.config()))
                .orElse(new LogDriverOptions("", Map.of()));
        return containers.defaults().applyLogDefaults(requested);
    }

    /// Derives the container's DNS, network, security, resource, logging and health check settings from a create
    /// request.
    private HostPlan hostPlan(Prepared prepared, ContainerDetails details, StoredImage image) throws IOException {
        String id = prepared.id();
        HostConfig host = details.hostConfig();
        ContainerConfig config = details.config();
        boolean isOnHost = details.networkMode().equals("host");
        boolean usesHostsHostname = isOnHost || host.namespaces().utsMode().equals("host");
        String hostname = nonEmpty(config.hostname())
                .orElse(usesHostsHostname ? HostFacts.read().hostname() : id.substring(0, 12));
        // On other networks the host's address is known only at each start.
        Optional<String> hostGateway = isOnHost ? Optional.of(HostGateway.HOST_NETWORK_ADDRESS) : Optional.empty();
        NamesPlan resolver = new NamesPlan(
                hostname,
                config.domainname(),
                HostGateway.substitute(hostGateway, details.hosts()),
                host.names().dns(),
                host.names().dnsSearch(),
                host.names().dnsOptions());
        SecurityOptions options = SecurityOptions.of(securityOptions(host));
        requireAppArmorSupport(options);
        return new HostPlan(
                prepared.names().orElse(resolver),
                prepared.network().isPresent() ? prepared.network().get() : networkPlan(id, details),
                securityPlan(host, options),
                containers
                        .defaults()
                        .applyLimitDefaults(limits(host), host.files().shmSize() > 0),
                logOptions(host).plan(logSubject(prepared, details, image)),
                host.init().orElse(containers.defaults().flags().init()),
                config.healthcheck().isPresent()
                        ? Optional.of(healthPlan(config.healthcheck().get()))
                        : Optional.empty(),
                IsolationOptions.of(host, options));
    }

    /// Validates a requested health check, and converts the check to the runtime's format.
    private static HealthPlan healthPlan(ContainerSpec.HealthConfig config) throws ContainersException {
        if (config.retries() < 0) {
            throw ContainersException.invalid("Retries in Healthcheck cannot be negative");
        }
        return new HealthPlan(
                config.test(),
                validateHealthDuration("Interval", config.interval()),
                validateHealthDuration("Timeout", config.timeout()),
                validateHealthDuration("StartPeriod", config.startPeriod()),
                validateHealthDuration("StartInterval", config.startInterval()),
                config.retries());
    }

    private static Duration validateHealthDuration(String name, Optional<Duration> requested)
            throws ContainersException {
        Duration duration = requested.orElse(Duration.ZERO);
        if (!duration.isZero() && duration.compareTo(Duration.ofMillis(1)) < 0) {
            throw ContainersException.invalid(name + " in Healthcheck cannot be less than 1ms");
        }
        return duration;
    }

    /// Returns the daemon's default security options, followed by the container's options, which override the
    /// defaults.
    private List<String> securityOptions(HostConfig host) {
        List<String> options = new ArrayList<>();
        if (containers.defaults().flags().noNewPrivileges()) {
            options.add("no-new-privileges");
        }
        options.addAll(host.rights().securityOpt());
        return options;
    }

    private void requireAppArmorSupport(SecurityOptions options) throws ContainersException {
        Optional<String> requested = options.appArmor().filter(name -> !name.equals(IsolationPlan.UNCONFINED));
        if (requested.isPresent() && !containers.hasAppArmor()) {
            throw ContainersException.invalid(
                    "--security-opt apparmor=%s: this host has no AppArmor; run the container without it"
                            .formatted(requested.get()));
        }
    }

    /// Returns the container that `--network container:NAME` refers to.
    private Container requireNetworkOwner(String name) throws ContainersException {
        try {
            return lookup.requireReferenced(name);
        } catch (ContainersException missing) {
            throw missing.withContext("joining network namespace of container");
        }
    }

    /// Selects the container's network namespace according to the network mode.
    private NetworkPlan networkPlan(String id, ContainerDetails details) throws IOException {
        String mode = details.networkMode();
        if (mode.startsWith("container:")) {
            // The other container need not run yet: compose creates all containers before it starts one.
            Container other = requireNetworkOwner(mode.substring("container:".length()));
            NetworkPlan shared = other.plan().host().network();
            if (!(shared instanceof NetworkPlan.Isolated)) {
                return shared;
            }
            if (!(other.state() instanceof ContainerState.Running running)) {
                throw ContainerStarts.cannotJoinError(other);
            }
            return new NetworkPlan.Joined("/proc/%d/ns/net".formatted(running.pid()));
        }
        return switch (mode) {
            case "none" -> new NetworkPlan.Isolated();
            case "host" -> new NetworkPlan.Host();
            default -> networks.namespacePlan(id);
        };
    }

    /// Collects the container's privileges, capabilities, seccomp flag, groups and sysctls.
    private static SecurityPlan securityPlan(HostConfig host, SecurityOptions options) {
        HostConfig.Rights rights = host.rights();
        return new SecurityPlan(
                rights.privileged(),
                host.files().readonlyRootfs(),
                options.noNewPrivileges(),
                options.filtered(),
                rights.capAdd(),
                rights.capDrop(),
                rights.groupAdd(),
                rights.sysctls());
    }

    /// Validates and returns all resource limits of a new container, including ulimits and shared memory.
    static ContainerLimits limits(HostConfig host) throws ContainersException {
        ContainerLimits updatable = updatableLimits(host.resources(), 0);
        return new ContainerLimits(
                updatable.nanoCpus(),
                updatable.memoryBytes(),
                updatable.pids(),
                host.files().shmSize() > 0 ? host.files().shmSize() : updatable.sharedMemoryBytes(),
                host.rights().ulimits().stream()
                        .map(ulimit -> new ContainerLimits.Ulimit(ulimit.name(), ulimit.soft(), ulimit.hard()))
                        .toList(),
                Optional.of(IsolationOptions.withFixedLimits(host, updatable.extraLimits())));
    }

    /// Validates and returns the resource limits that `docker update` can change.
    ///
    /// @param memoryNow the memory limit in bytes of an existing container, which the request may leave unchanged;
    ///     0 for a new container
    /// @throws ContainersException if a value is out of range, such as less than 6 MiB of memory
    public static ContainerLimits updatableLimits(Resources requested, long memoryNow) throws ContainersException {
        long memory = requested.memory();
        if (memory != 0 && memory < 6L << 20) {
            throw ContainersException.invalid("Minimum memory limit allowed is 6MB");
        }
        long nanoCpus = requested.nanoCpus();
        int cores = Runtime.getRuntime().availableProcessors();
        if (nanoCpus < 0 || nanoCpus > cores * 1_000_000_000L) {
            throw ContainersException.invalid(
                    "range of CPUs is from 0.01 to %d.00, as there are only %d CPUs available".formatted(cores, cores));
        }
        long quota = requested.cpuQuota();
        if (nanoCpus == 0 && quota > 0) {
            nanoCpus = ContainerLimits.nanoCpus(quota, requested.cpuPeriod());
        }
        return new ContainerLimits(
                nanoCpus,
                memory,
                Math.max(0, requested.pidsLimit().orElse(0L)),
                DEFAULT_SHARED_MEMORY,
                List.of(),
                Optional.of(IsolationOptions.limits(requested, memory == 0 ? memoryNow : memory)));
    }
}
