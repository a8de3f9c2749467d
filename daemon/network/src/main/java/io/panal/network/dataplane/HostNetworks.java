package io.panal.network.dataplane;

import io.panal.kernel.netlink.Links;
import io.panal.kernel.netlink.Netlink;
import io.panal.kernel.netlink.Routes;
import io.panal.network.plan.BridgeNetwork;
import io.panal.network.plan.Cidr;
import io.panal.network.plan.ParentNetwork;
import io.panal.network.task.Deviations;
import java.io.IOException;
import java.net.Inet4Address;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// Manages the networks that exist only on this host, with or without a swarm: bridge, macvlan and ipvlan
/// networks, and the gateway bridge. Thread-safe.
public final class HostNetworks {
    /// The interface name of the gateway bridge, Panal's equivalent of `docker_gwbridge`.
    public static final String GATEWAY_DEVICE = HostTable.GATEWAY;

    /// Provides the lock for network changes, the drift checks and the problem list.
    private final Dataplane dataplane;
    /// The rtnetlink socket in the host's network namespace.
    private final Netlink route;
    /// The components that manage the host's bridges and macvlan or ipvlan parent interfaces.
    private final TaskAttachments.Devices devices;
    /// Updates the containers' published ports and DNS names after a network has changed.
    private final TaskAttachments attachments;

    HostNetworks(Dataplane dataplane, Netlink route, TaskAttachments.Devices devices, TaskAttachments attachments) {
        this.dataplane = dataplane;
        this.route = route;
        this.devices = devices;
        this.attachments = attachments;
    }

    /// Creates the desired bridge networks, and removes all others. A network must have no containers left when
    /// removed.
    ///
    /// @return a message for operators about each problem; a failed network is retried when a container needs the
    ///     network
    public List<String> reconcileBridges(List<BridgeNetwork> desired) throws IOException {
        try (var _ = dataplane.lock()) {
            List<String> found = new ArrayList<>();
            devices.bridges().setDesired(desired);
            dataplane.startChecks();
            if (!desired.isEmpty()) {
                devices.enableForwarding(Deviations.forUpdate());
            }
            devices.bridges().reconcile(found, Deviations.forUpdate());
            attachments.reconcilePublishedPorts(found);
            attachments.updateDnsNames();
            dataplane.removeOrphanedVethPairs();
            return dataplane.recordProblems(found);
        }
    }

    /// Creates the parent interfaces of the desired macvlan and ipvlan networks, and removes obsolete parents that
    /// Panal created.
    ///
    /// @return a message for operators about each problem, as in [#reconcileBridges]
    public List<String> reconcileParents(List<ParentNetwork> desired) throws IOException {
        try (var _ = dataplane.lock()) {
            List<String> found = new ArrayList<>();
            devices.parents().setDesired(desired);
            if (!desired.isEmpty()) {
                dataplane.startChecks();
            }
            devices.parents().reconcile(found, Deviations.forUpdate());
            attachments.updateDnsNames();
            return found;
        }
    }

    /// Creates or repairs the bridge or parent interface of a desired network.
    ///
    /// @throws IOException if the network is unknown or the setup fails; the message is for users
    public void ensureNetwork(String networkId) throws IOException {
        try (var _ = dataplane.lock()) {
            if (devices.parents().find(networkId).isPresent()) {
                var _ = devices.parents().ensureParent(networkId);
            } else {
                var _ = devices.bridges().ensureBridge(networkId);
            }
        }
    }

    /// Returns the gateway bridge's address with the prefix length, or empty if the bridge does not exist.
    public Optional<Cidr> gatewayAddress() throws IOException {
        try (var _ = dataplane.lock()) {
            devices.gateway().adopt();
            return devices.gateway().subnet();
        }
    }

    /// Creates the gateway bridge with a user-defined address. Such a bridge exists even without a swarm.
    public void createGateway(Cidr gateway) throws IOException {
        try (var _ = dataplane.lock()) {
            devices.gateway().createUserDefined(gateway);
        }
    }

    /// Removes the gateway bridge, even if user-defined.
    ///
    /// @return false if the bridge remains because the swarm or a container needs the bridge
    public boolean removeGateway() throws IOException {
        try (var _ = dataplane.lock()) {
            boolean isUnused = attachments.state().isEmpty() && attachments.isGatewayUnused();
            if (isUnused) {
                devices.gateway().forceRemove();
            }
            return isUnused;
        }
    }

    /// Returns the IPv4 address and prefix length of each Docker bridge on this host, by interface name. Bridges
    /// with custom names cannot be recognized.
    public Map<String, Cidr> dockerBridges() throws IOException {
        try (var _ = dataplane.lock()) {
            Map<String, Cidr> bridges = new TreeMap<>();
            for (Routes.LinkAddress held : Routes.addresses(route)) {
                Links.find(route, held.link())
                        .filter(link -> isDockerBridgeName(link.name()) && held.address() instanceof Inet4Address)
                        .ifPresent(link -> bridges.put(link.name(), new Cidr(held.address(), held.prefix())));
            }
            return bridges;
        }
    }

    /// Returns whether an interface name follows dockerd's naming of bridges: `docker0`, `docker_gwbridge` or
    /// `br-ID`.
    public static boolean isDockerBridgeName(String device) {
        return device.matches("docker0|docker_gwbridge|br-[0-9a-f]{12}");
    }

    /// Returns whether the host's namespace has a network interface with this name.
    public boolean hasInterface(String device) throws IOException {
        try (var _ = dataplane.lock()) {
            return Links.find(route, device).isPresent();
        }
    }

    /// Returns whether an interface name is usable for a bridge network: the name is free or already belongs to a
    /// bridge.
    public boolean isUsable(String device) throws IOException {
        try (var _ = dataplane.lock()) {
            return devices.bridges().isUsable(device);
        }
    }

    /// Returns the address ranges that this host already uses: interface addresses and route destinations.
    public List<Cidr> inUse() throws IOException {
        try (var _ = dataplane.lock()) {
            return HostAddresses.inUse(route);
        }
    }
}
