package io.panal.node.swarm;

import io.panal.core.codec.Codec;
import io.panal.kernel.disk.DurableFile;
import io.panal.network.dataplane.HostAddress;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/// File with what this node needs, beside its certificate, to rejoin its swarm after a restart.
///
/// @param path `DATA/swarm/seat`
public record MembershipFile(Path path) {
    /// @param manager whether the node has a log
    /// @param listenAddress host:port at which this node listens for managers and agents
    /// @param advertiseAddress host:port at which others reach this node
    /// @param dataPathAddress underlay address for overlay packets
    /// @param managers last known addresses of managers, host:port
    /// @param hostAddress empty from release 0.1.0
    public record Details(
            String clusterId,
            String nodeId,
            boolean manager,
            String listenAddress,
            String advertiseAddress,
            String dataPathAddress,
            List<String> managers,
            Optional<HostAddress> hostAddress) {
        public Details {
            managers = List.copyOf(managers);
        }

        /// The addresses of a request, for a node without an id.
        ///
        /// @param managers none for the only manager
        static Details fromRequest(Swarm.Addresses requested, List<String> managers, NodeOptions options) throws IOException {
            NodeAddresses.HostPort listen = NodeAddresses.resolveListen(requested.listen());
            String named = options.addressToAdvertise(requested.advertise(), listen);
            NodeAddresses.HostPort advertise = NodeAddresses.resolveAdvertise(
                    named, listen, managers.isEmpty() ? "" : NodeAddresses.hostOf(managers.getFirst()));
            boolean isFixed =
                    listen.host().equals(advertise.host()) || NodeAddresses.isIpLiteral(NodeAddresses.hostOf(named));
            return new Details(
                    "",
                    "",
                    false,
                    listen.toString(),
                    advertise.toString(),
                    NodeAddresses.resolveDataPath(requested.dataPath(), advertise),
                    managers.isEmpty() ? List.of(advertise.toString()) : managers,
                    HostAddress.forAdvertisedAddress(advertise.host(), isFixed));
        }

        /// The same node after a request, which keeps the addresses that it does not name.
        Details withAddresses(Swarm.Addresses requested) throws IOException {
            NodeAddresses.HostPort listen = NodeAddresses.resolveListen(requested.listen());
            SwarmPorts.requireUsable(listen.toString(), listenAddress);
            if (!requested.advertise().isEmpty()) {
                return fromRequest(requested, List.of(), NodeOptions.NONE)
                        .withIds(clusterId, nodeId)
                        .withManagerRole(manager);
            }
            String dataPath = NodeAddresses.resolveDataPath(requested.dataPath(), new NodeAddresses.HostPort(dataPathAddress, 0));
            String previousPort = listenAddress.substring(listenAddress.lastIndexOf(':'));
            String advertised = advertiseAddress.replaceFirst(previousPort + "$", ":" + listen.port());
            return new Details(
                    clusterId,
                    nodeId,
                    manager,
                    listen.toString(),
                    advertised,
                    dataPath,
                    List.of(advertised),
                    hostAddress);
        }

        /// Replaces the host's former address wherever this node uses it.
        Details withHostAddress(HostAddress next) {
            String from = hostAddress.orElse(next).address();
            String advertise = NodeAddresses.hostOf(advertiseAddress).equals(from)
                    ? advertiseAddress.replace(from, next.address())
                    : advertiseAddress;
            String dataPath = dataPathAddress.equals(from) ? next.address() : dataPathAddress;
            return new Details(
                    clusterId, nodeId, manager, listenAddress, advertise, dataPath, managers, Optional.of(next));
        }

        Details withManagers(List<String> others) {
            return new Details(
                    clusterId, nodeId, manager, listenAddress, advertiseAddress, dataPathAddress, others, hostAddress);
        }

        Details withIds(String cluster, String node) {
            return new Details(
                    cluster, node, manager, listenAddress, advertiseAddress, dataPathAddress, managers, hostAddress);
        }

        Details withManagerRole(boolean manages) {
            return new Details(
                    clusterId,
                    nodeId,
                    manages,
                    listenAddress,
                    advertiseAddress,
                    dataPathAddress,
                    managers,
                    hostAddress);
        }
    }

    Optional<Details> load() throws IOException {
        return new DurableFile(path).load().map(bytes -> Codec.JSON.read(bytes, Details.class));
    }

    void save(Details details) throws IOException {
        new DurableFile(path).save(Codec.JSON.write(details));
    }
}
