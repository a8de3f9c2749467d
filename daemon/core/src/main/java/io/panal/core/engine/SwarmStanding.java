package io.panal.core.engine;

import io.panal.api.model.Id;
import io.panal.api.model.Node;
import java.util.Optional;

/// The swarm role and state of the node that handles an API request.
public sealed interface SwarmStanding {
    /// A node that is not part of any swarm.
    record Outside() implements SwarmStanding {}

    /// A worker, which does not have the cluster's state.
    record Worker() implements SwarmStanding {}

    /// A manager of an autolocked swarm that is waiting for the unlock key.
    record Locked() implements SwarmStanding {}

    /// A node that cannot read its swarm membership files.
    ///
    /// @param reason the message for the user, which names the file and the repair
    record Unusable(String reason) implements SwarmStanding {}

    /// A manager, which can serve cluster requests.
    ///
    /// @param self this node's ID
    /// @param leader the leader's ID; empty if unknown
    record Manager(Id<Node> self, Optional<Id<Node>> leader) implements SwarmStanding {}

    /// Returns Docker's error message for a cluster request that this node cannot serve; empty on a manager.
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
