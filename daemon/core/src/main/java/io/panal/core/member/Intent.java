package io.panal.core.member;

/// The membership operation, such as join or leave, that a node has begun. The intent is stored before the first
/// step, so that the next start can finish or undo an operation that a crash has interrupted.
public enum Intent {
    /// No operation such as joining or leaving a swarm is in progress.
    NONE,
    /// The node has begun `docker swarm init`.
    INIT,
    /// The node has begun `docker swarm join`.
    JOIN,
    /// The node has begun restoring a swarm from a backup.
    RESTORE,
    /// The first phase of `--force-new-cluster`, which lasts until this node is the only Raft member.
    FORCE_NEW,
    /// The phase after [#FORCE_NEW] and [#RESTORE], which lasts until this node is the only manager in the cluster
    /// state.
    LEAD_ALONE,
    /// The node has begun `docker swarm leave`.
    LEAVE,
    /// The node keeps out of the swarm, because another host has the same node identity. Lasts until the user
    /// leaves or joins.
    STAY_OUT
}
