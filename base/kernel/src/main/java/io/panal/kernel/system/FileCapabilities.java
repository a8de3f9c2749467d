package io.panal.kernel.system;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;

/// Reads and writes the Linux capabilities of an executable, as `setcap` does, in the extended attribute
/// `security.capability` (capabilities(7)). Java's own API reads only attributes that begin with `user.`.
public final class FileCapabilities {
    /// The extended attribute in which Linux stores an executable's capabilities.
    private static final String ATTRIBUTE_NAME = "security.capability";
    /// The `errno` for a file without the capabilities attribute.
    private static final int ENODATA = 61;
    /// The size of the buffer for the attribute's value. The kernel's newest format has 24 bytes.
    private static final int BUFFER_BYTES = 64;

    /// The handle for lgetxattr(2), which reads an extended attribute without following symlinks.
    private static final MethodHandle READ =
            Bindings.bind("lgetxattr", FunctionDescriptor.of(JAVA_LONG, ADDRESS, ADDRESS, ADDRESS, JAVA_LONG));
    /// The handle for lsetxattr(2), which sets an extended attribute without following symlinks.
    private static final MethodHandle WRITE =
            Bindings.bind("lsetxattr", FunctionDescriptor.of(JAVA_INT, ADDRESS, ADDRESS, ADDRESS, JAVA_LONG, JAVA_INT));

    private FileCapabilities() {}

    /// Reads a file's attribute `security.capability`.
    ///
    /// @param path the file's path in bytes; a symlink is not followed
    /// @return the raw value as the kernel stores the attribute; empty if the file has no capabilities
    public static byte[] read(byte[] path) throws KernelException {
        try (var arena = Arena.ofConfined()) {
            MemorySegment value = arena.allocate(BUFFER_BYTES);
            int length = Bindings.attempt((_, state) -> (long) READ.invokeExact(
                    state, toCString(arena, path), arena.allocateFrom(ATTRIBUTE_NAME), value, (long) BUFFER_BYTES));
            if (length == -ENODATA || length == -KernelException.EOPNOTSUPP) {
                return new byte[0];
            }
            return value.asSlice(0, Bindings.requireSuccess("lgetxattr " + ATTRIBUTE_NAME, length))
                    .toArray(JAVA_BYTE);
        }
    }

    /// Sets a file's attribute `security.capability`. Changing the file's owner removes the attribute, so the
    /// owner must be set first.
    ///
    /// @param path the file's path in bytes; a symlink is not followed
    /// @param capabilities the raw value, in the format of [#read]
    public static void write(byte[] path, byte[] capabilities) throws KernelException {
        Bindings.call("lsetxattr " + ATTRIBUTE_NAME, (arena, state) -> (int) WRITE.invokeExact(
                state,
                toCString(arena, path),
                arena.allocateFrom(ATTRIBUTE_NAME),
                arena.allocateFrom(JAVA_BYTE, capabilities),
                (long) capabilities.length,
                0));
    }

    /// Copies a path's bytes to native memory, with a terminating NUL.
    private static MemorySegment toCString(Arena arena, byte[] path) {
        MemorySegment text = arena.allocate(path.length + 1L);
        MemorySegment.copy(path, 0, text, JAVA_BYTE, 0, path.length);
        return text;
    }
}
