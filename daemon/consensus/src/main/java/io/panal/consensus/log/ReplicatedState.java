package io.panal.consensus.log;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;

/// The state machine to which committed Raft entries are applied. Only one thread at a time calls these methods.
///
/// Any exception stops the node, because a replica that skips an entry has diverged.
public interface ReplicatedState {
    /// Applies a committed entry. Must always succeed, with the same result on every member.
    ///
    /// @param term the term in which the entry was submitted
    /// @param index the log index, which increases with each call; gaps are the log's internal entries
    void apply(long term, long index, byte[] entry);

    /// Captures the whole state after the last applied entry, for a snapshot. Must return quickly, because no
    /// entry is applied meanwhile.
    Frozen freeze();

    /// An immutable capture of the replicated state, from which a snapshot is written.
    @FunctionalInterface
    interface Frozen {
        /// Serializes the captured state as a snapshot. May run on another thread while entries are applied.
        void write(OutputStream to) throws IOException;
    }

    /// Replaces the whole state with the content of a snapshot.
    ///
    /// @param index the index of the last entry in the snapshot
    void restore(InputStream from, long index) throws IOException;
}
