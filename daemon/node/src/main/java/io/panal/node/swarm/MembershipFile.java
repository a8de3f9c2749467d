package io.panal.node.swarm;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.panal.api.codec.Codec;
import io.panal.kernel.disk.DurableFile;
import io.panal.network.dataplane.HostAddress;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// The file with the IDs and addresses that this node needs, besides the certificate, to rejoin the swarm after a
/// restart.
///
/// @param path the file `DATA/swarm/seat`
public record MembershipFile(Path path) {
    /// The stored IDs, role and addresses of this node in a swarm.
    ///
    /// @param manager whether the node has a Raft log
    /// @param listenAddress the `host:port` at which this node listens for managers and agents
    /// @param advertiseAddress the `host:port` at which other nodes reach this node
    /// @param dataPathAddress the underlay address for overlay packets
    /// @param managers the last known addresses of managers, as `host:port`
    /// @param hostAddress the host's own address behind the advertised address; empty in files from release 0.1.0
    /// @param backoffMax the longest delay between attempts to open a session; empty for the default
    public record Details(
            String clusterId,
            String nodeId,
            boolean manager,
            String listenAddress,
            String advertiseAddress,
            String dataPathAddress,
            List<String> managers,
            Optional<HostAddress> hostAddress,
            @JsonInclude(JsonInclude.Include.NON_EMPTY) Optional<Duration> backoffMax) {
        public Details {
            managers = List.copyOf(managers);
        }

        /// Resolves the addresses of an init or join request, for a node that has no ID yet.
        ///
        /// @param managers the managers to join; empty if this node is the only manager
        static Details fromRequest(Swarm.Addresses requested, List<String> managers, NodeOptions options)
                throws IOException {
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
                    HostAddress.forAdvertisedAddress(advertise.host(), isFixed),
                    Optional.empty());
        }

        /// Returns the same node's details with the requested addresses. Addresses that the request omits are
        /// kept.
        Details withAddresses(Swarm.Addresses requested) throws IOException {
            NodeAddresses.HostPort listen = NodeAddresses.resolveListen(requested.listen());
            SwarmPorts.requireUsable(listen.toString(), listenAddress);
            if (!requested.advertise().isEmpty()) {
                return fromRequest(requested, List.of(), NodeOptions.NONE)
                        .withIds(clusterId, nodeId)
                        .withManagerRole(manager);
            }
            String dataPath =
                    NodeAddresses.resolveDataPath(requested.dataPath(), new NodeAddresses.HostPort(dataPathAddress, 0));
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
                    hostAddress,
                    backoffMax);
        }

        /// Returns a copy in which the host's new address replaces the previous address, as the advertised and
        /// as the data path address.
        Details withHostAddress(HostAddress next) {
            String from = hostAddress.orElse(next).address();
            String advertise = NodeAddresses.hostOf(advertiseAddress).equals(from)
                    ? advertiseAddress.replace(from, next.address())
                    : advertiseAddress;
            String dataPath = dataPathAddress.equals(from) ? next.address() : dataPathAddress;
            return new Details(
                    clusterId,
                    nodeId,
                    manager,
                    listenAddress,
                    advertise,
                    dataPath,
                    managers,
                    Optional.of(next),
                    backoffMax);
        }

        /// Returns a copy with another list of manager addresses.
        Details withManagers(List<String> others) {
            return new Details(
                    clusterId,
                    nodeId,
                    manager,
                    listenAddress,
                    advertiseAddress,
                    dataPathAddress,
                    others,
                    hostAddress,
                    backoffMax);
        }

        Details withBackoffMax(Optional<Duration> max) {
            return new Details(
                    clusterId,
                    nodeId,
                    manager,
                    listenAddress,
                    advertiseAddress,
                    dataPathAddress,
                    managers,
                    hostAddress,
                    max);
        }

        Details withIds(String cluster, String node) {
            return new Details(
                    cluster,
                    node,
                    manager,
                    listenAddress,
                    advertiseAddress,
                    dataPathAddress,
                    managers,
                    hostAddress,
                    backoffMax);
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
                    hostAddress,
                    backoffMax);
        }
    }

    /// Reads this node's stored swarm IDs and addresses; empty if the file is missing.
    Optional<Details> load() throws IOException {
        return new DurableFile(path).load().map(bytes -> Codec.JSON.read(bytes, Details.class));
    }

    void save(Details details) throws IOException {
        new DurableFile(path).save(Codec.JSON.write(details));
    }
}
