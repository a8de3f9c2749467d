package io.panal.core.agent;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.panal.api.model.Guest;
import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.core.fence.LeaseGrant;
import io.panal.core.sharing.LeaderImageMessage;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/// A message from the leader to a node.
@JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME, include = JsonTypeInfo.As.WRAPPER_OBJECT)
public sealed interface Downward {
    /// Confirms that the node's session is open. The node must report all tasks again.
    record Welcome(String session) implements Downward {}

    /// The first, complete orders (desired state) of a session.
    ///
    /// @param files the distinct contents of secrets and configs, to which tasks refer by index; see [LastOrders]
    /// @param sharedSpecs a map from the ID of each task sent without a spec to the ID of the task that carries
    ///     the spec
    record Orders(String session, Assignments assignments, List<String> files, Map<String, String> sharedSpecs)
            implements Downward {}

    /// The leader's incremental update to a node's desired state.
    ///
    /// @param files the distinct contents of secrets and configs, to which tasks refer by index; see [LastOrders]
    /// @param sharedSpecs a map from the ID of each task sent without a spec to the ID of the task that carries
    ///     the spec
    record Changes(String session, OrderChanges changes, List<String> files, Map<String, String> sharedSpecs)
            implements Downward {}

    /// The response to [Upward.Hosts], a node's request about the overlay attachment of a standalone container.
    ///
    /// @param status an HTTP status; 200 for success
    /// @param why the error message for the user
    record Hosted(Id<Guest> guest, int status, String why) implements Downward {}

    /// A message that coordinates the peer-to-peer distribution of images between nodes.
    record OfImages(LeaderImageMessage word) implements Downward {}

    /// The leader's response to a node's [Upward.OfLeases]: renews or releases the tasks' leases, the time-limited
    /// permissions to run that prevent split brain.
    record OfLeases(LeaseGrant grant) implements Downward {}

    /// Confirms that the node's notice of departure ([Upward.Parting] or [Upward.Farewell]) is committed to the
    /// Raft log.
    record Released() implements Downward {}

    /// Rejects a session, instead of [Welcome], because another host is using this node's identity.
    ///
    /// @param address the address of the other host
    /// @param isAlive whether the other host has sent a message since this host's first attempt; if not, this host
    ///     retries
    record Taken(String address, boolean isAlive) implements Downward {}

    /// The diagnostic facts that a node cannot determine alone: clock skew, observed source address, and peers to
    /// probe. Sent, if changed, after a heartbeat that carries a clock reading.
    ///
    /// @param clockAhead the lead of the node's clock over the leader's; zero if the skew is small
    /// @param source the session's source address if that is not an address of the node; otherwise empty
    /// @param peers the nodes to which the node probes the data path
    record Surroundings(Duration clockAhead, String source, int dataPathPort, Peer self, List<Peer> peers)
            implements Downward {
        /// The placeholder for a node without diagnostics from the leader: no clock skew, and no peers to
        /// probe.
        public static final Surroundings NONE =
                new Surroundings(Duration.ZERO, "", 0, new Peer(new Id<>("none"), "", "", 0, ""), List.of());

        /// The addresses of a node, for connectivity probes.
        ///
        /// @param address the data path address
        /// @param port the TCP port for image and volume transfers
        /// @param tunnelled the node's address in the ingress network; empty if none
        public record Peer(Id<Node> id, String hostname, String address, int port, String tunnelled) {}
    }
}
