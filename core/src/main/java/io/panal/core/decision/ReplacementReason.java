package io.panal.core.decision;

/// The reason why the leader replaced tasks. Only the sentence is stored, so a release may add constants.
public enum ReplacementReason {
    FAILED("they failed"),
    REJECTED("their node could not start them"),
    COMPLETED("they exited with status 0"),
    STOPPED("their node stopped them"),
    NODE_DOWN("their node is down"),
    NODE_REMOVED("their node was removed"),
    DRAIN("their node is drained"),
    VOLUME("their volume is moved or restored"),
    UNSUITABLE_NODE("their node no longer suits them");

    private final String sentence;

    ReplacementReason(String sentence) {
        this.sentence = sentence;
    }

    /// Returns the reason as a phrase for the log and the decision history.
    public String sentence() {
        return sentence;
    }

    /// Returns whether the tasks failed, were rejected or completed, which can recur on node after node.
    public boolean isExit() {
        return this == FAILED || this == REJECTED || this == COMPLETED;
    }
}
