package io.panal.node.host;

import io.panal.containers.lifecycle.Containers;
import io.panal.containers.lifecycle.ControlGroups;
import io.panal.containers.plan.Container;
import io.panal.containers.plan.ContainerLimits;
import io.panal.containers.plan.ContainerPlan;
import io.panal.containers.plan.ContainerState;
import io.panal.containers.plan.ContainersException;
import io.panal.containers.plan.HealthPlan;
import io.panal.containers.plan.HostPlan;
import io.panal.containers.plan.IsolationPlan;
import io.panal.containers.plan.LogDriverOptions;
import io.panal.containers.plan.NamesPlan;
import io.panal.containers.plan.NetworkPlan;
import io.panal.containers.plan.ProcessPlan;
import io.panal.containers.plan.SecurityPlan;
import io.panal.containers.plan.TerminalSize;
import io.panal.containers.store.ImageConfiguration;
import io.panal.containers.store.StoredImage;
import io.panal.core.host.ContainerConfig;
import io.panal.core.host.CreateContainer;
import io.panal.core.host.EndpointConfig;
import io.panal.core.host.HostConfig;
import io.panal.core.host.Resources;
import io.panal.core.model.ContainerSpec;
import io.panal.network.dataplane.HostGateway;
import io.panal.network.local.LocalNetwork;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;

/// Checks a create request, converts it to a plan, and creates the container.
public final class ContainerCreation {
    private static final Pattern NAME = Pattern.compile("[a-zA-Z0-9][a-zA-Z0-9_.-]+");
    private static final long DEFAULT_SHARED_MEMORY = 64L << 20;

    private final Containers containers;
    private final ContainerLookup lookup;
    private final ContainerNetworks networks;
    private final ContainerVolumes volumes;
    private final ImageNames names;
    private final SecureRandom random = new SecureRandom();

    public ContainerCreation(ContainerServices host) {
        this.containers = host.containers();
        this.lookup = host.lookup();
        this.networks = host.networks();
        this.volumes = host.volumes();
        this.names = new ImageNames(containers.images());
    }

    /// Uses dockerd's message.
    public static void refuseNoName(String name) throws ContainersException {
        if (!NAME.matcher(name).matches()) {
            throw ContainersException.invalid(
                    "Invalid container name (%s), only [a-zA-Z0-9][a-zA-Z0-9_.-] are allowed".formatted(name));
        }
    }

    /// @param warnings options that the container does without, for the user
    public record Created(Container container, List<String> warnings) {}

    /// @param name empty for a random one
    /// @throws ContainersException if the request is invalid, or names something that is missing
    public Created create(CreateContainer body, String name) throws IOException {
        byte[] bytes = new byte[32];
        random.nextBytes(bytes);
        String id = HexFormat.of().formatHex(bytes);
        if (!name.isEmpty()) {
            return create(body, id, name);
        }
        try (var generated = containers.reserveName(id, ContainerNames.candidates(random))) {
            return create(body, id, generated.name());
        }
    }

    private Created create(CreateContainer body, String id, String name) throws IOException {
        refuseNoName(name);
        if (body.config().image().isEmpty()) {
            throw ContainersException.invalid("config cannot be empty in order to create a container");
        }
        UnsupportedCombinations.refuse(body);
        refuseRuntime(body.hostConfig().namespaces().runtime());
        ControlGroups.DiskWeights weights = containers.diskWeights();
        StoredImage image = names.require(body.config().image());
        ContainerDetails asked = details(body, weights);
        RestartPolicies.check(asked.restartPolicy(), asked.isAutoRemoved());
        ContainerDetails details = asked.publishing(
                HostPortChoice.chosen(asked, image.configuration().ports(), containers::list));
        ContainerStarts.refuseUnreadablePorts(details);
        new DefaultLinks(lookup, networks).check(details);
        var mounts = new ContainerMounts(volumes, lookup, names);
        try {
            ContainerPlan plan = new ContainerPlan(
                    id,
                    name,
                    image.names().isEmpty() ? image.digest() : image.names().getFirst(),
                    process(body.config(), details.hostConfig()),
                    host(subject(id, name, details, image), details),
                    mounts.of(details, image.configuration()),
                    labels(body.config(), image.configuration()),
                    details.text());
            List<String> warnings = new ArrayList<>(UnsupportedCombinations.warnings(details.hostConfig()));
            warnings.addAll(UnsupportedCombinations.unweighted(body.hostConfig(), weights));
            return new Created(containers.create(plan), warnings);
        } catch (IOException refused) {
            mounts.discard(containers.list());
            throw refused;
        }
    }

    /// Networks are stored by name; a missing network is reported only at the start, as dockerd does.
    private ContainerDetails details(CreateContainer body, ControlGroups.DiskWeights weights)
            throws ContainersException {
        HostConfig.Namespaces spaces = body.hostConfig().namespaces();
        ContainerDetails details = ContainerDetails.of(
                body.config(),
                body.hostConfig()
                        .weighted(weights.whole(), weights.byDevice())
                        .sharing(
                                byId(spaces.pidMode()),
                                byId(spaces.ipcMode()),
                                containers.defaults().runtimes().usual()));
        if (!details.isOnBridges()) {
            return details;
        }
        Map<String, EndpointConfig> asked = body.networkingConfig().endpointsConfig();
        var named = new ContainerDetails(details.config(), details.hostConfig(), Map.of());
        // If the request names networks, the container does not also join the default one.
        boolean isModeLeftOut = !asked.isEmpty() && details.networks().containsKey(LocalNetwork.DEFAULT);
        for (EndpointSettings own : isModeLeftOut ? List.<EndpointSettings>of() : details.endpoints()) {
            named = named.connected(name(own.network()), own.asked());
        }
        for (Map.Entry<String, EndpointConfig> entry : asked.entrySet()) {
            named = named.connected(name(entry.getKey()), entry.getValue());
        }
        String mac = body.config().macAddress();
        for (EndpointSettings own : named.endpoints()) {
            if (!mac.isEmpty()
                    && own.network().equals(name(named.networkMode()))
                    && own.asked().macAddress().isEmpty()) {
                named = named.connected(own.network(), own.asked().reachedBy(mac));
            }
        }
        return named;
    }

    private void refuseRuntime(String name) throws ContainersException {
        if (!name.isEmpty() && !containers.defaults().runtimes().knows(name)) {
            throw ContainersException.invalid("unknown or invalid runtime name: " + name);
        }
    }

    /// Converts `container:NAME` to `container:ID`; returns other modes unchanged.
    private String byId(String mode) throws ContainersException {
        String name = mode.startsWith(IsolationOptions.OF_CONTAINER)
                ? mode.substring(IsolationOptions.OF_CONTAINER.length())
                : "";
        return name.isEmpty()
                ? mode
                : IsolationOptions.OF_CONTAINER + lookup.beside(name).id();
    }

    private String name(String network) {
        String known = network.equals("default") ? LocalNetwork.DEFAULT : network;
        return networks.local().find(known).map(LocalNetwork::name).orElse(known);
    }

    private static Map<String, String> labels(ContainerConfig config, ImageConfiguration image) {
        Map<String, String> labels = new TreeMap<>(image.labels());
        labels.putAll(config.labels());
        return labels;
    }

    /// Facts about the container that its log may contain.
    private static LogDriverOptions.Subject subject(
            String id, String name, ContainerDetails details, StoredImage image) {
        List<String> environment =
                new ArrayList<>(image.configuration().process().environment());
        environment.addAll(details.config().command().env());
        return new LogDriverOptions.Subject(
                id,
                name,
                details.config().image(),
                image.configuration().id(),
                labels(details.config(), image.configuration()),
                environment);
    }

    private static ProcessPlan process(ContainerConfig config, HostConfig host) {
        ContainerConfig.Command process = config.command();
        return new ProcessPlan(
                ProcessPlan.command(process.entrypoint()),
                ProcessPlan.command(process.cmd()),
                process.env(),
                text(process.workingDir()),
                text(process.user()),
                text(process.stopSignal()),
                config.streams().tty(),
                config.streams().openStdin(),
                TerminalSize.of(host.consoleSize()));
    }

    private static Optional<String> text(String said) {
        return said.isEmpty() ? Optional.empty() : Optional.of(said);
    }

    private LogDriverOptions log(HostConfig host) {
        LogDriverOptions asked = host.logConfig()
                .map(own -> new LogDriverOptions(own.type(), own.config()))
                .orElse(new LogDriverOptions("", Map.of()));
        return containers.defaults().log(asked);
    }

    private HostPlan host(LogDriverOptions.Subject subject, ContainerDetails details) throws IOException {
        String id = subject.id();
        HostConfig host = details.hostConfig();
        ContainerConfig config = details.config();
        boolean isOnHost = details.networkMode().equals("host");
        boolean hasItsName = isOnHost || host.namespaces().utsMode().equals("host");
        String hostname =
                text(config.hostname()).orElse(hasItsName ? HostFacts.read().hostname() : id.substring(0, 12));
        // On other networks the host's address is known only at each start.
        Optional<String> here = isOnHost ? Optional.of(HostGateway.ON_HOST) : Optional.empty();
        NamesPlan resolver = new NamesPlan(
                hostname,
                config.domainname(),
                HostGateway.at(here, hosts(host.names().extraHosts())),
                host.names().dns(),
                host.names().dnsSearch(),
                host.names().dnsOptions());
        SecurityOptions options = SecurityOptions.of(securityOptions(host));
        refuseAppArmor(options);
        return new HostPlan(
                resolver,
                network(id, details),
                security(host, options),
                containers.defaults().limits(limits(host), host.files().shmSize() > 0),
                log(host).plan(subject),
                host.init().orElse(containers.defaults().flags().init()),
                config.healthcheck().isPresent()
                        ? Optional.of(health(config.healthcheck().get()))
                        : Optional.empty(),
                Optional.of(IsolationOptions.of(host, options)));
    }

    private static HealthPlan health(ContainerSpec.HealthConfig asked) throws ContainersException {
        if (asked.retries() < 0) {
            throw ContainersException.invalid("Retries in Healthcheck cannot be negative");
        }
        return new HealthPlan(
                asked.test(),
                span("Interval", asked.interval()),
                span("Timeout", asked.timeout()),
                span("StartPeriod", asked.startPeriod()),
                span("StartInterval", asked.startInterval()),
                asked.retries());
    }

    private static Duration span(String name, Optional<Duration> asked) throws ContainersException {
        Duration span = asked.orElse(Duration.ZERO);
        if (!span.isZero() && span.compareTo(Duration.ofMillis(1)) < 0) {
            throw ContainersException.invalid(name + " in Healthcheck cannot be less than 1ms");
        }
        return span;
    }

    /// The container's own options come after the defaults and override them.
    private List<String> securityOptions(HostConfig host) {
        List<String> options = new ArrayList<>();
        if (containers.defaults().flags().noNewPrivileges()) {
            options.add("no-new-privileges");
        }
        options.addAll(host.rights().securityOpt());
        return options;
    }

    private void refuseAppArmor(SecurityOptions options) throws ContainersException {
        Optional<String> wanted = options.appArmor().filter(name -> !name.equals(IsolationPlan.UNCONFINED));
        if (wanted.isPresent() && !containers.hasAppArmor()) {
            throw ContainersException.invalid(
                    "--security-opt apparmor=%s: this host has no AppArmor; run the container without it"
                            .formatted(wanted.get()));
        }
    }

    /// Converts `name:address` to a line of the hosts file.
    static List<String> hosts(List<String> extra) {
        List<String> lines = new ArrayList<>();
        for (String pair : extra) {
            int colon = pair.indexOf(':');
            if (colon > 0) {
                lines.add(pair.substring(colon + 1) + " " + pair.substring(0, colon));
            }
        }
        return lines;
    }

    private Container sharing(String name) throws ContainersException {
        try {
            return lookup.beside(name);
        } catch (ContainersException missing) {
            throw missing.within("joining network namespace of container");
        }
    }

    private NetworkPlan network(String id, ContainerDetails details) throws IOException {
        String mode = details.networkMode();
        if (mode.startsWith("container:")) {
            // The other container need not run yet: compose creates all containers before it starts one.
            Container other = sharing(mode.substring("container:".length()));
            NetworkPlan own = other.plan().host().network();
            if (!(own instanceof NetworkPlan.Isolated)) {
                return own;
            }
            if (!(other.state() instanceof ContainerState.Running running)) {
                throw ContainersException.conflict("cannot join network of a non running container: " + other.id());
            }
            return new NetworkPlan.Joined("/proc/%d/ns/net".formatted(running.pid()));
        }
        return switch (mode) {
            case "none" -> new NetworkPlan.Isolated();
            case "host" -> new NetworkPlan.Host();
            default -> networks.planned(id);
        };
    }

    private static SecurityPlan security(HostConfig host, SecurityOptions options) {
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

    /// All limits of a new container.
    static ContainerLimits limits(HostConfig host) throws ContainersException {
        ContainerLimits share = share(host.resources(), 0);
        return new ContainerLimits(
                share.nanoCpus(),
                share.memoryBytes(),
                share.pids(),
                host.files().shmSize() > 0 ? host.files().shmSize() : share.sharedMemoryBytes(),
                host.rights().ulimits().stream()
                        .map(each -> new ContainerLimits.Ulimit(each.name(), each.soft(), each.hard()))
                        .toList(),
                Optional.of(IsolationOptions.lasting(host, share.fine())));
    }

    /// The limits that can be changed later.
    ///
    /// @param memoryNow memory limit of an existing container, which the request may leave unchanged; 0 for a
    ///   new one
    public static ContainerLimits share(Resources wanted, long memoryNow) throws ContainersException {
        long memory = wanted.memory();
        if (memory != 0 && memory < 6L << 20) {
            throw ContainersException.invalid("Minimum memory limit allowed is 6MB");
        }
        long nanoCpus = wanted.nanoCpus();
        int cores = Runtime.getRuntime().availableProcessors();
        if (nanoCpus < 0 || nanoCpus > cores * 1_000_000_000L) {
            throw ContainersException.invalid(
                    "range of CPUs is from 0.01 to %d.00, as there are only %d CPUs available".formatted(cores, cores));
        }
        long quota = wanted.cpuQuota();
        if (nanoCpus == 0 && quota > 0) {
            nanoCpus = quota * 1_000_000_000L / (wanted.cpuPeriod() > 0 ? wanted.cpuPeriod() : 100_000);
        }
        return new ContainerLimits(
                nanoCpus,
                memory,
                Math.max(0, wanted.pidsLimit().orElse(0L)),
                DEFAULT_SHARED_MEMORY,
                List.of(),
                Optional.of(IsolationOptions.limits(wanted, memory == 0 ? memoryNow : memory)));
    }
}
