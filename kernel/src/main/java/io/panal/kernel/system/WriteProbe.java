package io.panal.kernel.system;

import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/// Finds out whether a file system has stopped taking writes, by creating a file without a name.
///
/// The mount's flags do not tell: Linux 6.1.170 to 7.2.13 list an aborted ext4 as writable.
public final class WriteProbe {
    /// `O_TMPFILE | O_WRONLY`. The former includes `O_DIRECTORY`, whose value depends on the architecture.
    private static final long UNNAMED_FILE =
            0x400001 | (System.getProperty("os.arch").matches("aarch64|ppc.*") ? 0x4000 : 0x10000);

    /// EIO, EROFS and EUCLEAN. A full disk, a missing directory and a lack of descriptors are no such failures.
    private static final Map<Integer, String> FAILURES_BY_ERRNO =
            Map.of(5, "input/output error", 30, "read-only file system", 117, "structure needs cleaning");

    private WriteProbe() {}

    /// Returns why the directory's file system refuses writes; empty if it does not.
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
