package io.panal.images.archive;

import io.panal.kernel.memory.MemoryAccount;
import java.io.IOException;

/// Charges a list of untrusted files to the [MemoryAccount], so that the request fails and not the daemon.
public final class ListBudget implements AutoCloseable {
    /// The objects around the texts of one file.
    private static final int ENTRY_OVERHEAD_BYTES = 200;

    private final MemoryAccount.Claim memory = MemoryAccount.claim("the list of files");

    /// Counts one file.
    ///
    /// @param texts all that the list keeps of it; name a text again for each copy
    /// @throws IOException if the list has become too large
    public void spend(String... texts) throws IOException {
        long bytes = ENTRY_OVERHEAD_BYTES;
        for (String text : texts) {
            // Java stores a text with one byte for each character if it can, otherwise with two.
            bytes += (text.chars().allMatch(character -> character < 256) ? 1L : 2L) * text.length();
        }
        spendBytes(bytes);
    }

    /// Counts what the list keeps besides texts.
    ///
    /// @throws IOException if the list has become too large
    public void spendBytes(long bytes) throws IOException {
        memory.take(bytes);
    }

    /// Returns the memory. The budget can then count a new list.
    @Override
    public void close() {
        memory.close();
    }
}
