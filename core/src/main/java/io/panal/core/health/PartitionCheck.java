package io.panal.core.health;

import java.util.Collection;

/// Distinguishes a partitioned node from a node whose whole swarm has no leader.
///
/// A partitioned node may have outdated route guards (access rules), and must leave its load balancer. Without any
/// leader, the same reaction would remove all nodes.
public final class PartitionCheck {
    private PartitionCheck() {}

    /// The result of probing a neighbour, from a node that has no leader.
    public enum Neighbour {
        HAS_LEADER,
        /// The neighbour's host responds, but does not report a leader.
        ALIVE,
        SILENT
    }

    /// Returns whether a node without a leader should consider itself partitioned from the swarm.
    ///
    /// A neighbour with a leader proves the partition. A node that reaches no neighbour may be the last survivor,
    /// and so counts as partitioned only if routes have guards and the loss of a single host cannot explain the
    /// silence.
    public static boolean isCutOff(Collection<Neighbour> neighbours, boolean hasGuards) {
        return neighbours.contains(Neighbour.HAS_LEADER)
                || (hasGuards && neighbours.size() > 1 && !neighbours.contains(Neighbour.ALIVE));
    }
}
