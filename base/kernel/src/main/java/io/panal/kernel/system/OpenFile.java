package io.panal.kernel.system;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.io.Closeable;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/// A regular file or a directory, opened through a [FileHandle], with system calls that Java's channels lack.
///
/// The calls pin the carrier of a virtual thread, so long operations belong on a platform thread.
public final class OpenFile implements Closeable {
    private static final long O_RDWR = 2;
    private static final long O_NOATIME = 0x40000;
    private static final int SEEK_DATA = 3;
    private static final int ENXIO = 6;
    /// The fallocate(2) mode that deallocates a range without changing the file's size.
    private static final int PUNCH_HOLE_KEEP_SIZE = 3;
    private static final int SYNC_FILE_RANGE_WRITE = 2;
    private static final int SYNC_FILE_RANGE_WRITE_AND_WAIT = 7;
    private static final MethodHandle READ_AT = bind("pread");
    private static final MethodHandle WRITE_AT = bind("pwrite");
    private static final MethodHandle SEEK = bind("lseek");
    private static final MethodHandle RESIZE = bind("ftruncate");
    /// Calls fallocate(2), to punch holes into a file.
    private static final MethodHandle ALLOCATE = bind("fallocate");
    /// Calls sync_file_range(2), which writes dirty pages to the disk.
    private static final MethodHandle WRITE_BACK = bind("sync_file_range");
    /// Calls syncfs(2), which flushes a whole file system.
    private static final MethodHandle SYNC_ALL = bind("syncfs");
    /// Calls fstatfs(2), to find the type of a file system.
    private static final MethodHandle FILE_SYSTEM = bind("fstatfs");
    /// Calls ioctl(2).
    private static final MethodHandle CONTROL = bind("ioctl");
    private static final MethodHandle MAKE_DIRECTORY = bind("mkdirat");
    private static final MethodHandle MAKE_FILE = bind("mknodat");

    private final int descriptor;

    /// The file system types for which Panal has specific handling.
    public enum FileSystem {
        EXT4,
        XFS,
        BTRFS,
        /// Any file system except ext4, XFS and btrfs.
        OTHER
    }

    private OpenFile(int descriptor) {
        this.descriptor = descriptor;
    }

    /// Opens a regular file or a directory read-only, without updating the access time (`O_NOATIME`).
    public static OpenFile openForReading(FileHandle file) throws IOException {
        return new OpenFile(file.reopen(O_NOATIME));
    }

    /// Opens a regular file for reading and writing, without updating the access time.
    public static OpenFile openForWriting(FileHandle file) throws IOException {
        return openForWriting(file, 0);
    }

    /// Opens a regular file for reading and writing, with further flags of open(2).
    static OpenFile openForWriting(FileHandle file, long flags) throws IOException {
        return new OpenFile(file.reopen(O_RDWR | O_NOATIME | flags));
    }

    /// Opens a directory by a trusted path, which no container or user controls.
    public static OpenFile directory(Path path) throws IOException {
        try (FileHandle directory = FileHandle.resolveInRoot(path, ".")) {
            return new OpenFile(directory.reopen(0));
        }
    }

    /// Reads from `position` until the native memory is full or the file ends.
    ///
    /// @return the number of bytes read
    public int read(MemorySegment into, long position) throws KernelException {
        int done = 0;
        for (int count = -1; count != 0 && done < into.byteSize(); done += count) {
            count = call("read", READ_AT, into.address() + done, into.byteSize() - done, position + done);
        }
        return done;
    }

    /// Writes a whole segment of native memory to the file at `position`.
    public void write(MemorySegment from, long position) throws KernelException {
        for (long done = 0; done < from.byteSize(); ) {
            done += call("write", WRITE_AT, from.address() + done, from.byteSize() - done, position + done);
        }
    }

    /// Returns the first offset at or after `position` that is not in a hole of a sparse file; `Long.MAX_VALUE` if
    /// no data follows.
    public long nextData(long position) throws KernelException {
        long[] found = {0};
        int error = Bindings.attempt((_, state) -> {
            found[0] = (long) SEEK.invokeExact(state, (long) descriptor, position, (long) SEEK_DATA, 0L);
            return Math.min(found[0], 0);
        });
        if (error == -ENXIO) {
            return Long.MAX_VALUE;
        }
        Bindings.requireSuccess("seek", error);
        return found[0];
    }

    /// Truncates or extends the file to a size, with ftruncate(2).
    public void resize(long bytes) throws KernelException {
        call("resize", RESIZE, bytes, 0, 0);
    }

    /// Deallocates a byte range, which then reads as zeros. The file's size stays the same.
    public void punchHole(long position, long bytes) throws KernelException {
        call("punch a hole", ALLOCATE, PUNCH_HOLE_KEEP_SIZE, position, bytes);
    }

    /// Starts writing the file's dirty pages to the disk, without waiting.
    public void beginWriteBack() throws KernelException {
        call("write back", WRITE_BACK, 0, 0, SYNC_FILE_RANGE_WRITE);
    }

    /// Writes the file's dirty pages to the disk, and waits. The pages are then clean, so the kernel can detect
    /// the next write through `mmap`.
    public void writeBack() throws KernelException {
        call("write back", WRITE_BACK, 0, 0, SYNC_FILE_RANGE_WRITE_AND_WAIT);
    }

    /// Flushes the whole file system that contains this file with syncfs(2), so that all files survive a power
    /// failure.
    public void syncFileSystem() throws KernelException {
        call("syncfs", SYNC_ALL, 0, 0, 0);
    }

    /// Creates an empty file (mode 0600) or directory (mode 0700) in this directory.
    public void create(byte[] name, boolean isDirectory) throws KernelException {
        try (Arena arena = Arena.ofConfined()) {
            long text = FileHandle.toCString(arena, name);
            call("create", isDirectory ? MAKE_DIRECTORY : MAKE_FILE, text, isDirectory ? 0700 : 0100600, 0);
        }
    }

    /// Returns the type of the file system that contains this file.
    public FileSystem fileSystem() throws KernelException {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment statfs = arena.allocate(256, 8);
            call("statfs", FILE_SYSTEM, statfs.address(), 0, 0);
            // Source: `linux/magic.h`.
            return switch (statfs.get(JAVA_INT, 0)) {
                case 0xEF53 -> FileSystem.EXT4;
                case 0x58465342 -> FileSystem.XFS;
                case 0x9123683E -> FileSystem.BTRFS;
                default -> FileSystem.OTHER;
            };
        }
    }

    /// Calls ioctl(2) on this file.
    ///
    /// @param description the description of the call in the exception's message
    /// @param argument the request's structure, which receives the kernel's changes
    void ioctl(String description, long request, ByteBuffer argument) throws KernelException {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment memory =
                    arena.allocate(argument.capacity(), Long.BYTES).copyFrom(MemorySegment.ofBuffer(argument));
            call(description, CONTROL, request, memory.address(), 0);
            MemorySegment.ofBuffer(argument).copyFrom(memory);
        }
    }

    int descriptor() {
        return descriptor;
    }

    @Override
    public void close() throws KernelException {
        SystemCalls.close(descriptor);
    }

    /// Binds a libc function with one generic signature of four integer arguments, so that Java generates only one
    /// stub, as in [FileHandle].
    private static MethodHandle bind(String name) {
        return Bindings.bindVariadic(
                name, FunctionDescriptor.of(JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG), 1);
    }

    /// Calls a libc function with this file's descriptor and three more arguments, and throws on failure.
    private int call(String description, MethodHandle function, long a, long b, long c) throws KernelException {
        return Bindings.call(
                description, (_, state) -> (int) (long) function.invokeExact(state, (long) descriptor, a, b, c));
    }
}
