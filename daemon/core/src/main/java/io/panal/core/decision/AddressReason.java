package io.panal.core.decision;

import io.panal.api.reason.DecisionText;
/// The reason why a moving address has moved to another node, as inferred by the leader when that node reports the
/// move.

public enum AddressReason {
    /// No node was known to have the moving address before.
    NO_HOLDER(DecisionText.NO_KNOWN_HOLDER.format()),
    /// The node that had the moving address is down.
    HOLDER_DOWN(DecisionText.HOLDER_DOWN.format()),
    /// The node that had the moving address is drained.
    DRAIN(DecisionText.HOLDER_DRAINED.format()),
    /// The previous node has given up the moving address.
    RELEASED(DecisionText.HOLDER_RELEASED.format()),
    /// The previous node has stopped advertising the moving address by VRRP.
    HOLDER_SILENT(DecisionText.HOLDER_SILENT.format());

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
