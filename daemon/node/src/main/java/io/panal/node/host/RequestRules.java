package io.panal.node.host;

import io.panal.api.host.ContainerConfig;
import io.panal.api.host.CreateContainer;
import io.panal.api.host.EndpointConfig;
import io.panal.api.host.HostConfig;
import io.panal.api.host.RestartPolicy;
import io.panal.containers.plan.ContainersException;
import io.panal.containers.plan.Owner;
import io.panal.network.local.InvalidNetworkException;
import io.panal.network.local.LocalNetwork;
import io.panal.network.local.LocalNetworks;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Rejects the values in a create request that dockerd rejects, with dockerd's messages.
///
/// The validation runs before the image lookup: after a 404, a client would pull the image only to be rejected
/// afterwards.
final class RequestRules {
    private static final List<String> BUILT_IN_NETWORKS = List.of("default", LocalNetwork.DEFAULT, "host", "none");

    private RequestRules() {}

    /// Validates a container create request, and fails with dockerd's message.
    static void check(CreateContainer body, Owner owner, LocalNetworks networks) throws IOException {
        HostConfig host = body.hostConfig();
        rejectIf(
                host.namespaces().networkMode().matches("container:?"),
                "invalid network mode: invalid container format container:<name|id>");
        UnsupportedCombinations.validate(body);
        checkProcess(body.config().command());
        RestartPolicy policy = host.restartPolicy().orElse(new RestartPolicy("", 0));
        rejectIf(
                host.autoRemove() && RestartPolicies.isEnabled(policy),
                "can't create 'AutoRemove' container with restart policy");
        RestartPolicies.check(policy);
        MountRules.check(host.files());
        if (owner instanceof Owner.User) {
            MountRules.checkTmpfsOptions(host.files());
        }
        for (String pair : host.names().extraHosts()) {
            checkExtraHost(pair);
        }
        HostPortAllocator.check(host.portBindings());
        rejectIf(
                host.annotations().containsKey(""),
                "invalid Annotations: the empty string is not permitted as an annotation key");
        rejectIf(host.files().shmSize() < 0, "SHM size can not be less than 0");
        var _ = ContainerCreation.limits(host);
        for (Map.Entry<String, EndpointConfig> entry :
                body.networkingConfig().endpointsConfig().entrySet()) {
            try {
                checkEndpoint(new EndpointSettings(entry.getKey(), entry.getValue()), networks);
            } catch (ContainersException wrong) {
                throw wrong.withContext("invalid config for network " + entry.getKey());
            }
        }
    }

    /// Validates a new container's working directory and environment variables.
    private static void checkProcess(ContainerConfig.Command process) throws ContainersException {
        String directory = process.workingDir();
        rejectIf(
                !directory.isEmpty() && (!directory.startsWith("/") || directory.indexOf(0) >= 0),
                "the working directory '%s' is invalid, it needs to be an absolute path".formatted(directory));
        for (String variable : process.env()) {
            rejectIf(variable.isEmpty() || variable.startsWith("="), "invalid environment variable: " + variable);
        }
    }

    /// Validates an `--add-host name:address` value.
    private static void checkExtraHost(String pair) throws ContainersException {
        int colon = pair.indexOf(':');
        rejectIf(colon <= 0, "bad format for add-host: \"%s\"".formatted(pair));
        String address = pair.substring(colon + 1).strip();
        rejectIf(
                !address.equals("host-gateway") && parseAddress(address).isEmpty(),
                "invalid IP address in add-host: \"%s\"".formatted(address));
    }

    /// Validates the static IP addresses and aliases that a container requests on a network.
    private static void checkEndpoint(EndpointSettings endpoint, LocalNetworks networks) throws ContainersException {
        String errorPrefix = "invalid endpoint settings:\n";
        var addresses = endpoint.addresses();
        if (BUILT_IN_NETWORKS.contains(endpoint.network())) {
            rejectIf(
                    !(addresses.ipv4() + addresses.ipv6()).isEmpty(),
                    errorPrefix + "user specified IP address is supported on user defined networks only");
            rejectIf(
                    !endpoint.asked().aliases().isEmpty(),
                    errorPrefix + "network-scoped alias is supported only for containers in user defined networks");
        }
        rejectIf(
                !isEmptyOrHostAddress(addresses.ipv4(), Inet4Address.class),
                errorPrefix + "invalid IPv4 address: " + addresses.ipv4());
        rejectIf(
                !isEmptyOrHostAddress(addresses.ipv6(), Inet6Address.class),
                errorPrefix + "invalid IPv6 address: " + addresses.ipv6());
        for (String linkLocal : addresses.linkLocal()) {
            rejectIf(
                    linkLocal.isEmpty() || !isEmptyOrHostAddress(linkLocal, InetAddress.class),
                    errorPrefix + "invalid link-local IP address: " + linkLocal);
        }
        Optional<LocalNetwork> network = networks.find(endpoint.network());
        try {
            if (network.isPresent()) {
                addresses.check(network.get());
            }
        } catch (InvalidNetworkException refused) {
            throw ContainersException.invalid(errorPrefix + refused.getMessage());
        }
    }

    /// Returns whether a string is empty, or is an IP address of the given family other than the wildcard address.
    private static boolean isEmptyOrHostAddress(String text, Class<? extends InetAddress> family) {
        return text.isEmpty()
                || parseAddress(text)
                        .filter(address -> family.isInstance(address) && !address.isAnyLocalAddress())
                        .isPresent();
    }

    /// Parses an IP address as strictly as Go does; empty if invalid. Java alone would also accept brackets, and
    /// short forms such as `10.1`.
    private static Optional<InetAddress> parseAddress(String text) {
        try {
            return text.matches("([0-9]+\\.){3}[0-9]+|[0-9a-fA-F.]*:[0-9a-fA-F:.]+")
                    ? Optional.of(InetAddress.ofLiteral(text))
                    : Optional.empty();
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    private static void rejectIf(boolean wrong, String reason) throws ContainersException {
        if (wrong) {
            throw ContainersException.invalid(reason);
        }
    }
}
