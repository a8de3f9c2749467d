package io.panal.compose.reading;

import io.panal.api.reason.ComposeText;

/// Provides file contents to the compose parser, which performs no IO.
public interface FileSource {
    /// The maximum size of a file that the parser reads: 16 MiB.
    int FILE_BYTES_MAX = 16 << 20;

    /// Reads a whole file. A failure is returned as a result, not thrown.
    ///
    /// @param path an absolute path, or `-` for stdin
    /// @param atMostBytes the size limit, above which the result is [Result.TooLong]
    Result read(String path, int atMostBytes);

    /// Decrypts a file that sops has encrypted; the default implementation refuses. A server must not decrypt,
    /// because anyone who submits a file could then use the server's keys.
    ///
    /// @return [Result.Content] or [Result.Unreadable]
    default Result decrypt(byte[] content, SopsFormat format) {
        return new Result.Unreadable(ComposeText.ONLY_DEPLOY_DECRYPTS.format());
    }

    /// Receives the value of each variable in a decrypted file, even if the project is rejected later.
    default void onDecryptedValue(String value) {}

    /// The result of reading or decrypting a file: the content, or the kind of failure.
    sealed interface Result {
        /// A successfully read file.
        ///
        /// @param bytes the whole content, which must not be modified
        @SuppressWarnings("ArrayRecordComponent")
        record Content(byte[] bytes) implements Result {}

        /// The result for a file that does not exist.
        record Missing() implements Result {}

        /// The result for a file that exceeds the size limit.
        ///
        /// @param bytes the file's size
        record TooLong(long bytes) implements Result {}

        /// The result for a file that cannot be read or decrypted.
        ///
        /// @param reason the reason for the user, such as `is a directory` or `permission denied`
        record Unreadable(String reason) implements Result {}
    }
}
