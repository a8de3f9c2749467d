package io.panal.core.decision;

import io.panal.api.reason.DecisionText;
/// The reason why the leader replaced tasks. New constants are compatible with older Panal versions, because only
/// a reason's text is stored.

public enum ReplacementReason {
    FAILED(DecisionText.TASKS_FAILED.format()),
    REJECTED(DecisionText.TASKS_REJECTED.format()),
    COMPLETED(DecisionText.TASKS_COMPLETED.format()),
    STOPPED(DecisionText.TASKS_STOPPED.format()),
    NODE_DOWN(DecisionText.TASKS_NODE_DOWN.format()),
    NODE_REMOVED(DecisionText.TASKS_NODE_REMOVED.format()),
    DRAIN(DecisionText.TASKS_NODE_DRAINED.format()),
    VOLUME(DecisionText.TASKS_VOLUME_MOVED.format()),
    UNSUITABLE_NODE(DecisionText.TASKS_NODE_UNSUITABLE.format());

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
