package io.panal.kernel.system;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/// Gives race-free access to an untrusted file of any kind. The handle keeps referring to the same inode, even if
/// another file takes the name later.
///
/// Creating a handle does not really open the file (`O_PATH`), so a FIFO cannot block and a device is not touched.
/// Names are bytes, because untrusted names need not be UTF-8. See `design/daemon.md#untrusted-files`.
public final class FileHandle implements Closeable {
    /// The number of the system call openat2, which is the same on all CPU architectures. `linux/openat2.h`
    /// describes the arguments.
    private static final long OPENAT2 = 437;

    /// The openat2(2) flag that forbids crossing a mount point.
    private static final long RESOLVE_NO_XDEV = 1;
    /// The openat2(2) flag that forbids following links such as `/proc/PID/root`.
    private static final long RESOLVE_NO_MAGICLINKS = 2;
    /// The openat2(2) flag that forbids following a symlink anywhere in the path.
    private static final long RESOLVE_NO_SYMLINKS = 4;
    /// The openat2(2) flag that forbids leaving the starting directory.
    private static final long RESOLVE_BENEATH = 8;
    /// The openat2(2) flag that treats the starting directory as `/`.
    private static final long RESOLVE_IN_ROOT = 0x10;
    private static final long O_RDONLY_CLOEXEC = 0x80000;
    private static final long O_PATH_CLOEXEC = 0x280000;
    private static final long O_NOFOLLOW = System.getProperty("os.arch").matches("aarch64|ppc.*") ? 0x8000 : 0x20000;
    private static final int AT_FDCWD = -100;
    private static final int AT_SYMLINK_NOFOLLOW = 0x100;
    private static final int AT_REMOVEDIR = 0x200;
    private static final int AT_SYMLINK_FOLLOW = 0x400;
    private static final int AT_EMPTY_PATH = 0x1000;
    private static final int STATX_BASIC_STATS = 0x7ff;
    private static final long UTIME_OMIT = (1L << 30) - 2;
    private static final long SECOND_NANOS = 1_000_000_000;
    /// Limits the retries of openat2(2) after `EAGAIN`, which a concurrent rename or mount causes.
    private static final int OPEN_ATTEMPTS_MAX = 64;
    /// The size of the buffers for directory entries and symlink targets.
    private static final int PAGE_BYTES = 4096;
    /// Calls libc's generic syscall(2), to invoke openat2 by number.
    private static final MethodHandle SYSCALL = bind("syscall");
    private static final MethodHandle STATX = bind("statx");
    private static final MethodHandle READ = bind("read");
    private static final MethodHandle READ_LINK = bind("readlinkat");
    /// Calls getdents64(2), which reads a directory's entries.
    private static final MethodHandle READ_NAMES = bind("getdents64");
    private static final MethodHandle SET_TIMES = bind("utimensat");
    private static final MethodHandle UNLINK = bind("unlinkat");
    private static final MethodHandle RENAME = bind("renameat");
    /// Calls linkat(2), which creates a hard link.
    private static final MethodHandle LINK = bind("linkat");
    /// Calls symlinkat(2), which creates a symlink.
    private static final MethodHandle MAKE_LINK = bind("symlinkat");
    /// Calls mknodat(2), which creates an empty file, FIFO, socket or device.
    private static final MethodHandle MAKE_NODE = bind("mknodat");
    private static final MethodHandle SET_OWNER = bind("fchownat");
    private static final MethodHandle SET_MODE = bind("fchmodat");

    /// A descriptor of the directory `/proc/self/fd`. Opened once in advance, because inside a [PrivateRoot]
    /// `/proc` is missing or untrusted.
    private static final int PROC_SELF_FD = openProcSelfFd();

    /// The classes that must be loaded in advance, because Java cannot load classes inside a [PrivateRoot].
    /// Listing a class here loads the class.
    static final List<Class<?>> PRELOADED_CLASSES = List.of(
            Facts.class,
            Inode.class,
            NameConsumer.class,
            ContentStream.class,
            OpenDescriptor.class,
            KernelException.class);

    /// The `O_PATH` file descriptor, which refers to the file but allows no I/O.
    private final int descriptor;
    /// The file's type, owner, size and mtime, as read when the handle was created.
    private final Facts facts;
    /// The file's inode number, link count and timestamps, as read when the handle was created.
    private final Inode inode;

    /// The metadata (stat) of a file at the time when the handle was created.
    ///
    /// @param mode the file type and permissions, see inode(7)
    /// @param user the owner's UID
    /// @param group the GID
    /// @param major the major number of a device file
    /// @param minor the minor number of a device file
    public record Facts(int mode, long user, long group, long sizeBytes, Instant modified, int major, int minor) {
        /// Returns whether the file type is a directory; false for a symlink to a directory.
        public boolean isDirectory() {
            return (mode & 0170000) == 0040000;
        }

        /// Returns whether the file is a named pipe (FIFO).
        public boolean isPipe() {
            return (mode & 0170000) == 0010000;
        }

        /// Returns whether the file is a regular file, as opposed to a directory, symlink, device, socket or
        /// pipe.
        public boolean isRegular() {
            return (mode & 0170000) == 0100000;
        }
    }

    /// Identifies a file and the file's version at the time when the handle was created.
    ///
    /// @param device the device number of the file system; each btrfs subvolume has a separate number
    /// @param links the number of hard links
    /// @param modifiedNanos the mtime in nanoseconds since 1970; wraps around after the year 2262
    /// @param changedNanos the ctime in the same unit, which no program can set
    public record Inode(
            long device, long number, int links, long allocatedBytes, long modifiedNanos, long changedNanos) {}

    /// Receives the names of a directory's entries during a listing.
    interface NameConsumer {
        /// Handles the name of one directory entry; never `.` or `..`.
        void accept(byte[] name) throws IOException;
    }

    private FileHandle(int descriptor) throws KernelException {
        this.descriptor = descriptor;
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment statx = arena.allocate(256, 8);
            call(
                    "stat",
                    STATX,
                    descriptor,
                    toCString(arena, new byte[0]),
                    AT_EMPTY_PATH,
                    STATX_BASIC_STATS,
                    statx.address());
            this.facts = new Facts(
                    Short.toUnsignedInt(statx.get(JAVA_SHORT, 28)),
                    Integer.toUnsignedLong(statx.get(JAVA_INT, 20)),
                    Integer.toUnsignedLong(statx.get(JAVA_INT, 24)),
                    statx.get(JAVA_LONG, 40),
                    Instant.ofEpochSecond(Math.clamp(statx.get(JAVA_LONG, 112), -1L << 40, 1L << 40)),
                    statx.get(JAVA_INT, 128),
                    statx.get(JAVA_INT, 132));
            this.inode = inode(statx);
        } catch (KernelException refused) {
            SystemCalls.close(descriptor);
            throw refused;
        }
    }

    /// Parses the inode number, link count and timestamps from a `struct statx`.
    private static Inode inode(MemorySegment statx) {
        return new Inode(
                statx.get(JAVA_LONG, 136),
                statx.get(JAVA_LONG, 32),
                statx.get(JAVA_INT, 16),
                statx.get(JAVA_LONG, 48) * 512,
                statx.get(JAVA_LONG, 112) * 1_000_000_000 + statx.get(JAVA_INT, 120),
                statx.get(JAVA_LONG, 96) * 1_000_000_000 + statx.get(JAVA_INT, 104));
    }

    /// Returns the inode data of an entry in this directory, or empty if the entry is a directory. Needs one
    /// system call, while a handle needs three.
    Optional<Inode> inodeOfFile(byte[] name) throws KernelException {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment statx = arena.allocate(256, 8);
            call(
                    "stat",
                    STATX,
                    descriptor,
                    toCString(arena, name),
                    AT_SYMLINK_NOFOLLOW,
                    STATX_BASIC_STATS,
                    statx.address());
            return (statx.get(JAVA_SHORT, 28) & 0170000) == 0040000 ? Optional.empty() : Optional.of(inode(statx));
        }
    }

    /// Creates a handle for the file at a path, without following a symlink in the last component.
    ///
    /// The parent directories must be trusted, unless the caller runs in a [PrivateRoot].
    public static FileHandle of(byte[] path) throws KernelException {
        return new FileHandle(open(AT_FDCWD, path, O_PATH_CLOEXEC | O_NOFOLLOW, 0));
    }

    /// Resolves a path as if `root` were the root directory (`RESOLVE_IN_ROOT`), so that no symlink and no `..`
    /// can escape.
    public static FileHandle resolveInRoot(Path root, String path) throws IOException {
        try (var top = new OpenDescriptor(open(AT_FDCWD, bytes(root), O_PATH_CLOEXEC, 0))) {
            return new FileHandle(
                    open(top.number(), bytes(path), O_PATH_CLOEXEC, RESOLVE_IN_ROOT | RESOLVE_NO_MAGICLINKS));
        }
    }

    /// Resolves a relative path within a directory (`RESOLVE_BENEATH`), and follows only symlinks that stay
    /// inside.
    ///
    /// @throws KernelException with `EXDEV` if a symlink or `..` leads out of the directory
    public static FileHandle resolveBeneath(Path directory, String path) throws IOException {
        try (var top = new OpenDescriptor(open(AT_FDCWD, bytes(directory), O_PATH_CLOEXEC, 0))) {
            return new FileHandle(
                    open(top.number(), bytes(path), O_PATH_CLOEXEC, RESOLVE_BENEATH | RESOLVE_NO_MAGICLINKS));
        }
    }

    /// Returns a handle for a file below this directory, without following any symlink.
    ///
    /// @param path a relative path, which must not contain `..`
    public FileHandle resolveNoFollow(byte[] path) throws KernelException {
        return new FileHandle(open(descriptor, path, O_PATH_CLOEXEC | O_NOFOLLOW, RESOLVE_NO_SYMLINKS));
    }

    /// Returns a handle for an entry of this directory without following a symlink, and fails if the entry is a
    /// mount point.
    FileHandle resolveInSameMount(byte[] name) throws KernelException {
        return new FileHandle(open(descriptor, name, O_PATH_CLOEXEC | O_NOFOLLOW, RESOLVE_NO_XDEV));
    }

    /// Returns the file's type, owner, size and mtime, as read when the handle was created.
    public Facts facts() {
        return facts;
    }

    /// Returns the file's inode number, link count and timestamps, as read when the handle was created.
    public Inode inode() {
        return inode;
    }

    /// Opens this regular file or directory for real I/O, and returns a descriptor that the caller must close.
    ///
    /// @throws IOException for any other kind of file
    int reopen(long flags) throws IOException {
        if (!facts.isRegular() && !facts.isDirectory()) {
            throw new IOException("neither a regular file nor a directory");
        }
        return open(PROC_SELF_FD, bytes(descriptor), flags | O_RDONLY_CLOEXEC, 0);
    }

    /// Returns a path in `/proc/self/fd` that leads to exactly this file while the handle is open, for mounting or
    /// connecting. Not usable in a [PrivateRoot].
    public Path path() {
        return Path.of("/proc/self/fd/" + descriptor);
    }

    /// Opens this regular file for reading. The stream ends at the size in [#facts], so the files of `/proc`
    /// appear empty.
    ///
    /// @throws IOException for any other kind of file
    public InputStream content() throws IOException {
        if (!facts.isRegular()) {
            throw new IOException("not a regular file");
        }
        return new ContentStream(open(PROC_SELF_FD, bytes(descriptor), O_RDONLY_CLOEXEC, 0), facts.sizeBytes());
    }

    /// Returns the target of this symlink, as raw bytes.
    public byte[] readLink() throws KernelException {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment target = arena.allocate(PAGE_BYTES);
            int length = call(
                    "read link", READ_LINK, descriptor, toCString(arena, new byte[0]), target.address(), PAGE_BYTES, 0);
            return target.asSlice(0, length).toArray(JAVA_BYTE);
        }
    }

    /// Sets a file's access and modification times, without following a symlink; the path must be safe as for
    /// [#of].
    ///
    /// Java's own method would open the file, which may have been replaced by a FIFO.
    public static void setTimes(byte[] path, Instant time) throws KernelException {
        try (Arena arena = Arena.ofConfined()) {
            long seconds = time.getEpochSecond();
            MemorySegment times = arena.allocateFrom(JAVA_LONG, seconds, time.getNano(), seconds, time.getNano());
            call("set times", SET_TIMES, AT_FDCWD, toCString(arena, path), times.address(), AT_SYMLINK_NOFOLLOW, 0);
        }
    }

    /// Returns a new handle for the same file, with freshly read metadata.
    public FileHandle duplicate() throws KernelException {
        return new FileHandle(open(PROC_SELF_FD, bytes(descriptor), O_PATH_CLOEXEC, 0));
    }

    /// Sets the UID and GID of this file. For a symlink, changes the link itself.
    public void setOwner(long user, long group) throws KernelException {
        try (Arena arena = Arena.ofConfined()) {
            call("set owner", SET_OWNER, descriptor, toCString(arena, new byte[0]), user, group, AT_EMPTY_PATH);
        }
    }

    /// Sets this file's permission bits, the lower twelve bits of `mode`. Must not be called for a symlink, which
    /// has no permissions.
    public void setPermissions(int mode) throws KernelException {
        try (Arena arena = Arena.ofConfined()) {
            call("set mode", SET_MODE, PROC_SELF_FD, toCString(arena, bytes(descriptor)), mode & 07777, 0, 0);
        }
    }

    /// Sets this file's modification time, and leaves the access time unchanged.
    ///
    /// @param nanos the time in nanoseconds since 1970
    public void setModified(long nanos) throws KernelException {
        try (Arena arena = Arena.ofConfined()) {
            long seconds = Math.floorDiv(nanos, SECOND_NANOS);
            var times = arena.allocateFrom(JAVA_LONG, 0, UTIME_OMIT, seconds, Math.floorMod(nanos, SECOND_NANOS));
            call("set times", SET_TIMES, PROC_SELF_FD, toCString(arena, bytes(descriptor)), times.address(), 0, 0);
        }
    }

    /// Creates a hard link to `file` under `name` in this directory.
    public void createHardLink(byte[] name, FileHandle file) throws KernelException {
        try (Arena arena = Arena.ofConfined()) {
            long from = toCString(arena, bytes(file.descriptor));
            call("link", LINK, PROC_SELF_FD, from, descriptor, toCString(arena, name), AT_SYMLINK_FOLLOW);
        }
    }

    /// Creates a symlink to `target` under `name` in this directory.
    public void createSymbolicLink(byte[] name, byte[] target) throws KernelException {
        try (Arena arena = Arena.ofConfined()) {
            call("create link", MAKE_LINK, toCString(arena, target), descriptor, toCString(arena, name), 0, 0);
        }
    }

    /// Creates an empty file, a FIFO, a socket or a device in this directory, as mknod(2).
    public void createNode(byte[] name, int mode, int major, int minor) throws KernelException {
        try (Arena arena = Arena.ofConfined()) {
            long device = (minor & 0xffL) | ((major & 0xfffL) << 8) | ((minor & 0xfff00L) << 12);
            call("create", MAKE_NODE, descriptor, toCString(arena, name), mode, device, 0);
        }
    }

    /// Passes the names in this directory to a consumer, and reads one memory page of names at a time. If the
    /// directory is deleted meanwhile, the listing ends.
    void list(NameConsumer names) throws IOException {
        try (Arena arena = Arena.ofConfined();
                var open = new OpenDescriptor(open(descriptor, bytes("."), O_RDONLY_CLOEXEC, 0))) {
            MemorySegment page = arena.allocate(PAGE_BYTES, 8);
            for (int length = readEntries(open, page); length > 0; length = readEntries(open, page)) {
                // getdents(2): each record has its length at 16, and its name at 19.
                for (int at = 0; at < length; at += page.get(JAVA_SHORT, at + 16L)) {
                    String name = page.getString(at + 19L, ISO_8859_1);
                    if (!name.equals(".") && !name.equals("..")) {
                        names.accept(name.getBytes(ISO_8859_1));
                    }
                }
            }
        }
    }

    /// Reads the next directory entries into `page`, and returns the number of bytes; 0 at the end.
    private static int readEntries(OpenDescriptor directory, MemorySegment page) throws KernelException {
        try {
            return call("list", READ_NAMES, directory.number(), page.address(), PAGE_BYTES, 0, 0);
        } catch (KernelException refused) {
            refused.rethrowUnless(KernelException.ENOENT);
            return 0;
        }
    }

    /// Deletes a file or an empty directory.
    ///
    /// @param name a name in this directory, or an absolute path
    void delete(byte[] name, boolean isDirectory) throws KernelException {
        try (Arena arena = Arena.ofConfined()) {
            String description = "delete " + new String(name, UTF_8);
            call(description, UNLINK, descriptor, toCString(arena, name), isDirectory ? AT_REMOVEDIR : 0, 0, 0);
        }
    }

    /// Renames the entry `name` of this directory to `newName` in `directory`.
    void move(byte[] name, FileHandle directory, byte[] newName) throws KernelException {
        try (Arena arena = Arena.ofConfined()) {
            call(
                    "move",
                    RENAME,
                    descriptor,
                    toCString(arena, name),
                    directory.descriptor,
                    toCString(arena, newName),
                    0);
        }
    }

    @Override
    public void close() throws KernelException {
        SystemCalls.close(descriptor);
    }

    /// Reads a regular file from a descriptor, up to the size that the file had when the handle was created.
    private static final class ContentStream extends BlockInput {
        /// The read-only file descriptor, which this stream owns.
        private final int descriptor;
        /// The number of bytes left to read before the stream reports the end of the file.
        private long remainingBytes;
        private boolean isClosed;

        ContentStream(int descriptor, long sizeBytes) {
            this.descriptor = descriptor;
            this.remainingBytes = sizeBytes;
        }

        @Override
        public int read(byte[] bytes, int start, int length) throws IOException {
            if (length == 0 || remainingBytes == 0) {
                return length == 0 ? 0 : -1;
            }
            try (Arena arena = Arena.ofConfined()) {
                MemorySegment piece = arena.allocate(Math.min(length, remainingBytes));
                int count = call("read", READ, descriptor, piece.address(), piece.byteSize(), 0, 0);
                MemorySegment.copy(piece, JAVA_BYTE, 0, bytes, start, count);
                remainingBytes -= count;
                return count == 0 ? -1 : count;
            }
        }

        @Override
        public void close() throws IOException {
            if (!isClosed) {
                isClosed = true;
                remainingBytes = 0;
                SystemCalls.close(descriptor);
            }
        }
    }

    private static int openProcSelfFd() {
        try {
            return open(AT_FDCWD, bytes("/proc/self/fd"), O_PATH_CLOEXEC, 0);
        } catch (KernelException refused) {
            throw new UncheckedIOException("Panal needs /proc and the system call openat2", refused);
        }
    }

    /// Opens a path that no untrusted party controls, and returns a descriptor that the caller closes.
    static int openTrusted(Path path, long flags) throws KernelException {
        return open(AT_FDCWD, bytes(path), flags | O_RDONLY_CLOEXEC, 0);
    }

    /// Calls openat2(2) relative to a directory's descriptor, and returns the new descriptor. Retries on `EAGAIN`.
    private static int open(int directory, byte[] path, long flags, long resolve) throws KernelException {
        try (Arena arena = Arena.ofConfined()) {
            String description = "open " + new String(path, UTF_8);
            MemorySegment how = arena.allocateFrom(JAVA_LONG, flags, 0, resolve);
            for (int attempt = 1; ; attempt++) {
                try {
                    return call(
                            description,
                            SYSCALL,
                            OPENAT2,
                            directory,
                            toCString(arena, path),
                            how.address(),
                            how.byteSize());
                } catch (KernelException refused) {
                    // The kernel gives up on `..` if anything on the host is renamed or mounted at the same time.
                    if (refused.error() != KernelException.EAGAIN || attempt == OPEN_ATTEMPTS_MAX) {
                        throw refused;
                    }
                }
            }
        }
    }

    /// Returns the UTF-8 bytes of a path, a name or a descriptor's number.
    static byte[] bytes(Object name) {
        return name.toString().getBytes(UTF_8);
    }

    /// Copies bytes into native memory with a terminating NUL, and returns the address.
    static long toCString(Arena arena, byte[] name) {
        return arena.allocateFrom(JAVA_BYTE, Arrays.copyOf(name, name.length + 1))
                .address();
    }

    /// Binds a libc function with one generic signature of five integer arguments, so that Java generates only one
    /// stub.
    ///
    /// On Linux, integers and addresses are passed in the same registers, and a function ignores surplus
    /// arguments.
    private static MethodHandle bind(String name) {
        return Bindings.bindVariadic(
                name, FunctionDescriptor.of(JAVA_INT, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG), 1);
    }

    /// Calls a libc function with five arguments, and throws an exception with `description` if the call fails.
    private static int call(String description, MethodHandle function, long a, long b, long c, long d, long e)
            throws KernelException {
        return Bindings.call(description, (_, state) -> (int) function.invokeExact(state, a, b, c, d, e));
    }
}
