package io.panal.node.host;

import io.panal.containers.plan.Container;
import io.panal.containers.plan.ContainerOrigin;
import io.panal.containers.plan.NamesPlan;
import io.panal.containers.plan.Owner;
import io.panal.core.host.ContainerConfig;
import io.panal.core.host.EndpointConfig;
import io.panal.core.host.HostConfig;
import io.panal.core.host.RestartPolicy;
import io.panal.network.local.LocalNetwork;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Reads and changes the request that is stored with a container.
public record ContainerDetails(ContainerOrigin origin) {
    private static final Duration DEFAULT_STOP_GRACE = Duration.ofSeconds(10);

    public static ContainerDetails of(Container container) {
        return new ContainerDetails(container.plan().origin());
    }

    public ContainerConfig config() {
        return origin.config();
    }

    public HostConfig hostConfig() {
        return origin.hostConfig();
    }

    /// A user's settings for each network, by its name.
    public Map<String, EndpointConfig> networks() {
        return origin.networks();
    }

    /// The networks in which the leader gave a task an address; none for other containers.
    public List<Owner.OfTask.Network> taskNetworks() {
        return origin.task().map(Owner.OfTask::networks).orElse(List.of());
    }

    public boolean isOfTask() {
        return origin.task().isPresent();
    }

    private ContainerDetails withSettings(HostConfig hostConfig, Map<String, EndpointConfig> networks) {
        return new ContainerDetails(
                new ContainerOrigin(origin.owner(), config(), hostConfig, networks, origin.chosenPorts()));
    }

    /// The network that the network mode names.
    public String network() {
        String mode = networkMode();
        return mode.equals("default") ? LocalNetwork.DEFAULT : mode;
    }

    /// Whether a user created the container, not the daemon.
    public boolean isOfUser() {
        return origin.owner() instanceof Owner.User;
    }

    /// Time between the stop signal and the kill: the container's own, otherwise Docker's ten seconds.
    public Duration stopGrace() {
        return config().command().stopTimeout().map(Duration::ofSeconds).orElse(DEFAULT_STOP_GRACE);
    }

    /// Whether the container can join networks of this host: false if it shares a namespace or has no network.
    public boolean canJoinNetworks() {
        String mode = networkMode();
        boolean isChosen = isOfUser() || (origin.owner() instanceof Owner.Build && !mode.equals("default"));
        return isChosen && !mode.equals("host") && !mode.equals("none") && !mode.startsWith("container:");
    }

    public List<EndpointSettings> endpoints() {
        return networks().entrySet().stream()
                .map(entry -> new EndpointSettings(entry.getKey(), entry.getValue()))
                .toList();
    }

    /// Adds a network, or changes the settings of one.
    public ContainerDetails withNetwork(String network, EndpointConfig settings) {
        var next = new LinkedHashMap<String, EndpointConfig>(networks());
        next.put(network, settings);
        return withSettings(hostConfig(), next);
    }

    public ContainerDetails withoutNetwork(String network) {
        var next = new LinkedHashMap<String, EndpointConfig>(networks());
        next.remove(network);
        return withSettings(hostConfig(), next);
    }

    /// Sets the host's ports, by the container's ports.
    ContainerDetails withChosenPorts(Map<String, List<HostConfig.PortBinding>> bindings) {
        return new ContainerDetails(
                new ContainerOrigin(origin.owner(), config(), hostConfig(), networks(), Optional.of(bindings)));
    }

    /// The published ports with the numbers of the last start. Before the first one, some may have no number.
    public Map<String, List<HostConfig.PortBinding>> ports() {
        return origin.chosenPorts().orElse(hostConfig().portBindings());
    }

    /// Replaces the links on the default network.
    ContainerDetails withLinks(List<String> links) {
        return withSettings(hostConfig().withLinks(links), networks());
    }

    /// Applies `docker update`; an empty policy and a quota of zero change nothing.
    public ContainerDetails withUpdate(Optional<RestartPolicy> policy, long cpuQuota) {
        return withSettings(hostConfig().withRestartPolicyAndQuota(policy, cpuQuota), networks());
    }

    /// Adds the user's own name settings.
    NamesPlan names(NamesPlan now) {
        HostConfig.Names names = hostConfig().names();
        return new NamesPlan(now.hostname(), now.domain(), hosts(), names.dns(), names.dnsSearch(), names.dnsOptions());
    }

    /// The image as a user would write it.
    public static String image(Container container) {
        return of(container).config().image();
    }

    RestartPolicy restartPolicy() {
        return hostConfig().restartPolicy().orElse(new RestartPolicy("", 0));
    }

    public boolean isAutoRemoved() {
        return hostConfig().autoRemove();
    }

    public boolean isStdinOnce() {
        return config().streams().stdinOnce();
    }

    /// The mode in `-v SOURCE:TARGET[:MODE]`; empty for mounts given in another form.
    public Optional<String> mountModeOf(String target) {
        return hostConfig().files().binds().stream()
                .map(bind -> bind.split(":", 3))
                .filter(parts -> parts.length > 1 && parts[1].equals(target))
                .map(parts -> parts.length == 3 ? parts[2] : "")
                .findFirst();
    }

    /// The network mode as the API shows it: the default network by its name, except for tasks.
    public String displayNetworkMode() {
        return isOfUser() && networkMode().equals("default") ? LocalNetwork.DEFAULT : networkMode();
    }

    public String networkMode() {
        String mode = hostConfig().namespaces().networkMode();
        return mode.isEmpty() ? "default" : mode;
    }

    /// The lines that `--add-host name:address` adds to the hosts file.
    List<String> hosts() {
        List<String> lines = new ArrayList<>();
        for (String pair : hostConfig().names().extraHosts()) {
            int colon = pair.indexOf(':');
            if (colon > 0) {
                lines.add(pair.substring(colon + 1) + " " + pair.substring(0, colon));
            }
        }
        return lines;
    }
}
