package io.panal.core.health;

import java.util.Collection;

/// Tells a node that is cut off from one whose whole swarm has no leader.
///
/// The first may have old guards, and must leave its load balancer. If the second left, all nodes would.
public final class PartitionCheck {
    private PartitionCheck() {}

    /// What a node without a leader learns of a neighbour.
    public enum Neighbour {
        HAS_LEADER,
        /// Its host answers, but does not say that it has a leader.
        ALIVE,
        SILENT
    }

    /// A node that hears nobody may also be the last one alive. It gives up only for the sake of guards, and only
    /// if the loss of one host does not explain the silence.
    public static boolean isCutOff(Collection<Neighbour> neighbours, boolean hasGuards) {
        return neighbours.contains(Neighbour.HAS_LEADER)
                || (hasGuards && neighbours.size() > 1 && !neighbours.contains(Neighbour.ALIVE));
    }
}
