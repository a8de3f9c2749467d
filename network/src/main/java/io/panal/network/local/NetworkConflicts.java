package io.panal.network.local;

import io.panal.kernel.netlink.Links.ChildType;
import io.panal.network.dataplane.HostNetworks;
import io.panal.network.plan.Cidr;
import java.util.Map;

/// Checks whether a new network conflicts with an existing one, in dockerd's words, or with one of a Docker
/// on the same host.
final class NetworkConflicts {
    private NetworkConflicts() {}

    static void checkName(LocalNetwork other, NetworkRequest request) throws InvalidNetworkException {
        if (other.name().equals(request.name())) {
            throw new InvalidNetworkException(
                    InvalidNetworkException.Reason.CONFLICT,
                    "network with name %s already exists".formatted(request.name()));
        }
    }

    /// Checks the names of a new bridge network and of its bridge.
    static void checkBridge(LocalNetwork other, NetworkRequest request, BridgeOptions options)
            throws InvalidNetworkException {
        checkName(other, request);
        if (!other.isConfigOnly() && other.device().equals(options.device())) {
            throw InvalidNetworkException.forbidden(
                    "cannot create network %s (%s): conflicts with network %s (%s): networks have same bridge name"
                            .formatted(request.name(), options.device(), other.id(), other.device()));
        }
    }

    /// Refuses the names of Docker's and Panal's own bridges. Even if Docker does not have the bridge yet, it would
    /// adopt it later.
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

    /// Refuses a subnet that a bridge of Docker has, because the host could reach only one of the two.
    ///
    /// @param dockerBridges addresses by interface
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

    /// Checks the parent interface of a new macvlan or ipvlan network. An ipvlan network needs its own parent, and
    /// so does a macvlan network in mode `passthru`.
    ///
    /// Networks of both drivers may name the same parent, but the kernel accepts only one kind of interface at a
    /// time.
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
