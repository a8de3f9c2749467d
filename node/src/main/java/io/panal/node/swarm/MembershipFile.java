package io.panal.node.swarm;

import io.panal.core.codec.Codec;
import io.panal.kernel.disk.DurableFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/// File with what this node needs, beside its certificate, to rejoin its swarm after a restart.
///
/// @param path `DATA/swarm/seat`
public record MembershipFile(Path path) {
    /// @param listenAddress host:port at which this node listens for managers and agents
    /// @param advertiseAddress address at which others reach this node, without a port
    /// @param dataPathAddress underlay address for overlay packets
    /// @param managers last known addresses of managers, host:port
    public record Details(
            String clusterId,
            String nodeId,
            boolean manager,
            String listenAddress,
            String advertiseAddress,
            String dataPathAddress,
            List<String> managers) {
        public Details {
            managers = List.copyOf(managers);
        }

        /// The same node at other addresses, with itself as the only known manager.
        Details asOnlyManager(String listen, String advertise, String dataPath) {
            return new Details(clusterId, nodeId, true, listen, advertise, dataPath, List.of(advertise));
        }

        Details managersChanged(List<String> others) {
            return new Details(clusterId, nodeId, manager, listenAddress, advertiseAddress, dataPathAddress, others);
        }

        Details admitted(String cluster, String node, boolean manages) {
            return new Details(cluster, node, manages, listenAddress, advertiseAddress, dataPathAddress, managers);
        }

        Details roleChanged(boolean manages) {
            return new Details(clusterId, nodeId, manages, listenAddress, advertiseAddress, dataPathAddress, managers);
        }
    }

    Optional<Details> load() throws IOException {
        return new DurableFile(path).load().map(bytes -> Codec.JSON.read(bytes, Details.class));
    }

    void save(Details details) throws IOException {
        new DurableFile(path).save(Codec.JSON.write(details));
    }

    void remove() throws IOException {
        new DurableFile(path).remove();
    }
}
