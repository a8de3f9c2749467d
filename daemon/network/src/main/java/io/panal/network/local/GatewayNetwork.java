package io.panal.network.local;

import io.panal.kernel.disk.DurableFile;
import io.panal.network.dataplane.Dataplane;
import io.panal.network.dataplane.HostNetworks;
import io.panal.network.dataplane.Sandbox;
import io.panal.network.plan.Cidr;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/// Manages the network `docker_gwbridge`, which gives swarm tasks outbound access. The network is created when a
/// task first needs access, or earlier by a user who chooses the subnet.
///
/// Not thread-safe.
final class GatewayNetwork {
    /// The network's name in the Docker API: `docker_gwbridge`.
    static final String NAME = Sandbox.GATEWAY_NETWORK;

    private static final System.Logger LOG = System.getLogger(GatewayNetwork.class.getName());

    /// The only driver options accepted for `docker_gwbridge`, as listed in Docker's manual. The name option does
    /// not rename Panal's interface.
    private static final Map<String, String> ACCEPTED_OPTIONS =
            Map.of(BridgeOptions.NAME, NAME, BridgeOptions.ICC, "false", BridgeOptions.MASQUERADE, "true");

    /// Stores the bridge address that a user chose for `docker_gwbridge`.
    private final DurableFile addressFile;
    /// Creates the bridge in the kernel; empty if this daemon cannot configure networks.
    private final Optional<Dataplane> dataplane;

    /// Creates a handle for the network, without reading or changing anything.
    ///
    /// @param directory the directory of the file that stores the user-defined address
    GatewayNetwork(Path directory, Optional<Dataplane> dataplane) {
        this.addressFile = new DurableFile(directory.resolve(NAME));
        this.dataplane = dataplane;
    }

    /// Recreates the bridge with the stored user-defined address, if any. A conflict is only logged, so that the
    /// daemon can start.
    void load() {
        Optional<Cidr> chosen = loadStoredAddress();
        if (chosen.isPresent() && dataplane.isPresent()) {
            try {
                dataplane.get().hostNetworks().createGateway(chosen.get());
            } catch (IOException failed) {
                LOG.log(Level.WARNING, () -> "could not create network=%s reason=%s".formatted(NAME, failed));
            }
        }
    }

    /// Reads the bridge address that a user configured. Returns empty if the file is missing or corrupt.
    private Optional<Cidr> loadStoredAddress() {
        try {
            return addressFile.load().map(bytes -> Cidr.of(new String(bytes, StandardCharsets.UTF_8)));
        } catch (IOException damaged) {
            LOG.log(Level.WARNING, () -> "set aside the address of network=%s reason=%s".formatted(NAME, damaged));
            return Optional.empty();
        }
    }

    /// Returns the bridge's address with the prefix length, or empty if the bridge does not exist.
    Optional<Cidr> address() throws IOException {
        return dataplane.isPresent() ? dataplane.get().hostNetworks().gatewayAddress() : loadStoredAddress();
    }

    /// Validates a request to create `docker_gwbridge`.
    ///
    /// @throws InvalidNetworkException if the bridge exists, or the request has more than a single IPv4 subnet and
    ///     the standard options
    void validate(NetworkRequest request) throws IOException {
        if (address().isPresent()) {
            throw new InvalidNetworkException(
                    InvalidNetworkException.Reason.CONFLICT, "network with name %s already exists".formatted(NAME));
        }
        boolean hasStandardOptions = request.options().entrySet().stream()
                .filter(option -> !option.equals(Map.entry(BridgeOptions.NAME, HostNetworks.GATEWAY_DEVICE)))
                .allMatch(option -> option.getValue().equals(ACCEPTED_OPTIONS.get(option.getKey())));
        boolean isSubnetAlone = request.subnets().size() == 1
                && request.subnets().stream()
                        .allMatch(subnet -> subnet.ipRange().isEmpty()
                                && subnet.auxiliary().isEmpty()
                                && !subnet.subnet().contains(":"));
        if (!hasStandardOptions
                || !isSubnetAlone
                || !request.labels().isEmpty()
                || request.kind().internal()
                || request.kind().ipv6()) {
            throw InvalidNetworkException.invalid(
                    "%s accepts only one IPv4 subnet with its gateway: tasks only leave by it, and do not reach each other over it"
                            .formatted(NAME));
        }
    }

    /// Creates the bridge in a user-defined subnet, and then stores the address. This order keeps the daemon from
    /// repeating a failed attempt at each start.
    void create(LocalNetwork.Subnet subnet) throws IOException {
        Cidr gateway = new Cidr(subnet.gatewayAddress(), subnet.subnetCidr().prefix());
        if (dataplane.isPresent()) {
            dataplane.get().hostNetworks().createGateway(gateway);
        }
        addressFile.save(gateway.toString().getBytes(StandardCharsets.UTF_8));
    }

    /// Removes the gateway bridge and the stored address.
    ///
    /// @throws InvalidNetworkException if the bridge does not exist or is in use
    void remove() throws IOException {
        if (address().isEmpty()) {
            throw new InvalidNetworkException(
                    InvalidNetworkException.Reason.MISSING, "network %s not found".formatted(NAME));
        }
        if (dataplane.isPresent() && !dataplane.get().hostNetworks().removeGateway()) {
            throw InvalidNetworkException.forbidden(
                    "error while removing network: network %s has active endpoints: leave the swarm first"
                            .formatted(NAME));
        }
        addressFile.remove();
    }
}
