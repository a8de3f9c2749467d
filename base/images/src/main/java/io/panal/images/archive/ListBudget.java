package io.panal.images.archive;

import io.panal.kernel.memory.MemoryAccount;
import java.io.IOException;

/// Charges the memory for a list of untrusted files to the [MemoryAccount], so that an oversized list fails the
/// request instead of crashing the daemon.
public final class ListBudget implements AutoCloseable {
    /// The estimated heap overhead of one listed file, besides the characters of the strings.
    private static final int ENTRY_OVERHEAD_BYTES = 200;

    /// The heap reserved so far for the list of files.
    private final MemoryAccount.Claim memory = MemoryAccount.claim("the list of files");

    /// Reserves memory for one more entry in the file list.
    ///
    /// @param texts all strings that the list retains for the file; repeat a string for each copy
    /// @throws IOException if the list has become too large
    public void spend(String... texts) throws IOException {
        long bytes = ENTRY_OVERHEAD_BYTES;
        for (String text : texts) {
            // Java stores a text with one byte for each character if it can, otherwise with two.
            bytes += (isLatin1(text) ? 1L : 2L) * text.length();
        }
        spendBytes(bytes);
    }

    private static boolean isLatin1(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) > 0xff) {
                return false;
            }
        }
        return true;
    }

    /// Counts additional bytes, besides the strings, against the memory limit of a file list.
    ///
    /// @throws IOException if the list has become too large
    public void spendBytes(long bytes) throws IOException {
        memory.take(bytes);
    }

    /// Releases the charged memory. The budget can then be reused for a new list.
    @Override
    public void close() {
        memory.close();
    }
}
