package io.panal.manager.runtime;

import io.panal.core.agent.Downward.Surroundings;
import io.panal.core.model.AddressReport;
import io.panal.core.model.Condition;
import java.util.List;

/// What a node's roles exchange with the part that watches its health. No method blocks.
public interface HealthLink {
    /// What is wrong with this host at this moment.
    List<Condition> conditions();

    default AddressReport addresses() {
        return AddressReport.NONE;
    }

    /// The leader does not know this node.
    default void onNodeRemoved() {}

    default void onSurroundingsChanged(Surroundings surroundings) {}

    default void onManagerStarted(ManagerRole role) {}
}
