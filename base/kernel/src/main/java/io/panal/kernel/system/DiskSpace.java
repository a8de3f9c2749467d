package io.panal.kernel.system;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.file.Path;
import java.util.Locale;

/// The total and free space and inodes of a file system; Java's own API reports only the space. Source:
/// statvfs(3), on 64-bit systems.
///
/// @param freeBytes the free space for users other than root, as `df` reports
/// @param inodes the total number of inodes; 0 if the file system has no fixed number
public record DiskSpace(long bytes, long freeBytes, long inodes, long freeInodes, boolean isReadOnly) {
    /// The handle for statvfs(3), which reports a file system's space and inodes.
    private static final MethodHandle STATVFS =
            Bindings.bind("statvfs", FunctionDescriptor.of(JAVA_INT, ADDRESS, ADDRESS));

    /// Returns whether an error message from a program, Java or the kernel reports a full disk or an exceeded
    /// quota.
    public static boolean isDiskFullMessage(String message) {
        String lowerCase = message.toLowerCase(Locale.ROOT);
        return lowerCase.contains("no space left on device") || lowerCase.contains("disk quota exceeded");
    }

    /// Measures the file system that contains `path`, with statvfs(3).
    public static DiskSpace of(Path path) throws KernelException {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment result = arena.allocate(JAVA_LONG, 16);
            MemorySegment name = arena.allocateFrom(path.toString());
            Bindings.call("statvfs", (_, state) -> (int) STATVFS.invokeExact(state, name, result));
            long[] fields = result.toArray(JAVA_LONG);
            return new DiskSpace(
                    fields[1] * fields[2], fields[1] * fields[4], fields[5], fields[7], (fields[9] & 1) != 0);
        }
    }
}
