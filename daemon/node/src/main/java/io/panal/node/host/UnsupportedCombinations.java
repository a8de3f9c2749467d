package io.panal.node.host;

import io.panal.api.host.ContainerConfig;
import io.panal.api.host.CreateContainer;
import io.panal.api.host.EndpointConfig;
import io.panal.api.host.HostConfig;
import io.panal.containers.lifecycle.Cgroups;
import io.panal.containers.lifecycle.Signals;
import io.panal.containers.plan.ContainersException;
import io.panal.network.local.EndpointOptions;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/// Rejects container options that are supported, but not in combination or not on this host. An option that a
/// container can do without is ignored with a warning.
public final class UnsupportedCombinations {
    /// Matches a unicast MAC address. The lowest bit of the first byte marks multicast addresses.
    private static final Pattern UNICAST_MAC =
            Pattern.compile("[0-9a-f][02468ace](:[0-9a-f]{2}){5}", Pattern.CASE_INSENSITIVE);

    /// Docker's warning that `--blkio-weight` is ignored for lack of kernel support.
    public static final String BLKIO_WEIGHT_WARNING =
            "Your kernel does not support Block I/O weight or the cgroup is not mounted. Weight discarded.";

    private UnsupportedCombinations() {}

    /// Rejects conflicting network and namespace options, invalid MAC addresses and an unknown stop signal in a
    /// create request.
    ///
    /// @throws ContainersException with a message that names the option
    static void validate(CreateContainer body) throws IOException {
        HostConfig host = body.hostConfig();
        String network = host.namespaces().networkMode();
        boolean isNamed = !body.config().hostname().isEmpty();
        rejectConflictIf(host.namespaces().utsMode().equals("host") && isNamed, "hostname and the UTS mode");
        rejectConflictIf(
                network.equals("host") && !host.names().links().isEmpty(),
                "host type networking can't be used with links. This would result in undefined behavior");
        if (network.startsWith("container:")) {
            rejectOwnNetworkOptions(body.config(), host);
        }
        Map<String, EndpointConfig> endpoints = body.networkingConfig().endpointsConfig();
        for (EndpointConfig endpoint : endpoints.values()) {
            validateMac(endpoint.macAddress());
            var _ = EndpointOptions.of(endpoint.driverOpts());
        }
        for (String alone : List.of("host", "none")) {
            if (endpoints.containsKey(alone) && hasLinkLocal(endpoints.get(alone))) {
                throw ContainersException.invalid(
                        "user specified IP address is supported on user defined networks only");
            }
        }
        validateMac(body.config(), network);
        String signal = body.config().command().stopSignal();
        if (!signal.isEmpty()) {
            Signals.parse(signal);
        }
    }

    /// Rejects network options for the mode `container:X`, because only container X can configure the shared
    /// network.
    private static void rejectOwnNetworkOptions(ContainerConfig config, HostConfig host) throws ContainersException {
        HostConfig.Names names = host.names();
        rejectConflictIf(!config.hostname().isEmpty(), "hostname and the network mode");
        rejectConflictIf(
                !names.links().isEmpty(),
                "container type network can't be used with links. This would result in undefined behavior");
        rejectConflictIf(!names.dns().isEmpty(), "dns and the network mode");
        rejectConflictIf(!names.extraHosts().isEmpty(), "custom host-to-IP mapping and the network mode");
        rejectConflictIf(
                !host.portBindings().isEmpty() || host.publishAllPorts(),
                "port publishing and the container type network mode");
        rejectConflictIf(!config.exposedPorts().isEmpty(), "port exposing and the container type network mode");
    }

    /// Throws Docker's "conflicting options" error, followed by `what`, if `conflicts` is true.
    private static void rejectConflictIf(boolean conflicts, String what) throws ContainersException {
        if (conflicts) {
            throw ContainersException.invalid("conflicting options: " + what);
        }
    }

    /// Returns whether the endpoint requests link-local IP addresses.
    private static boolean hasLinkLocal(EndpointConfig endpoint) {
        return endpoint.ipamConfig()
                .filter(wish -> !wish.linkLocalIps().isEmpty())
                .isPresent();
    }

    /// Rejects a MAC address that is invalid, or combined with the network mode `host` or `container:`.
    private static void validateMac(ContainerConfig config, String network) throws ContainersException {
        validateMac(config.macAddress());
        if (!config.macAddress().isEmpty() && (network.equals("host") || network.startsWith("container:"))) {
            throw ContainersException.invalid("conflicting options: mac-address and the network mode");
        }
    }

    /// Rejects a malformed or multicast MAC address. An empty string is accepted.
    public static void validateMac(String mac) throws ContainersException {
        if (!mac.isEmpty() && !UNICAST_MAC.matcher(mac).matches()) {
            throw ContainersException.invalid(
                    "invalid MAC address %s: it must be six bytes, such as 02:42:0a:00:00:02".formatted(mac));
        }
    }

    /// Returns dockerd's warnings for requested block I/O weights that this host's kernel does not support.
    static List<String> blkioWeightWarnings(HostConfig host, Cgroups.DiskWeights supported) {
        List<String> warnings = new ArrayList<>();
        if (host.resources().blkioWeight() != 0 && !supported.whole()) {
            warnings.add(BLKIO_WEIGHT_WARNING);
        }
        if (!host.diskRates().blkioWeightDevice().isEmpty() && !supported.byDevice()) {
            warnings.add(
                    "Your kernel does not support Block I/O weight_device or the cgroup is not mounted. Weight-device discarded.");
        }
        return warnings;
    }

    /// Returns the warnings about options that are ignored or risky on this host, which the client prints after
    /// `WARNING: `.
    static List<String> warnings(HostConfig host) {
        List<String> warnings = new ArrayList<>();
        if (!SecurityOptions.hasSelinux()
                && host.rights().securityOpt().stream().anyMatch(SecurityOptions::isLabel)) {
            warnings.add("this host has no SELinux: --security-opt label is ignored.");
        }
        boolean isUnified = HostFacts.isCgroupUnified();
        if (isUnified && host.memorySwappiness().orElse(-1L) >= 0) {
            warnings.add("cgroup v2 has no --memory-swappiness: it is ignored.");
        }
        if (isUnified && host.oomKillDisable().orElse(false)) {
            warnings.add("cgroup v2 has no --oom-kill-disable: it is ignored.");
        } else if (host.oomKillDisable().orElse(false) && host.resources().memory() == 0) {
            warnings.add(
                    "OOM killer is disabled for the container, but no memory limit is set, this can result in the system running out of resources.");
        }
        if (host.namespaces().networkMode().equals("host")
                && !host.portBindings().isEmpty()) {
            warnings.add("Published ports are discarded when using host network mode");
        }
        return warnings;
    }
}
