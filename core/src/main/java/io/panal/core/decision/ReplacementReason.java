package io.panal.core.decision;

/// The reason why the leader replaced tasks. New constants are compatible with older Panal versions, because only
/// a reason's text is stored.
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

    /// The phrase that explains the replacement of tasks in the log and the decision history.
    private final String sentence;

    ReplacementReason(String sentence) {
        this.sentence = sentence;
    }

    /// Returns the reason as a phrase for the log and the decision history.
    public String sentence() {
        return sentence;
    }

    /// Returns whether the tasks were replaced after ending on their own: failed, rejected or completed. Such an
    /// end may repeat on every node.
    public boolean isExit() {
        return this == FAILED || this == REJECTED || this == COMPLETED;
    }
}
