package io.panal.consensus.log;

import java.util.List;
import java.util.Optional;

/// Receives a member's events on Ratis's threads; must never block.
public interface ConsensusListener {
    /// This member leads and has applied all entries of earlier terms.
    void onLeadershipGained(long term);

    /// This member no longer leads; entries that it submitted may or may not be committed.
    void onLeadershipLost();

    /// The leader has changed. While there is none, nothing can be committed.
    void onLeaderChanged(Optional<String> nodeId);

    /// A change of the members is in force.
    void onMembersChanged(List<Member> members);

    /// Called once a second while this member leads, because nothing reports that a follower has fallen silent.
    default void onLeaderTick() {}

    /// This member seems to have been removed. Its directory stays until the leader dismisses it.
    void onRemoved();

    /// A manager that is not a member, as far as this one knows, has called the log: ask the known members for
    /// their lists and pass them to [Consensus#onPeerMembership]. Called at most once a second.
    void onUnknownManagerCall();

    /// The disk is full, and this member has stopped before anything could be damaged. Close it, and call
    /// [Consensus#restart] when there is space.
    void onHalted(String reason);

    /// This member cannot continue (failed disk, diverged state): end the process, so that the
    /// supervisor restarts it.
    void onFailed(String reason);
}
