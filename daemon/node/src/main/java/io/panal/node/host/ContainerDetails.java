package io.panal.node.host;

import io.panal.api.host.ContainerConfig;
import io.panal.api.host.EndpointConfig;
import io.panal.api.host.HostConfig;
import io.panal.api.host.RestartPolicy;
import io.panal.containers.plan.Container;
import io.panal.containers.plan.ContainerOrigin;
import io.panal.containers.plan.NamesPlan;
import io.panal.containers.plan.Owner;
import io.panal.network.local.LocalNetwork;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Reads the create request that is stored with a container, and derives changed copies of the request.
public record ContainerDetails(ContainerOrigin origin) {
    /// Docker's default time between the stop signal and SIGKILL.
    private static final Duration DEFAULT_STOP_GRACE = Duration.ofSeconds(10);

    /// Returns the details of a container's stored create request.
    public static ContainerDetails of(Container container) {
        return new ContainerDetails(container.plan().origin());
    }

    /// Returns the `Config` part of the stored create request.
    public ContainerConfig config() {
        return origin.config();
    }

    /// Returns the `HostConfig` part of the stored create request.
    public HostConfig hostConfig() {
        return origin.hostConfig();
    }

    /// Returns the user's endpoint settings, by network name.
    public Map<String, EndpointConfig> networks() {
        return origin.networks();
    }

    /// Returns the networks in which the leader has allocated an address to the task; empty for other containers.
    public List<Owner.OfTask.Network> taskNetworks() {
        return origin.task().map(Owner.OfTask::networks).orElse(List.of());
    }

    /// Returns whether the container belongs to a swarm task.
    public boolean isOfTask() {
        return origin.task().isPresent();
    }

    /// Returns a copy with another `HostConfig` and other endpoint settings, keyed by network name.
    private ContainerDetails withSettings(HostConfig hostConfig, Map<String, EndpointConfig> networks) {
        return new ContainerDetails(
                new ContainerOrigin(origin.owner(), config(), hostConfig, networks, origin.chosenPorts()));
    }

    /// Returns the network that the network mode names, with `default` resolved to the default bridge.
    public String network() {
        String mode = networkMode();
        return mode.equals("default") ? LocalNetwork.DEFAULT : mode;
    }

    /// Returns whether a user created the container, rather than the daemon.
    public boolean isOfUser() {
        return origin.owner() instanceof Owner.User;
    }

    /// Returns the time between the stop signal and SIGKILL: the container's stop timeout, or Docker's default of
    /// ten seconds.
    public Duration stopGrace() {
        return config().command().stopTimeout().map(Duration::ofSeconds).orElse(DEFAULT_STOP_GRACE);
    }

    /// Returns whether the container can join networks of this host. False if the container shares a network
    /// namespace, has no network, or gets the networks from the daemon, as a task does.
    public boolean canJoinNetworks() {
        String mode = networkMode();
        boolean isChosen = isOfUser() || (origin.owner() instanceof Owner.Build && !mode.equals("default"));
        return isChosen && !mode.equals("host") && !mode.equals("none") && !mode.startsWith("container:");
    }

    /// Returns the user's settings for each network that the container is connected to.
    public List<EndpointSettings> endpoints() {
        return networks().entrySet().stream()
                .map(entry -> new EndpointSettings(entry.getKey(), entry.getValue()))
                .toList();
    }

    /// Returns a copy that is connected to a network with these settings, replacing any previous settings for that
    /// network.
    public ContainerDetails withNetwork(String network, EndpointConfig settings) {
        var next = new LinkedHashMap<String, EndpointConfig>(networks());
        next.put(network, settings);
        return withSettings(hostConfig(), next);
    }

    /// Returns a copy that is no longer connected to the named network.
    public ContainerDetails withoutNetwork(String network) {
        var next = new LinkedHashMap<String, EndpointConfig>(networks());
        next.remove(network);
        return withSettings(hostConfig(), next);
    }

    /// Returns a copy with the allocated host ports, keyed by container port.
    ContainerDetails withChosenPorts(Map<String, List<HostConfig.PortBinding>> bindings) {
        return new ContainerDetails(
                new ContainerOrigin(origin.owner(), config(), hostConfig(), networks(), Optional.of(bindings)));
    }

    /// Returns the port bindings, with the host ports of the last start. Before the first start, a binding may
    /// have no host port.
    public Map<String, List<HostConfig.PortBinding>> ports() {
        return origin.chosenPorts().orElse(hostConfig().portBindings());
    }

    /// Returns a copy with other `--link` entries for the default network.
    ContainerDetails withLinks(List<String> links) {
        return withSettings(hostConfig().withLinks(links), networks());
    }

    /// Returns a copy with the values of `docker update`. An empty policy and a quota of zero change nothing.
    public ContainerDetails withUpdate(Optional<RestartPolicy> policy, long cpuQuota) {
        return withSettings(hostConfig().withRestartPolicyAndQuota(policy, cpuQuota), networks());
    }

    /// Returns name resolution settings that combine the current hostname and domain with the user's DNS options
    /// and extra hosts.
    NamesPlan names(NamesPlan now) {
        HostConfig.Names names = hostConfig().names();
        return new NamesPlan(now.hostname(), now.domain(), hosts(), names.dns(), names.dnsSearch(), names.dnsOptions());
    }

    /// Returns the image name in the container's create request, as a user would write the name.
    public static String image(Container container) {
        return of(container).config().image();
    }

    RestartPolicy restartPolicy() {
        return hostConfig().restartPolicy().orElse(new RestartPolicy("", 0));
    }

    /// Returns whether the container is removed on exit, as with `--rm`.
    public boolean isAutoRemoved() {
        return hostConfig().autoRemove();
    }

    /// Returns whether the container's stdin is closed when the first attached client disconnects.
    public boolean isStdinOnce() {
        return config().streams().stdinOnce();
    }

    /// Returns the mode of the mount `-v SOURCE:TARGET[:MODE]` at a target; empty for mounts that were specified
    /// in another form.
    public Optional<String> mountModeOf(String target) {
        return hostConfig().files().binds().stream()
                .map(bind -> bind.split(":", 3))
                .filter(parts -> parts.length > 1 && parts[1].equals(target))
                .map(parts -> parts.length == 3 ? parts[2] : "")
                .findFirst();
    }

    /// Returns the network mode for API responses. A user's container shows `default` as the default network's
    /// name; a task's container does not.
    public String displayNetworkMode() {
        return isOfUser() && networkMode().equals("default") ? LocalNetwork.DEFAULT : networkMode();
    }

    /// Returns the requested network mode, such as `host` or a network's name; `default` if unset.
    public String networkMode() {
        String mode = hostConfig().namespaces().networkMode();
        return mode.isEmpty() ? "default" : mode;
    }

    /// Returns the lines that `--add-host name:address` adds to `/etc/hosts`.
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
