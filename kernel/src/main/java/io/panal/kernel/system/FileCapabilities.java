package io.panal.kernel.system;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;

/// Capabilities that a program file gives its processes, as `setcap` sets them: the extended attribute
/// `security.capability` (capabilities(7)). Java reads only attributes that begin with `user.`.
public final class FileCapabilities {
    private static final String ATTRIBUTE_NAME = "security.capability";
    private static final int ENODATA = 61;
    /// The kernel's newest form has 24 bytes.
    private static final int BUFFER_BYTES = 64;

    private static final MethodHandle READ =
            Bindings.bind("lgetxattr", FunctionDescriptor.of(JAVA_LONG, ADDRESS, ADDRESS, ADDRESS, JAVA_LONG));
    private static final MethodHandle WRITE =
            Bindings.bind("lsetxattr", FunctionDescriptor.of(JAVA_INT, ADDRESS, ADDRESS, ADDRESS, JAVA_LONG, JAVA_INT));

    private FileCapabilities() {}

    /// @param path the file's name in bytes; a symbolic link is not followed
    /// @return the attribute as the kernel stores it; empty if the file has none
    public static byte[] read(byte[] path) throws KernelException {
        try (var arena = Arena.ofConfined()) {
            MemorySegment value = arena.allocate(BUFFER_BYTES);
            int length = Bindings.attempt((_, state) ->
                    (long) READ.invokeExact(state, toCString(arena, path), arena.allocateFrom(ATTRIBUTE_NAME), value, (long) BUFFER_BYTES));
            if (length == -ENODATA || length == -KernelException.EOPNOTSUPP) {
                return new byte[0];
            }
            return value.asSlice(0, Bindings.requireSuccess("lgetxattr " + ATTRIBUTE_NAME, length))
                    .toArray(JAVA_BYTE);
        }
    }

    /// Sets the attribute. A change of the file's owner removes it, so set the owner first.
    ///
    /// @param path the file's name in bytes; a symbolic link is not followed
    /// @param capabilities the capabilities as [#read] returns them
    public static void write(byte[] path, byte[] capabilities) throws KernelException {
        Bindings.call("lsetxattr " + ATTRIBUTE_NAME, (arena, state) -> (int) WRITE.invokeExact(
                state,
                toCString(arena, path),
                arena.allocateFrom(ATTRIBUTE_NAME),
                arena.allocateFrom(JAVA_BYTE, capabilities),
                (long) capabilities.length,
                0));
    }

    private static MemorySegment toCString(Arena arena, byte[] path) {
        MemorySegment text = arena.allocate(path.length + 1L);
        MemorySegment.copy(path, 0, text, JAVA_BYTE, 0, path.length);
        return text;
    }
}
