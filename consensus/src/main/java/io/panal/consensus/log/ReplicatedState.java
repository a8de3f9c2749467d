package io.panal.consensus.log;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;

/// The state to which the log's entries are applied. Only one thread at a time calls these methods.
///
/// Any exception stops the node, because a replica that skips an entry is wrong.
public interface ReplicatedState {
    /// Applies a committed entry; must always succeed and give the same result on every member.
    ///
    /// @param term the term in which the entry was submitted
    /// @param index increases with each call; gaps are the log's own entries
    void apply(long term, long index, byte[] entry);

    /// The whole state after the last applied entry. Must return quickly, because no entry is applied meanwhile.
    Frozen freeze();

    /// A state that later entries do not change.
    @FunctionalInterface
    interface Frozen {
        /// May run on another thread, while entries are applied.
        void write(OutputStream to) throws IOException;
    }

    /// Replaces the whole state by that of a snapshot.
    ///
    /// @param index index of the last entry in the snapshot
    void restore(InputStream from, long index) throws IOException;
}
