package io.panal.manager.runtime;

import io.panal.api.model.AddressReport;
import io.panal.api.model.Condition;
import io.panal.core.agent.Downward.Surroundings;
import java.util.List;

/// Connects a node's worker and manager roles to the health monitoring. No method blocks.
public interface HealthLink {
    /// Returns the current faults and warnings of this host.
    List<Condition> conditions();

    /// Returns this node's report on moving addresses, for the leader.
    default AddressReport addresses() {
        return AddressReport.NONE;
    }

    /// Handles the leader's notice that this node is not part of the swarm.
    default void onNodeRemoved() {}

    /// Handles new information about the rest of the swarm, such as peers and the clock offset to the leader.
    default void onSurroundingsChanged(Surroundings surroundings) {}

    /// Notifies the health monitoring that this node has started running as a manager.
    default void onManagerStarted(ManagerRole role) {}
}
