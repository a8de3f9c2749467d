package io.panal.images.archive;

import java.io.IOException;

/// Limits a list of a stranger's files to a part of the heap, so that the request fails and not the daemon.
public final class ListBudget {
    /// The objects around the texts of one file.
    private static final int ENTRY_BYTES = 200;

    private long leftBytes;

    /// A quarter of the heap.
    public ListBudget() {
        this(Runtime.getRuntime().maxMemory() / 4);
    }

    public ListBudget(long bytes) {
        this.leftBytes = bytes;
    }

    /// Counts one file.
    ///
    /// @param texts all that the list keeps of it; name a text again for each copy
    /// @throws IOException if the list has become too large
    public void spend(String... texts) throws IOException {
        long bytes = ENTRY_BYTES;
        for (String text : texts) {
            // Java stores a text with one byte for each character if it can, otherwise with two.
            bytes += (text.chars().allMatch(each -> each < 256) ? 1L : 2L) * text.length();
        }
        spendBytes(bytes);
    }

    /// Counts what the list keeps besides texts.
    ///
    /// @throws IOException if the list has become too large
    public void spendBytes(long bytes) throws IOException {
        leftBytes -= bytes;
        if (leftBytes < 0) {
            throw new IOException("too many files, or too long names, for the daemon's memory: "
                    + "use fewer files, or give the daemon more memory with PANAL_DAEMON_HEAP");
        }
    }
}
