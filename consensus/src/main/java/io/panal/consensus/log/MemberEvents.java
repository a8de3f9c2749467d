package io.panal.consensus.log;

import java.util.Optional;

/// Events from the state machine and the watch.
interface MemberEvents {
    void onLeaderReady();

    void onNotLeader();

    void onLeaderChanged(Optional<String> nodeId);

    void onConfigurationChanged();

    void onSnapshotDue();

    /// Another part of a snapshot was loaded. A large one takes minutes, in which no entry is applied.
    void onSnapshotChunkLoaded();

    /// Members with the log up to this index have received the newest data key.
    void onKeyReceived(long index);

    /// Everything encrypted with former data keys must be deleted from this disk.
    void onKeysSettled();

    /// A file that a follower needs is damaged; the state in memory is still right.
    void onFileDamaged(String damage);

    void onFatalFailure(String reason);
}
