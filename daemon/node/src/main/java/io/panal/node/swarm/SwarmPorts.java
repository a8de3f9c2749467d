package io.panal.node.swarm;

import io.panal.api.model.Node;
import io.panal.http.HttpRefusal;
import io.panal.kernel.disk.Directories;
import io.panal.kernel.system.PortOwners;
import io.panal.kernel.system.SocketFailure;
import io.panal.network.dataplane.Dataplane;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/// Checks, before a node enters a swarm, that no other program uses the ports that the swarm needs.
final class SwarmPorts {
    /// The maximum number of occupied UDP ports that a node reports when joining a swarm. Keeps the join request
    /// small.
    private static final int REPORTED_PORTS_MAX = 50;

    /// Supplies the daemon's transfer port and runtime directory.
    private final SwarmNode.Host host;

    SwarmPorts(SwarmNode.Host host) {
        this.host = host;
    }

    /// Verifies that the manager, transfer and data path ports are free. The manager port is checked for a worker
    /// too, because the port cannot be changed at a promotion.
    ///
    /// @param dataPathPort the UDP port of overlays; empty if not known yet
    /// @throws HttpRefusal that names each port in use, the owning program, and the option for another port
    void requireFree(MembershipFile.Details details, Optional<Integer> dataPathPort) throws IOException {
        List<String> taken = new ArrayList<>();
        NodeAddresses.HostPort listen = NodeAddresses.split(details.listenAddress(), NodeAddresses.MANAGER_PORT);
        if (isInUse(listen.toSocketAddress())) {
            taken.add("%d/tcp, for managers, by %s: choose another with --listen-addr 0.0.0.0:PORT"
                    .formatted(listen.port(), PortOwners.HERE.describeOwner("tcp", listen.port())));
        }
        int transfer = host.images().port();
        if (isInUse(new InetSocketAddress(transfer))) {
            taken.add(
                    "%d/tcp, for images and volumes, by %s: set \"swarm-transfer-port\" in Panal's daemon.json (/etc/panal), and restart Panal"
                            .formatted(transfer, PortOwners.HERE.describeOwner("tcp", transfer)));
        } else if (!hasOverlays()) {
            PortOwners.HERE
                    .find("udp", transfer)
                    .ifPresent(owner -> taken.add(
                            "%d/udp, for WireGuard, by %s: set \"swarm-transfer-port\" in Panal's daemon.json (/etc/panal), and restart Panal"
                                    .formatted(transfer, owner.description())));
        }
        if (dataPathPort.isPresent() && !hasOverlays()) {
            PortOwners.HERE
                    .find("udp", dataPathPort.get())
                    .ifPresent(owner -> taken.add(
                            "%d/udp, for overlay networks, by %s: choose another with swarm init --data-path-port PORT"
                                    .formatted(dataPathPort.get(), owner.description())));
        }
        if (!taken.isEmpty()) {
            throw new HttpRefusal(
                    409,
                    "ports that the swarm needs are in use on this host, and nothing was changed: "
                            + String.join("; ", taken));
        }
    }

    /// Verifies that a manager can bind a new listen address, while possibly still listening at the previous
    /// address.
    static void requireUsable(String address, String previous) throws HttpRefusal {
        NodeAddresses.HostPort next = NodeAddresses.split(address, NodeAddresses.MANAGER_PORT);
        try (ServerSocket probe = new ServerSocket()) {
            probe.bind(new InetSocketAddress(next.host(), previous.endsWith(":" + next.port()) ? 0 : next.port()));
        } catch (IOException failed) {
            throw new HttpRefusal(400, "cannot listen at %s: %s".formatted(next, failed.getMessage()));
        }
    }

    /// Returns whether binding a TCP address fails with "address in use". Other failures surface later, when the
    /// port is opened.
    private static boolean isInUse(InetSocketAddress address) {
        try (ServerSocket probe = new ServerSocket()) {
            probe.bind(address);
            return false;
        } catch (IOException failed) {
            return SocketFailure.of(failed) == SocketFailure.ADDRESS_IN_USE;
        }
    }

    /// Returns this host's occupied UDP ports, so that the managers can detect a conflict with the swarm's data
    /// path port. The ports of kernel tunnels come first.
    List<Node.UsedPort> usedUdpPorts() throws IOException {
        if (hasOverlays()) {
            return List.of();
        }
        return PortOwners.HERE.all("udp").entrySet().stream()
                .sorted(Comparator.comparing(port -> port.getValue() instanceof PortOwners.Owner.Program))
                .limit(REPORTED_PORTS_MAX)
                .map(port -> new Node.UsedPort(port.getKey(), port.getValue().description()))
                .toList();
    }

    /// Returns whether this host still has overlay networks of an earlier swarm, as after the loss of the data
    /// root.
    ///
    /// In that case the occupied VXLAN UDP port is no conflict, because the leader's next desired state removes
    /// the old overlays.
    private boolean hasOverlays() throws IOException {
        Path overlays = Dataplane.Environment.overlaysIn(host.run());
        return Files.isDirectory(overlays) && !Directories.isEmpty(overlays);
    }
}
