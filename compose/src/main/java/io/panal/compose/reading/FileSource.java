package io.panal.compose.reading;

/// Reads files for this package.
public interface FileSource {
    /// The size of the longest file that is read.
    int LONGEST_BYTES = 16 << 20;

    /// @param path absolute, or `-` for the standard input
    /// @param atMostBytes if the file is longer, the result is [Found.TooLong]
    Found read(String path, int atMostBytes);

    /// The result of reading a file.
    sealed interface Found {
        /// @param bytes the whole file; must not be changed
        @SuppressWarnings("ArrayRecordComponent")
        record Content(byte[] bytes) implements Found {}

        record Missing() implements Found {}

        record TooLong(long bytes) implements Found {}

        /// @param reason the reason for the user, such as `is a directory` or `permission denied`
        record Unreadable(String reason) implements Found {}
    }
}
