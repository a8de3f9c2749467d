package io.panal.core.agent;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.panal.core.fence.LeaseGrant;
import io.panal.core.model.Guest;
import io.panal.core.model.Id;
import io.panal.core.model.Node;
import io.panal.core.sharing.LeaderImageMessage;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/// A message from the leader to a node.
@JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME, include = JsonTypeInfo.As.WRAPPER_OBJECT)
public sealed interface Downward {
    /// The session is open. The node must report all its tasks again.
    record Welcome(String session) implements Downward {}

    /// The first orders of a session.
    ///
    /// @param files see [LastOrders]
    /// @param sharedSpecs for each task that comes without its spec, the id of the task that has it
    record Orders(String session, Assignments assignments, List<String> files, Map<String, String> sharedSpecs)
            implements Downward {}

    /// Changes to the previous orders of the session.
    ///
    /// @param files see [LastOrders]
    /// @param sharedSpecs for each task that comes without its spec, the id of the task that has it
    record Changes(String session, OrderChanges changes, List<String> files, Map<String, String> sharedSpecs)
            implements Downward {}

    /// The answer to [Upward.Hosts].
    ///
    /// @param status an HTTP status; 200 for success
    /// @param why the error message for the user
    record Hosted(Id<Guest> guest, int status, String why) implements Downward {}

    /// A message about images that nodes fetch from each other.
    record OfImages(LeaderImageMessage word) implements Downward {}

    /// The response to [Upward.OfLeases].
    record OfLeases(LeaseGrant grant) implements Downward {}

    /// The log contains the node's [Upward.Parting] or [Upward.Farewell].
    record Released() implements Downward {}

    /// Comes instead of [Welcome], because another host has this node's identity.
    ///
    /// @param address the address of that host
    /// @param isAlive whether it has been heard since this host first asked; if not, this host asks again
    record Taken(String address, boolean isAlive) implements Downward {}

    /// What a node cannot find out by itself about its place in the swarm. It follows a heartbeat with a clock,
    /// if it has changed.
    ///
    /// @param clockAhead how far the node's clock is ahead of the leader's; zero if the difference is small
    /// @param source the address from which its session comes, if that is none of its own; else empty
    /// @param peers the nodes to which it tries the data path
    record Surroundings(Duration clockAhead, String source, int dataPathPort, Peer self, List<Peer> peers)
            implements Downward {
        public static final Surroundings NONE =
                new Surroundings(Duration.ZERO, "", 0, new Peer(new Id<>("none"), "", "", 0, ""), List.of());

        /// @param address the address of the data path
        /// @param port the port for images and volumes, TCP
        /// @param tunnelled its address in the ingress network; empty if it has none
        public record Peer(Id<Node> id, String hostname, String address, int port, String tunnelled) {}
    }
}
