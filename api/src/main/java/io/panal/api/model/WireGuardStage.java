package io.panal.api.model;

/// How far a swarm's overlay traffic has moved into WireGuard.
///
/// The leader goes to a neighbouring stage only when the nodes have applied the present one. A node in one stage
/// accepts what a node in a neighbouring stage sends, so no packet is lost on the way.
public enum WireGuardStage {
    /// Nodes send and accept plain VXLAN, except on networks with `--opt encrypted`.
    OFF,
    /// Nodes shake hands, and accept both kinds of packets. They still send plain VXLAN.
    RECEIVING,
    /// Nodes send through WireGuard, and still accept plain VXLAN.
    SENDING,
    /// Nodes send and accept only what passes through WireGuard.
    ON;

    /// Returns whether nodes send through WireGuard in this stage.
    public boolean isSending() {
        return this == SENDING || this == ON;
    }

    /// Returns the neighbouring stage in the direction of `goal`, or this stage if it is the goal.
    public WireGuardStage stepTowards(WireGuardStage goal) {
        boolean isUp = goal.compareTo(this) > 0;
        return goal == this
                ? this
                : switch (this) {
                    case OFF -> RECEIVING;
                    case RECEIVING -> isUp ? SENDING : OFF;
                    case SENDING -> isUp ? ON : RECEIVING;
                    case ON -> SENDING;
                };
    }
}
