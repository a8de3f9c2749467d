package io.panal.consensus.log;

import java.util.Optional;

/// Receives a Raft member's internal events from Ratis's state machine and from the periodic checks.
interface MemberEvents {
    /// Handles this member becoming the leader, with all entries of earlier terms applied.
    void onLeaderReady();

    /// Handles the observation that this member is not, or no longer, the leader.
    void onNotLeader();

    /// Handles Ratis's report of the current leader, which is empty if there is no leader.
    void onLeaderChanged(Optional<String> nodeId);

    /// Handles Ratis's report that the Raft configuration, the list of members, has changed.
    void onConfigurationChanged();

    /// Requests a snapshot, because enough entries were applied since the last snapshot.
    void onSnapshotDue();

    /// Reports progress in loading a snapshot. A large snapshot takes minutes, during which no entry is applied.
    void onSnapshotChunkLoaded();

    /// Reports that a new encryption key for the Raft log has arrived. A member has that key once the member's log
    /// has reached `index`.
    void onKeyReceived(long index);

    /// Handles the final step in rotating the Raft log's encryption key. The member must now delete from disk
    /// everything that is encrypted with previous keys.
    void onKeysSettled();

    /// Handles a corrupt log or snapshot file that a follower needs. The state in memory is still correct.
    void onFileDamaged(String damage);

    /// Stops this member after a failure from which the member cannot recover.
    void onFatalFailure(String reason);
}
