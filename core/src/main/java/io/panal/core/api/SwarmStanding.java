package io.panal.core.api;

import io.panal.core.model.Id;
import io.panal.core.model.Node;
import java.util.Optional;

/// The role of the answering node in the swarm.
public sealed interface SwarmStanding {
    /// The node is in no swarm.
    record Outside() implements SwarmStanding {}

    /// A worker, which does not have the cluster's state.
    record Worker() implements SwarmStanding {}

    /// A manager that waits for its unlock key.
    record Locked() implements SwarmStanding {}

    /// A node that cannot read the files of its membership.
    ///
    /// @param reason names the file and the repair, for the user
    record Unusable(String reason) implements SwarmStanding {}

    /// A manager.
    ///
    /// @param leader empty if this node knows of none
    record Manager(Id<Node> self, Optional<Id<Node>> leader) implements SwarmStanding {}

    /// Why this node cannot answer requests about the cluster, in Docker's words; empty on a manager.
    default Optional<String> refusal() {
        return switch (this) {
            case Outside _ ->
                Optional.of("This node is not a swarm manager. Use \"docker swarm init\" or \"docker swarm join\" "
                        + "to connect this node to swarm and try again.");
            case Worker _ ->
                Optional.of("This node is not a swarm manager. Worker nodes can't be used to view or modify cluster "
                        + "state. Please run this command on a manager node or promote the current node to a manager.");
            case Locked _ ->
                Optional.of("Swarm is encrypted and needs to be unlocked before it can be used. "
                        + "Please use \"docker swarm unlock\" to unlock it.");
            case Unusable(String reason) -> Optional.of(reason);
            case Manager _ -> Optional.empty();
        };
    }
}
