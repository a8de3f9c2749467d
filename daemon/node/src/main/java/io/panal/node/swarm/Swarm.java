package io.panal.node.swarm;

import io.panal.api.model.Cluster;
import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.api.model.Volume;
import io.panal.core.engine.InitSettings;
import io.panal.core.engine.KeyMaker;
import io.panal.core.engine.SwarmStanding;
import io.panal.core.health.Observation;
import io.panal.core.manager.control.Command;
import io.panal.core.manager.control.Response;
import io.panal.core.manager.mounts.DataProbe;
import io.panal.core.store.View;
import io.panal.gate.Gate;
import io.panal.kernel.time.Histogram;
import io.panal.volumes.docker.VolumeCarrier;
import io.panal.volumes.keeper.VolumeInquiries;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// The Engine API's access to this node's swarm membership, implemented by [SwarmNode]. The methods block, and are
/// thread-safe.
///
/// An `HttpRefusal` carries the status and message for the user; other failures result in status 500.
public interface Swarm extends Gate.State {
    /// Returns the generator of the swarm's keys and certificates.
    KeyMaker keys();

    /// Returns whether this node is in a swarm, and in which role.
    SwarmStanding standing();

    /// Returns a cluster state that includes every change acknowledged before the call. Call this method only on a
    /// manager.
    @Override
    View view() throws IOException;

    /// Returns the cluster state without contacting other managers, if a recent commit has confirmed that this
    /// node is the leader.
    ///
    /// The result is empty unless a majority has stored a change that this leader proposed in the last 100 ms.
    /// Unlike [#view], the result may be stale if another leader was elected since.
    default Optional<View> viewOfBusyLeader() {
        return Optional.empty();
    }

    /// Returns this node's local copy of the cluster state, which may be stale; empty on a worker and outside a
    /// swarm.
    @Override
    Optional<View> localView();

    /// Sends a command to the leader, and waits until the change is committed. Call this method only on a manager.
    Response submit(Command command) throws IOException;

    /// Returns the swarm section of `docker info`. Works even without a quorum.
    Membership membership();

    /// Returns a message that explains why this node has not reached the desired role or the leader; empty
    /// normally.
    default Optional<String> waitReason() {
        return Optional.empty();
    }

    /// Returns the reason why other nodes cannot fetch images and volumes from this node; empty normally.
    default Optional<String> portProblem() {
        return Optional.empty();
    }

    /// Returns the metric values that the cluster state does not contain; empty outside a swarm.
    default Optional<Metrics> metrics() {
        return Optional.empty();
    }

    /// Asks a node whether locations have files, and returns what it has found, in their order. Call this method
    /// only on a manager.
    default List<Volume.Content> probeData(Id<Node> node, List<DataProbe> probes)
            throws IOException, InterruptedException {
        throw new IOException("this node cannot ask node " + node);
    }

    /// Sends a request about a volume to a node, and returns the response. Call this method only on a manager.
    default VolumeInquiries.Response queryVolume(Id<Node> node, VolumeInquiries.Question question)
            throws IOException, InterruptedException {
        throw new IOException("this node cannot ask node " + node);
    }

    /// Asks a node to hand a volume over between Docker and Panal. Call this method only on a manager.
    ///
    /// @param request the handover; empty to list Docker's volumes and standalone containers instead
    default VolumeCarrier.Response askCarrier(Id<Node> node, Optional<VolumeCarrier.Carry> request)
            throws IOException, InterruptedException {
        return queryVolume(node, new VolumeInquiries.OfDocker(request)).requireDocker();
    }

    /// Creates a swarm with this node as the only manager, as `docker swarm init` does.
    ///
    /// @return this node's ID
    String init(Init request) throws IOException;

    /// Makes this node the only manager of a swarm that is restored from a saved state.
    ///
    /// @param force whether this node may already be in that swarm
    /// @return this node's ID
    String restore(Addresses addresses, boolean force, View saved) throws IOException;

    /// Joins a swarm, or rejoins the node's own swarm. After 20 s the call fails, and the join continues in the
    /// background.
    void join(Join request) throws IOException;

    /// Leaves the swarm, as `docker swarm leave` does.
    ///
    /// @param force whether to leave even if that destroys the swarm's state
    void leave(boolean force) throws IOException;

    /// Decrypts an autolocked manager's keys with the unlock key, as `docker swarm unlock` does.
    void unlock(String key) throws IOException;

    /// The values for this node's swarm metrics that are not in the cluster state.
    ///
    /// @param certificateEnd the expiry of this node's certificate
    /// @param rootEnd the expiry of the swarm's root CA certificate
    /// @param transactions the commit latencies; only on managers
    /// @param turnCpuTimes the CPU times of the leader's turns; only on managers
    /// @param observation the manager's in-memory observations; only on managers
    record Metrics(
            String swarmId,
            Instant certificateEnd,
            Instant rootEnd,
            Optional<Histogram> transactions,
            Optional<Histogram> turnCpuTimes,
            Optional<Observation> observation) {}

    /// This node's swarm status, as `docker info` shows.
    ///
    /// @param state the word `inactive`, `pending`, `active`, `locked` or `error`
    /// @param control whether this node is a manager
    /// @param error the reason why the node cannot work in the swarm; empty normally
    /// @param managers the managers that this node connects to
    record Membership(
            String nodeId, String nodeAddress, String state, boolean control, String error, List<Peer> managers) {
        public Membership {
            managers = List.copyOf(managers);
        }

        /// Returns the status `inactive` of a node outside a swarm.
        public static Membership none() {
            return new Membership("", "", "inactive", false, "", List.of());
        }
    }

    /// A manager in `RemoteManagers` of `docker info`.
    ///
    /// @param nodeId the manager's ID; empty if unknown
    /// @param address the manager's `host:port`
    record Peer(String nodeId, String address) {}

    /// The unresolved values of `--listen-addr`, `--advertise-addr` and `--data-path-addr`: addresses or interface
    /// names, the first two with an optional port. An empty string means automatic selection.
    record Addresses(String listen, String advertise, String dataPath) {}

    /// The parsed request of `POST /swarm/init`.
    record Init(Addresses addresses, Cluster.Addressing addressing, boolean forceNewCluster, InitSettings settings) {}

    /// The parsed request of `POST /swarm/join`.
    ///
    /// @param remotes the addresses of managers to contact
    record Join(Addresses addresses, List<String> remotes, String token, String availability) {
        public Join {
            remotes = List.copyOf(remotes);
        }
    }
}
