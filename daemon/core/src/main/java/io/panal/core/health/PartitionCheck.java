package io.panal.core.health;

import java.util.Collection;

/// Distinguishes a partitioned node from a node whose whole swarm has no leader.
///
/// A partitioned node may have outdated access rules for HTTPS routes, and must leave its load balancer. If the
/// whole swarm lacks a leader, nodes must stay, or no node would serve.
public final class PartitionCheck {
    private PartitionCheck() {}

    /// The state of a peer node, which a node without a leader probes to detect a network partition.
    public enum Neighbour {
        /// The probed node has a leader, which proves that this node is partitioned.
        HAS_LEADER,
        /// The neighbour's host responds, but does not report a leader.
        ALIVE,
        /// The probed node does not respond.
        SILENT
    }

    /// Returns whether a node without a leader should consider itself partitioned from the swarm.
    ///
    /// A neighbour with a leader proves the partition. A node that reaches no neighbour may be the last survivor.
    /// Such a node counts as partitioned only if several neighbours are silent and `hasGuards` is true.
    ///
    /// @param hasGuards whether HTTPS routes have access rules, which could be outdated
    public static boolean isCutOff(Collection<Neighbour> neighbours, boolean hasGuards) {
        return neighbours.contains(Neighbour.HAS_LEADER)
                || (hasGuards && neighbours.size() > 1 && !neighbours.contains(Neighbour.ALIVE));
    }
}
