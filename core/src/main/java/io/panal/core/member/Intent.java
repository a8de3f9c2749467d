package io.panal.core.member;

/// What a node is about to do with its membership. It is stored before the first step, so that the next start
/// finishes or undoes what a crash has interrupted.
public enum Intent {
    NONE,
    INIT,
    JOIN,
    RESTORE,
    /// `--force-new-cluster`, until the log has this node as its only member.
    FORCE_NEW,
    /// Follows [#FORCE_NEW] and [#RESTORE], until the state has this node as its only manager.
    LEAD_ALONE,
    LEAVE,
    /// Another host has this node's identity. Lasts until the user leaves or joins.
    STAY_OUT
}
