package io.panal.consensus.log;

import java.util.List;
import java.util.Optional;

/// Receives a Raft member's leadership, membership and failure events. Runs on Ratis's threads, and must never
/// block.
public interface ConsensusListener {
    /// Handles this member becoming the leader, after all entries of earlier terms are applied.
    void onLeadershipGained(long term);

    /// Handles the end of this member's leadership. Pending entries may or may not be committed.
    void onLeadershipLost();

    /// Handles a change of the Raft leader.
    ///
    /// @param nodeId the new leader; empty while there is no leader, so that nothing can be committed
    void onLeaderChanged(Optional<String> nodeId);

    /// Handles a Raft membership change that has taken effect.
    void onMembersChanged(List<Member> members);

    /// Runs once a second on the leader, for polling the followers, because no event reports an unresponsive
    /// follower.
    default void onLeaderTick() {}

    /// Handles an indication that this member was removed from the Raft group. The log's directory stays on disk
    /// until the leader confirms the removal.
    void onRemoved();

    /// Handles a Raft call from a manager that the local member list lacks. Query the known members for their
    /// lists, and pass each list to [Consensus#onPeerMembership]. Called at most once a second.
    void onUnknownManagerCall();

    /// Signals that this Raft member has stopped itself because the disk is full or unwritable. No file is
    /// damaged. Close the member, and call [Consensus#restart] when there is space.
    void onHalted(String reason);

    /// Handles a fatal failure of this member, such as a failed disk or a diverged state. Exit the process, so
    /// that the supervisor restarts the daemon.
    void onFailed(String reason);
}
