package io.panal.core.decision;

import io.panal.api.text.ReasonKind;
/// The reason why a volume moved or failed over to another node. Only the text is stored, so a later Panal version
/// may add constants.

public enum VolumeReason {
    USER(ReasonKind.USER_REQUEST.format()),
    DRAIN("its node is drained"),
    REBALANCE("its service is rebalanced"),
    NODE_DOWN("its node is down"),
    DISK_FAILED("the disk of its node takes no writes"),
    FILES_MISSING("its files are missing on its node"),
    NODE_IMPAIRED("its tasks cannot work on its node"),
    /// The volume's original node returned after a failover, before any task had written to the promoted replica.
    OWNER_RETURNED("the owner returned before a task had written to the standby");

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
