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

/// Reads and writes the extended attributes of any kind of file, in all attribute namespaces (xattr(7)). Each
/// character of an attribute's name stands for one byte.
public final class ExtendedAttributes {
    /// The kernel's size limit for one attribute value, and for the list of names.
    public static final int LONGEST_BYTES = 65536;

    /// Limits the total size of the attribute values that are read from one file. On XFS and tmpfs, a file can
    /// have thousands of values of the maximum size.
    private static final int TOTAL_BYTES_MAX = 1 << 20;

    /// The `errno` reported when a file's extended attributes exceed the total size limit.
    private static final int E2BIG = 7;
    /// The `errno` for an extended attribute that does not exist.
    private static final int ENODATA = 61;
    /// The handle for listxattr(2), which returns a file's attribute names.
    private static final MethodHandle LIST = bind("listxattr");
    /// The handle for getxattr(2), which returns an attribute's value.
    private static final MethodHandle READ = bind("getxattr");
    /// The handle for setxattr(2), which creates or replaces an attribute.
    private static final MethodHandle WRITE = bind("setxattr");
    /// The handle for removexattr(2), which deletes an attribute.
    private static final MethodHandle REMOVE = bind("removexattr");

    private ExtendedAttributes() {}

    /// Reads all extended attributes of a file, sorted by name; empty if the file system supports none.
    ///
    /// @throws KernelException if reading fails, or the values exceed 1 MiB in total
    public static SortedMap<String, byte[]> of(FileHandle file) throws KernelException {
        SortedMap<String, byte[]> found = new TreeMap<>();
        int needed = attempt(LIST, file, 0, 0, 0);
        if (needed == -KernelException.EOPNOTSUPP || Bindings.requireSuccess("list attributes", needed) == 0) {
            return found;
        }
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment names = arena.allocate(LONGEST_BYTES);
            MemorySegment value = arena.allocate(LONGEST_BYTES);
            int end =
                    Bindings.requireSuccess("list attributes", attempt(LIST, file, names.address(), LONGEST_BYTES, 0));
            long total = 0;
            for (int at = 0; at < end; ) {
                String name = names.getString(at, ISO_8859_1);
                int length = attempt(READ, file, names.address() + at, value.address(), LONGEST_BYTES);
                if (length != -ENODATA) {
                    total += Bindings.requireSuccess("read attribute " + name, length);
                    Bindings.requireSuccess(
                            "read more than 1 MiB of a file's attributes", total > TOTAL_BYTES_MAX ? -E2BIG : 0);
                    found.put(name, value.asSlice(0, length).toArray(JAVA_BYTE));
                }
                at += name.length() + 1;
            }
        }
        return found;
    }

    /// Creates or replaces an extended attribute of a file.
    public static void set(FileHandle file, String name, byte[] value) throws KernelException {
        try (Arena arena = Arena.ofConfined()) {
            long text = FileHandle.toCString(arena, name.getBytes(ISO_8859_1));
            Bindings.requireSuccess(
                    "set attribute " + name,
                    attempt(WRITE, file, text, FileHandle.toCString(arena, value), value.length));
        }
    }

    /// Removes an extended attribute from a file.
    ///
    /// @throws KernelException if the attribute does not exist
    public static void remove(FileHandle file, String name) throws KernelException {
        try (Arena arena = Arena.ofConfined()) {
            long text = FileHandle.toCString(arena, name.getBytes(ISO_8859_1));
            Bindings.requireSuccess("remove attribute " + name, attempt(REMOVE, file, text, 0, 0));
        }
    }

    /// Binds an xattr function with one generic signature of five integer arguments, as [FileHandle] does.
    private static MethodHandle bind(String name) {
        return Bindings.bindVariadic(
                name, FunctionDescriptor.of(JAVA_INT, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG), 1);
    }

    /// Calls an xattr function on a file, and returns the result or the negated `errno`. The handle's path in
    /// `/proc` leads to the file itself, even for a symlink.
    private static int attempt(MethodHandle function, FileHandle file, long a, long b, long c) {
        return Bindings.attempt((arena, state) -> (int)
                function.invokeExact(state, FileHandle.toCString(arena, FileHandle.bytes(file.path())), a, b, c, 0L));
    }
}
