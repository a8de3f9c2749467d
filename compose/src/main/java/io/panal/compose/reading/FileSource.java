package io.panal.compose.reading;

/// Reads files for this package.
public interface FileSource {
    /// The size of the longest file that is read.
    int FILE_BYTES_MAX = 16 << 20;

    /// @param path absolute, or `-` for the standard input
    /// @param atMostBytes if the file is longer, the result is [Result.TooLong]
    Result read(String path, int atMostBytes);

    /// Decrypts what sops has encrypted. A server must not: it would lend its keys to whoever sends a file.
    ///
    /// @return [Result.Content] or [Result.Unreadable]
    default Result decrypt(byte[] content, SopsFormat format) {
        return new Result.Unreadable("only `panal stack deploy` decrypts, with the keys of its user");
    }

    /// Is told the value of each variable of a decrypted file, also if the project is then refused.
    default void onDecryptedValue(String value) {}

    /// The result of reading a file.
    sealed interface Result {
        /// @param bytes the whole file; must not be changed
        @SuppressWarnings("ArrayRecordComponent")
        record Content(byte[] bytes) implements Result {}

        record Missing() implements Result {}

        record TooLong(long bytes) implements Result {}

        /// @param reason the reason for the user, such as `is a directory` or `permission denied`
        record Unreadable(String reason) implements Result {}
    }
}
