package io.panal.core.decision;

/// The reason why a moving address has moved to another node, as inferred by the leader when that node reports the
/// move.
public enum AddressReason {
    /// No node was known to have the moving address before.
    NO_HOLDER("it had no known holder"),
    /// The node that had the moving address is down.
    HOLDER_DOWN("its holder is down"),
    /// The node that had the moving address is drained.
    DRAIN("its holder is drained"),
    /// The previous node has given up the moving address.
    RELEASED("its holder gave it up"),
    /// The previous node has stopped advertising the moving address by VRRP.
    HOLDER_SILENT("its holder no longer announced it");

    /// The phrase that explains a moving address's move in the log and the decision history.
    private final String sentence;

    AddressReason(String sentence) {
        this.sentence = sentence;
    }

    /// Returns the phrase that explains a moving address's move in the log and the decision history.
    public String sentence() {
        return sentence;
    }
}
