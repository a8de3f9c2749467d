package io.panal.node.swarm;

import io.panal.core.api.InitSettings;
import io.panal.core.api.KeyMaker;
import io.panal.core.api.SwarmStanding;
import io.panal.core.health.Observation;
import io.panal.core.manager.control.Command;
import io.panal.core.manager.control.Response;
import io.panal.core.model.Cluster;
import io.panal.core.model.Id;
import io.panal.core.model.Node;
import io.panal.core.store.View;
import io.panal.http.access.Gate;
import io.panal.kernel.time.Histogram;
import io.panal.volumes.docker.VolumeCarrier;
import io.panal.volumes.keeper.VolumeInquiries;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// This node's swarm membership, as the Engine API needs it. Methods block and are thread-safe.
/// [SwarmNode] implements it.
///
/// An `HttpRefusal` contains the status and message for the user; other failures are answered with 500.
public interface Swarm extends  Gate.State {
    /// Creates keys and certificates.
    KeyMaker keys();

    /// Whether this node is in a swarm, and as what.
    SwarmStanding standing();

    /// Returns a state that includes every change that was answered before the call. Call it only on a manager.
    @Override
    View view() throws IOException;

    /// Returns the state without asking other managers, if this node leads and a majority has stored a change
    /// that it
    /// proposed in the last 100 ms. Unlike [#view], it lacks the changes of a leader that was elected since.
    default Optional<View> viewOfBusyLeader() {
        return Optional.empty();
    }

    /// Returns this node's own copy of the state, which may be old; empty on a worker and outside a swarm.
    @Override
    Optional<View> localView();

    /// Sends a command to the leader, and waits until the change is committed. Call it only on a manager.
    Response submit(Command command) throws IOException;

    /// The swarm's part of `docker info`; answers even without a quorum.
    Membership membership();

    /// What keeps this node from its role or from its leader, for a user; empty if nothing does.
    default Optional<String> waitReason() {
        return Optional.empty();
    }

    /// Why other nodes cannot fetch images and volumes from this one; empty if they can.
    default Optional<String> portProblem() {
        return Optional.empty();
    }

    /// Facts for metrics that the state does not contain; empty outside a swarm.
    default Optional<Metrics> metrics() {
        return Optional.empty();
    }

    /// Asks a node about a volume. Call it only on a manager.
    default VolumeInquiries.Response queryVolume(Id<Node> node, VolumeInquiries.Question question)
            throws IOException, InterruptedException {
        throw new IOException("this node cannot ask node " + node);
    }

    /// Has a node carry a volume, or list Docker's volumes if the request is empty. Only a manager may call this.
    default VolumeCarrier.Response askCarrier(Id<Node> node, Optional<VolumeCarrier.Carry> request)
            throws IOException, InterruptedException {
        return queryVolume(node, new VolumeInquiries.OfDocker(request)).requireDocker();
    }

    /// Creates a swarm.
    ///
    /// @return this node's id in it
    String init(Init request) throws IOException;

    /// Makes this node the only manager of a swarm with a saved state.
    ///
    /// @param force whether it may be in that swarm already
    /// @return this node's id in it
    String restore(Addresses addresses, boolean force, View saved) throws IOException;

    /// Joins a swarm, or returns to its own one; refuses after 20 s and continues in the background.
    void join(Join request) throws IOException;

    /// Leaves the swarm.
    ///
    /// @param force leaves even if that destroys the swarm's state
    void leave(boolean force) throws IOException;

    /// Unlocks a manager's keys.
    void unlock(String key) throws IOException;

    /// @param certificateEnd when this node's certificate expires
    /// @param rootEnd when the swarm's root certificate expires
    /// @param transactions how long it took to commit changes; only on managers, as are the next two
    record Metrics(
            String swarmId,
            Instant certificateEnd,
            Instant rootEnd,
            Optional<Histogram> transactions,
            Optional<Histogram> turnCpuTimes,
            Optional<Observation> observation) {}

    /// @param state inactive, pending, active, locked or error
    /// @param error why the node cannot work in the swarm; empty if it can
    /// @param managers managers that this node connects to
    record Membership(
            String nodeId, String nodeAddress, String state, boolean control, String error, List<Peer> managers) {
        public Membership {
            managers = List.copyOf(managers);
        }

        /// For a node outside a swarm.
        public static Membership none() {
            return new Membership("", "", "inactive", false, "", List.of());
        }
    }

    /// @param address host:port
    record Peer(String nodeId, String address) {}

    /// As the user has typed them: addresses or interfaces, the first two with an optional port. Empty chooses one.
    record Addresses(String listen, String advertise, String dataPath) {}

    /// `POST /swarm/init`.
    record Init(Addresses addresses, Cluster.Addressing addressing, boolean forceNewCluster, InitSettings settings) {}

    /// `POST /swarm/join`.
    record Join(Addresses addresses, List<String> remotes, String token, String availability) {
        public Join {
            remotes = List.copyOf(remotes);
        }
    }
}
