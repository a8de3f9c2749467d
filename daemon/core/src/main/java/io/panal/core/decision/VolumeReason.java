package io.panal.core.decision;

import io.panal.api.reason.DecisionText;
/// The reason why a volume moved or failed over to another node. Only the text is stored, so a later Panal version
/// may add constants.

public enum VolumeReason {
    USER(DecisionText.USER_REQUEST.format()),
    DRAIN(DecisionText.OWNER_DRAINED.format()),
    REBALANCE(DecisionText.SERVICE_REBALANCED.format()),
    NODE_DOWN(DecisionText.OWNER_DOWN.format()),
    DISK_FAILED(DecisionText.OWNER_DISK_FAILED.format()),
    FILES_MISSING(DecisionText.FILES_MISSING.format()),
    NODE_IMPAIRED(DecisionText.OWNER_IMPAIRED.format()),
    /// The volume's original node returned after a failover, before any task had written to the promoted replica.
    OWNER_RETURNED(DecisionText.OWNER_RETURNED.format());

    /// The phrase that explains a volume's move or failover in the log and the decision history.
    private final String sentence;

    VolumeReason(String sentence) {
        this.sentence = sentence;
    }

    /// Returns the phrase that explains why a volume moved or failed over, for the log and the history of the
    /// leader's decisions.
    public String sentence() {
        return sentence;
    }
}
