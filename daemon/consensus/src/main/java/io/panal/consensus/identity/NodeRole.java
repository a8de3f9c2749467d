package io.panal.consensus.identity;

import java.util.Arrays;
import java.util.Optional;

/// The role of a node, as stated in the OU of the node's certificate.
public enum NodeRole {
    /// A manager, which is a member of the Raft log and serves the requests of other nodes.
    MANAGER("swarm-manager"),
    /// A worker, which only runs tasks.
    WORKER("swarm-worker");

    /// The organizational unit (OU) that states this role in a certificate's subject.
    private final String unit;

    NodeRole(String unit) {
        this.unit = unit;
    }

    /// Returns the certificate's organizational unit (OU) for this role, in swarmkit's spelling.
    public String unit() {
        return unit;
    }

    /// Returns the role for a certificate's organizational unit (OU), or empty if the OU is unknown.
    static Optional<NodeRole> ofUnit(String unit) {
        return Arrays.stream(values()).filter(role -> role.unit.equals(unit)).findFirst();
    }
}
