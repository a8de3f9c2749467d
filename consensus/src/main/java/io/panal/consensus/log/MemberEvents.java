package io.panal.consensus.log;

import java.util.Optional;

/// Events from the state machine and the watch.
interface MemberEvents {
    void leads();

    void leadsNoMore();

    void leaderSeen(Optional<String> nodeId);

    void membersSeen();

    void snapshotDue();

    /// Another part of a snapshot was loaded. A large one takes minutes, in which no entry is applied.
    void loading();

    /// Members with the log up to this index have received the newest data key.
    void keyKnown(long index);

    /// Everything encrypted with former data keys must be deleted from this disk.
    void keysSettled();

    /// A file that a follower needs is damaged; the state in memory is still right.
    void damaged(String what);

    void broken(String reason);
}
