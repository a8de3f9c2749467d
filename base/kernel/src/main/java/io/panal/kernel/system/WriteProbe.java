package io.panal.kernel.system;

import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/// Detects a file system that no longer accepts writes, by creating an unnamed temporary file.
///
/// The mount flags are unreliable: Linux 6.1.170 to 7.2.13 list an aborted ext4 as writable.
public final class WriteProbe {
    /// The open flags `O_TMPFILE` and `O_WRONLY`. `O_TMPFILE` includes `O_DIRECTORY`, whose value depends on the
    /// CPU architecture.
    private static final long UNNAMED_FILE =
            0x400001 | (System.getProperty("os.arch").matches("aarch64|ppc.*") ? 0x4000 : 0x10000);

    /// The descriptions of the errors that indicate a broken file system: EIO, EROFS and EUCLEAN. A full disk, a
    /// missing directory and a lack of descriptors do not count.
    private static final Map<Integer, String> FAILURES_BY_ERRNO =
            Map.of(5, "input/output error", 30, "read-only file system", 117, "structure needs cleaning");

    private WriteProbe() {}

    /// Returns the reason why the directory's file system rejects writes; empty if the file system is not broken.
    ///
    /// The directory does not change. The call blocks while the file system is frozen.
    public static Optional<String> findFailure(Path directory) {
        try {
            SystemCalls.close(FileHandle.openTrusted(directory, UNNAMED_FILE));
            return Optional.empty();
        } catch (KernelException refused) {
            return Optional.ofNullable(FAILURES_BY_ERRNO.get(refused.error()));
        }
    }
}
