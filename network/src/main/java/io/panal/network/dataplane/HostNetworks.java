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

/// The networks that exist only on this host, whether it is in a swarm or not: bridge, macvlan and ipvlan networks,
/// and the gateway bridge. Safe for concurrent use.
public final class HostNetworks {
    /// The name of the gateway bridge's interface.
    public static final String GATEWAY_DEVICE = HostTable.GATEWAY;

    private final Dataplane dataplane;
    private final Netlink route;
    private final TaskAttachments.Devices devices;
    private final TaskAttachments attachments;

    HostNetworks(Dataplane dataplane, Netlink route, TaskAttachments.Devices devices, TaskAttachments attachments) {
        this.dataplane = dataplane;
        this.route = route;
        this.devices = devices;
        this.attachments = attachments;
    }

    /// Creates the wanted bridge networks, and removes others. All containers must have left a network before.
    ///
    /// @return a sentence for operators about each problem; a failed network is tried again when a container needs
    ///     it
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

    /// As [#reconcileBridges], for macvlan and ipvlan networks.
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

    /// Creates or repairs one of the wanted networks.
    ///
    /// @throws IOException if that fails; the message is for users
    public void ensureNetwork(String networkId) throws IOException {
        try (var _ = dataplane.lock()) {
            if (devices.parents().find(networkId).isPresent()) {
                var _ = devices.parents().ensureParent(networkId);
            } else {
                var _ = devices.bridges().ensureBridge(networkId);
            }
        }
    }

    /// The gateway bridge's own address with its subnet's prefix; empty if the bridge does not exist.
    public Optional<Cidr> gatewayAddress() throws IOException {
        try (var _ = dataplane.lock()) {
            devices.gateway().adopt();
            return devices.gateway().subnet();
        }
    }

    /// Creates the gateway bridge with an address that a user has chosen. It then exists even without a swarm.
    public void createGateway(Cidr gateway) throws IOException {
        try (var _ = dataplane.lock()) {
            devices.gateway().createUserDefined(gateway);
        }
    }

    /// Removes the gateway bridge, also one that a user has chosen.
    ///
    /// @return false if the swarm or a container needs it; it then remains
    public boolean removeGateway() throws IOException {
        try (var _ = dataplane.lock()) {
            boolean isUnused = attachments.state().isEmpty() && attachments.isGatewayUnused();
            if (isUnused) {
                devices.gateway().forceRemove();
            }
            return isUnused;
        }
    }

    /// The IPv4 addresses of Docker's bridges on this host with their subnets' prefixes, by interface. A bridge
    /// that
    /// a user has named cannot be told from others.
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

    /// Whether dockerd gives this name to a bridge of its own.
    public static boolean isDockerBridgeName(String device) {
        return device.matches("docker0|docker_gwbridge|br-[0-9a-f]{12}");
    }

    /// Whether this host has an interface with this name.
    public boolean hasInterface(String device) throws IOException {
        try (var _ = dataplane.lock()) {
            return Links.find(route, device).isPresent();
        }
    }

    /// Whether a bridge with this name exists or can be created.
    public boolean isUsable(String device) throws IOException {
        try (var _ = dataplane.lock()) {
            return devices.bridges().isUsable(device);
        }
    }

    /// This host's own addresses, and the destinations of its routes.
    public List<Cidr> inUse() throws IOException {
        try (var _ = dataplane.lock()) {
            return HostAddresses.inUse(route);
        }
    }
}
