package io.panal.network.local;

import io.panal.kernel.netlink.Links.ChildType;
import io.panal.network.dataplane.HostNetworks;
import io.panal.network.plan.Cidr;
import java.util.Map;

/// Rejects a new network that conflicts with an existing network, using dockerd's messages, or with a network of a
/// Docker daemon on the same host.
final class NetworkConflicts {
    private NetworkConflicts() {}

    /// Rejects a new network whose name the `other` network already has.
    static void checkName(LocalNetwork other, NetworkRequest request) throws InvalidNetworkException {
        if (other.name().equals(request.name())) {
            throw new InvalidNetworkException(
                    InvalidNetworkException.Reason.CONFLICT,
                    "network with name %s already exists".formatted(request.name()));
        }
    }

    /// Rejects a new bridge network whose name or interface name is already used by the other network.
    static void checkBridge(LocalNetwork other, NetworkRequest request, BridgeOptions options)
            throws InvalidNetworkException {
        checkName(other, request);
        if (!other.isConfigOnly() && other.device().equals(options.device())) {
            throw InvalidNetworkException.forbidden(
                    "cannot create network %s (%s): conflicts with network %s (%s): networks have same bridge name"
                            .formatted(request.name(), options.device(), other.id(), other.device()));
        }
    }

    /// Rejects interface names that are reserved for Docker's bridges and for Panal's gateway bridge. Even if
    /// Docker has no such bridge yet, Docker would adopt the bridge later.
    static void checkDevice(String device) throws InvalidNetworkException {
        if (HostNetworks.isDockerBridgeName(device) || device.equals(HostNetworks.GATEWAY_DEVICE)) {
            throw InvalidNetworkException.forbidden(
                    "the interface name %s is reserved for a bridge of %s: choose another %s, or leave the option out"
                            .formatted(
                                    device,
                                    HostNetworks.isDockerBridgeName(device) ? "Docker" : "the swarm",
                                    BridgeOptions.NAME));
        }
    }

    /// Rejects a subnet that overlaps a Docker bridge, because the host could not route to both bridges.
    ///
    /// @param dockerBridges the addresses of Docker's bridges, by interface name
    static void checkSubnets(LocalNetwork network, Map<String, Cidr> dockerBridges) throws InvalidNetworkException {
        for (LocalNetwork.Subnet subnet : network.subnets()) {
            for (Map.Entry<String, Cidr> bridge : dockerBridges.entrySet()) {
                if (subnet.subnetCidr().overlaps(bridge.getValue())) {
                    throw InvalidNetworkException.forbidden(
                            "subnet %s of network %s overlaps %s of Docker's bridge %s on this host: choose another %s, or remove Docker's network first"
                                    .formatted(
                                            subnet.subnetCidr(),
                                            network.name(),
                                            bridge.getValue().network(),
                                            bridge.getKey(),
                                            network.isDefault() ? "bip in Panal's daemon.json" : "subnet"));
                }
            }
        }
    }

    /// Rejects a new macvlan or ipvlan network that cannot share a parent interface with the other network. An
    /// ipvlan network needs an exclusive parent, as does macvlan in `passthru` mode.
    ///
    /// Networks of different drivers may name the same parent, but the kernel accepts only a single kind of
    /// interface at a time.
    static void checkParent(LocalNetwork other, ParentOptions requested) throws InvalidNetworkException {
        if (!other.driver().equals(requested.childType().kind())
                || !other.device().equals(requested.parent().device())) {
            return;
        }
        if (requested.childType().kind().equals(ChildType.IPVLAN)) {
            throw InvalidNetworkException.invalid(
                    "network %s is already using parent interface %s".formatted(other.name(), other.device()));
        }
        if (requested.isExclusive()) {
            throw InvalidNetworkException.invalid(
                    "cannot use mode passthru, macvlan network %s is already using parent interface %s"
                            .formatted(other.id(), other.device()));
        }
        if (ParentOptions.of(other.driver(), other.options(), other.id()).isExclusive()) {
            throw InvalidNetworkException.invalid(
                    "macvlan network %s is already using parent interface %s in mode passthru"
                            .formatted(other.id(), other.device()));
        }
    }
}
