package io.panal.kernel.system;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.util.SortedMap;
import java.util.TreeMap;

/// The extended attributes of a file of any kind, in all namespaces (xattr(7)). Each character of a name is a byte.
public final class ExtendedAttributes {
    /// The kernel's limit for a value, and for the list of names.
    public static final int LONGEST_BYTES = 65536;

    /// On XFS and tmpfs, one file can have thousands of the longest values.
    private static final int TOTAL_BYTES_MAX = 1 << 20;

    private static final int E2BIG = 7;
    private static final int ENODATA = 61;
    private static final MethodHandle LIST = bind("listxattr");
    private static final MethodHandle READ = bind("getxattr");
    private static final MethodHandle WRITE = bind("setxattr");
    private static final MethodHandle REMOVE = bind("removexattr");

    private ExtendedAttributes() {}

    public static SortedMap<String, byte[]> of(FileHandle file) throws KernelException {
        SortedMap<String, byte[]> found = new TreeMap<>();
        int needed = attempt(LIST, file, 0, 0, 0);
        if (needed == -KernelException.EOPNOTSUPP || Bindings.requireSuccess("list attributes", needed) == 0) {
            return found;
        }
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment names = arena.allocate(LONGEST_BYTES);
            MemorySegment value = arena.allocate(LONGEST_BYTES);
            int end = Bindings.requireSuccess("list attributes", attempt(LIST, file, names.address(), LONGEST_BYTES, 0));
            long total = 0;
            for (int at = 0; at < end; ) {
                String name = names.getString(at, ISO_8859_1);
                int length = attempt(READ, file, names.address() + at, value.address(), LONGEST_BYTES);
                if (length != -ENODATA) {
                    total += Bindings.requireSuccess("read attribute " + name, length);
                    Bindings.requireSuccess("read more than 1 MiB of a file's attributes", total > TOTAL_BYTES_MAX ? -E2BIG : 0);
                    found.put(name, value.asSlice(0, length).toArray(JAVA_BYTE));
                }
                at += name.length() + 1;
            }
        }
        return found;
    }

    public static void set(FileHandle file, String name, byte[] value) throws KernelException {
        try (Arena arena = Arena.ofConfined()) {
            long text = FileHandle.toCString(arena, name.getBytes(ISO_8859_1));
            Bindings.requireSuccess(
                    "set attribute " + name, attempt(WRITE, file, text, FileHandle.toCString(arena, value), value.length));
        }
    }

    public static void remove(FileHandle file, String name) throws KernelException {
        try (Arena arena = Arena.ofConfined()) {
            long text = FileHandle.toCString(arena, name.getBytes(ISO_8859_1));
            Bindings.requireSuccess("remove attribute " + name, attempt(REMOVE, file, text, 0, 0));
        }
    }

    /// One shape serves all, as in [FileHandle].
    private static MethodHandle bind(String name) {
        return Bindings.bindVariadic(
                name, FunctionDescriptor.of(JAVA_INT, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG), 1);
    }

    /// The handle's path leads to the file itself, even if that is a symbolic link.
    private static int attempt(MethodHandle function, FileHandle file, long a, long b, long c) {
        return Bindings.attempt((arena, state) ->
                (int) function.invokeExact(state, FileHandle.toCString(arena, FileHandle.bytes(file.path())), a, b, c, 0L));
    }
}
