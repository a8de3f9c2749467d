package io.panal.network.local;

import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;

/// Implements configuration-only networks (`--config-only`), and the networks that inherit such a configuration
/// (`--config-from`).
final class ConfigOnlyNetworks {
    private ConfigOnlyNetworks() {}

    /// Returns the request with the options, labels and subnets of the `--config-from` network, if the request
    /// names such a network.
    ///
    /// @throws InvalidNetworkException with dockerd's message, if that network is missing or the request sets
    ///     these fields too
    static NetworkRequest resolveConfigFrom(NetworkRequest request, Collection<LocalNetwork> networks)
            throws InvalidNetworkException {
        NetworkRequest.Kind kind = request.kind();
        if (kind.like().isEmpty()) {
            return request;
        }
        if (kind.driver().equals(LocalNetwork.CONFIG_ONLY_DRIVER)) {
            throw InvalidNetworkException.forbidden(
                    "a configuration network cannot depend on another configuration network");
        }
        LocalNetwork configuration = networks.stream()
                .filter(network -> network.isConfigOnly() && network.name().equals(kind.like()))
                .findFirst()
                .orElseThrow(() -> new InvalidNetworkException(
                        InvalidNetworkException.Reason.MISSING,
                        "configuration network \"%s\" does not exist".formatted(kind.like())));
        if (!request.options().isEmpty()) {
            throw InvalidNetworkException.forbidden(
                    "network driver options are not supported if the network depends on a configuration network");
        }
        if (!request.subnets().isEmpty()
                || !request.addressOptions().orElse(Map.of()).isEmpty()
                || !request.labels().isEmpty()
                || kind.ipv6()
                || kind.withoutIpv4()) {
            throw InvalidNetworkException.forbidden(
                    "user specified configurations are not supported if the network depends on a configuration network");
        }
        return new NetworkRequest(
                request.name(),
                configuration.options(),
                configuration.labels(),
                new NetworkRequest.Kind(
                        kind.internal(),
                        kind.attachable(),
                        configuration.kind().ipv6(),
                        configuration.kind().withoutIpv4(),
                        kind.driver(),
                        kind.like(),
                        kind.ofSwarm()),
                configuration.subnets().stream().map(LocalNetwork.Subnet::told).toList(),
                configuration.addressOptions());
    }
    /// Builds a configuration-only network from a request. Allocates no subnet, and creates nothing in the kernel.
    static LocalNetwork create(NetworkRequest request, String id) throws InvalidNetworkException {
        NetworkRequest.Kind kind = request.kind();
        if (kind.internal() || kind.attachable()) {
            throw InvalidNetworkException.forbidden(
                    "configuration network can only contain network specific fields. Network operator fields like [ ingress | internal | attachable | scope ] are not supported.");
        }
        return new LocalNetwork(
                id,
                request.name(),
                Instant.now(),
                "",
                kind,
                request.options(),
                request.labels(),
                request.subnets().stream()
                        .map(requestedSubnet -> new LocalNetwork.Subnet("", "", "", true, requestedSubnet))
                        .toList(),
                request.addressOptions(),
                List.of(),
                true);
    }
}
