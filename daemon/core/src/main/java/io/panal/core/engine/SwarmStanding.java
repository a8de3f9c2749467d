package io.panal.core.engine;

import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.api.reason.RefusalText;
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
            case Outside _ -> Optional.of(RefusalText.NODE_OUTSIDE_SWARM.format());
            case Worker _ -> Optional.of(RefusalText.NODE_IS_WORKER.format());
            case Locked _ -> Optional.of(RefusalText.SWARM_IS_LOCKED.format());
            case Unusable(String reason) -> Optional.of(reason);
            case Manager _ -> Optional.empty();
        };
    }
}
