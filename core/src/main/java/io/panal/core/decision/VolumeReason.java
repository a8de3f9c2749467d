package io.panal.core.decision;

/// The reason why a pinned volume moved or failed over to another node. Only the sentence is stored, so a release
/// may add constants.
public enum VolumeReason {
    USER("a user asked for it"),
    DRAIN("its node is drained"),
    REBALANCE("its service is rebalanced"),
    NODE_DOWN("its node is down"),
    DISK_FAILED("the disk of its node takes no writes"),
    FILES_MISSING("its files are missing on its node"),
    NODE_IMPAIRED("its tasks cannot work on its node"),
    OWNER_RETURNED("the owner returned before a task had written to the standby");

    private final String sentence;

    VolumeReason(String sentence) {
        this.sentence = sentence;
    }

    /// Returns the reason as a phrase for the log and the decision history.
    public String sentence() {
        return sentence;
    }
}
