package io.panal.core.decision;

import io.panal.api.text.ReasonKind;
/// The reason why the leader replaced tasks. New constants are compatible with older Panal versions, because only
/// a reason's text is stored.

public enum ReplacementReason {
    FAILED(ReasonKind.TASKS_FAILED.format()),
    REJECTED(ReasonKind.TASKS_REJECTED.format()),
    COMPLETED(ReasonKind.TASKS_COMPLETED.format()),
    STOPPED(ReasonKind.TASKS_STOPPED.format()),
    NODE_DOWN(ReasonKind.TASKS_NODE_DOWN.format()),
    NODE_REMOVED(ReasonKind.TASKS_NODE_REMOVED.format()),
    DRAIN(ReasonKind.TASKS_NODE_DRAINED.format()),
    VOLUME(ReasonKind.TASKS_VOLUME_MOVED.format()),
    UNSUITABLE_NODE(ReasonKind.TASKS_NODE_UNSUITABLE.format());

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
