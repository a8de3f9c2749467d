package io.panal.kernel.system;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.panal.kernel.disk.Directories;
import java.io.Closeable;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Reports each write to the disk of one file system, from an ftrace instance of its own. Not thread-safe.
///
/// Source: the kernel's `trace/ftrace.rst` and `trace/events.rst`. perf_event_open(2) would need no directory, but
/// another program's BPF filter on the same tracepoint drops perf's events without notice.
public final class DiskWrites implements Closeable {
    private static final System.Logger LOG = System.getLogger(DiskWrites.class.getName());
    private static final String INSTANCE_PREFIX = "panal-writes-";
    private static final String WRITES = "events/block/block_bio_queue/";
    private static final String DIRECT_WRITES = "events/iomap/iomap_iter/";
    /// The files that must contain 1 for the kernel to record all writes.
    private static final List<String> SWITCHES = List.of(WRITES + "enable", DIRECT_WRITES + "enable", "tracing_on");

    private static final Pattern WRITE = Pattern.compile("block_bio_queue: \\d+,\\d+ \\w+ (\\d+) \\+ (\\d+) ");
    private static final Pattern DIRECT_WRITE = Pattern.compile("iomap_iter: dev \\d+:\\d+ ino 0x(\\p{XDigit}+) ");
    /// A process's name may contain a line break, but is too short to forge any of these lines.
    private static final Pattern LOSS = Pattern.compile("CPU:\\d+ \\[LOST (\\d+ )?EVENTS]");

    /// The size of each CPU's ring buffer, which holds about 8,000 writes.
    private static final int BUFFER_KILOBYTES = 512;
    /// The most text that one [#drain] reads, so that a disk that is faster than the reader does not hold it.
    private static final int DRAIN_BYTES_MAX = 32 << 20;

    private static final int SECTOR_BYTES = 512;
    private static final int PAGE_BYTES = 4096;
    private static final long O_WRONLY = 1;
    private static final long O_NONBLOCK = 0x800;
    private static final long O_DIRECT = System.getProperty("os.arch").equals("aarch64") ? 0x10000 : 0x4000;
    private static final MethodHandle READ =
            Bindings.bind("read", FunctionDescriptor.of(JAVA_LONG, JAVA_INT, ADDRESS, JAVA_LONG));

    /// The root of a tracefs that is mounted nowhere.
    private final FileHandle tracefs;
    /// The directory of the ftrace instance.
    private final Path instance;
    /// The descriptors of `trace_pipe` and `free_buffer`. The first keeps others from removing the instance, and
    /// the second makes the kernel stop the trace and free its memory when this process ends.
    private final List<OpenDescriptor> descriptors = new ArrayList<>();
    /// The sector of the disk at which the file system begins.
    private long firstSector;
    /// The start of a line whose end has not been read yet.
    private String unfinishedLine = "";

    /// Receives the writes to a disk, as the kernel begins them.
    public interface Listener {
        /// Handles a write, given by its offsets in the file system.
        void onWrite(long start, long end);

        /// Handles the start of a write with `O_DIRECT`, whose ranges follow as [#onWrite].
        void onDirectWrite(long inode);

        /// Handles a gap: any part of the disk may have been written to.
        void onLoss();
    }

    private DiskWrites(FileHandle tracefs) {
        this.tracefs = tracefs;
        instance = tracefs.path().resolve("instances").resolve(INSTANCE_PREFIX + UUID.randomUUID());
    }

    /// Starts tracing the disk of a directory, and proves with a file in that directory that writes are seen.
    ///
    /// @throws IOException if the kernel cannot trace this file system's writes
    public static DiskWrites start(Path directory) throws IOException {
        var writes = new DiskWrites(PrivateRoot.withPrivateMounts(() -> {
            SystemCalls.mount("tracefs", Path.of("/sys"), "tracefs", 0, "");
            return FileHandle.of(FileHandle.bytes("/sys"));
        }));
        try {
            writes.enable(directory);
            writes.probe(directory.resolve("probe"));
            return writes;
        } catch (IOException failed) {
            writes.close();
            throw failed;
        }
    }

    /// Creates the instance, and enables the events of the directory's disk.
    private void enable(Path directory) throws IOException {
        // makedev(3) describes the bits.
        long number = (long) Files.getAttribute(directory, "unix:dev");
        String device = ((number >>> 8) & 0xfff) + ":" + ((number & 0xff) | ((number >>> 12) & 0xfff00));
        Path sysfs = Path.of("/sys/dev/block", device).toRealPath();
        boolean isPartition = Files.exists(sysfs.resolve("partition"));
        firstSector = isPartition ? Long.parseLong(read(sysfs.resolve("start"))) : 0;
        String disk = isPartition ? read(sysfs.resolveSibling("dev")) : device;
        removeUnusedInstances();
        Files.createDirectory(instance);
        open("trace_pipe", O_NONBLOCK);
        open("free_buffer", O_WRONLY);
        set("options/disable_on_free", "1");
        set("options/context-info", "0");
        // The kernel reports only overwritten events, not dropped ones.
        set("options/overwrite", "1");
        set("buffer_size_kb", Integer.toString(BUFFER_KILOBYTES));
        set(WRITES + "filter", "dev == " + toKernelNumber(disk) + " && nr_sector > 0 && !(rwbs ~ \"R*\")");
        // The flags are IOMAP_WRITE and IOMAP_DIRECT.
        set(DIRECT_WRITES + "filter", "dev == " + toKernelNumber(device) + " && flags & 1 && flags & 16");
        for (String name : SWITCHES) {
            set(name, "1");
        }
    }

    /// Overwrites a page with `O_DIRECT`, and requires that the trace shows the file and the page's place. That
    /// fails for `data=journal`, for DAX, and for a kernel whose events mean something else.
    private void probe(Path path) throws IOException {
        Files.write(path, new byte[PAGE_BYTES]);
        try (FileHandle file = FileHandle.of(FileHandle.bytes(path));
                OpenFile direct = OpenFile.openForWriting(file, O_DIRECT);
                Arena arena = Arena.ofConfined()) {
            Extents extents = Extents.flushAndMap(direct).orElse(Extents.NONE);
            var seen = new Listener() {
                boolean hasPlace;
                boolean hasFile;

                @Override
                public void onWrite(long start, long end) {
                    hasPlace |= extents.count() > 0 && start == extents.shift(0);
                }

                @Override
                public void onDirectWrite(long inode) {
                    hasFile |= inode == file.inode().number();
                }

                @Override
                public void onLoss() {}
            };
            direct.write(arena.allocate(PAGE_BYTES, PAGE_BYTES), 0);
            drain(seen);
            if (!seen.hasPlace || !seen.hasFile) {
                throw new IOException("the kernel's trace does not show a write to " + path);
            }
        } finally {
            Files.deleteIfExists(path);
        }
    }

    /// Passes all writes that have begun since the last call to the listener. Does not block.
    public void drain(Listener listener) throws IOException {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment buffer = arena.allocate(2L * PAGE_BYTES);
            int pipe = descriptors.getFirst().number();
            for (int total = 0; total < DRAIN_BYTES_MAX; ) {
                int count =
                        Bindings.attempt((_, state) -> (long) READ.invokeExact(state, pipe, buffer, buffer.byteSize()));
                if (count == 0 || count == -KernelException.EAGAIN) {
                    return;
                }
                total += Bindings.requireSuccess("read the trace", count);
                parse(unfinishedLine + new String(buffer.asSlice(0, count).toArray(JAVA_BYTE), ISO_8859_1), listener);
            }
            throw new IOException("the disk is written to faster than its trace can be read");
        }
    }

    /// Checks that nobody has switched the trace off, as `trace-cmd reset` does.
    public void requireEnabled() throws IOException {
        for (String name : SWITCHES) {
            if (!read(instance.resolve(name)).equals("1")) {
                throw new IOException("something has switched the trace of the disk's writes off");
            }
        }
    }

    /// Passes the event of each whole line to the listener, and keeps the rest of the text.
    private void parse(String text, Listener listener) {
        Matcher write = WRITE.matcher(text);
        Matcher direct = DIRECT_WRITE.matcher(text);
        int start = 0;
        for (int end = text.indexOf('\n'); end >= 0; start = end + 1, end = text.indexOf('\n', start)) {
            if (write.region(start, end).lookingAt()) {
                long sector = Long.parseUnsignedLong(write.group(1)) - firstSector;
                listener.onWrite(sector * SECTOR_BYTES, (sector + Long.parseLong(write.group(2))) * SECTOR_BYTES);
            } else if (direct.region(start, end).lookingAt()) {
                listener.onDirectWrite(Long.parseUnsignedLong(direct.group(1), 16));
            } else if (LOSS.matcher(text).region(start, end).matches()) {
                listener.onLoss();
            }
        }
        unfinishedLine = text.substring(start);
    }

    /// Converts `MAJOR:MINOR` to the kernel's own `dev_t`.
    private static long toKernelNumber(String device) {
        int colon = device.indexOf(':');
        return (Long.parseLong(device.substring(0, colon)) << 20) | Long.parseLong(device.substring(colon + 1));
    }

    private static String read(Path file) throws IOException {
        return Files.readString(file).strip();
    }

    private void set(String name, String value) throws IOException {
        Files.writeString(instance.resolve(name), value);
    }

    private void open(String name, long flags) throws IOException {
        try (FileHandle file = FileHandle.of(FileHandle.bytes(instance.resolve(name)))) {
            descriptors.add(new OpenDescriptor(file.reopen(flags)));
        }
    }

    /// Removes the instances whose processes have closed them or have died. The kernel refuses to remove others.
    private void removeUnusedInstances() throws IOException {
        for (Path other : Directories.list(instance.resolveSibling(""))) {
            try {
                if (String.valueOf(other.getFileName()).startsWith(INSTANCE_PREFIX)) {
                    Files.deleteIfExists(other);
                }
            } catch (FileSystemException inUse) {
                LOG.log(System.Logger.Level.DEBUG, () -> "trace stays reason=" + inUse.getMessage());
            }
        }
    }

    /// Ends the trace, and removes the instance.
    @Override
    public void close() throws IOException {
        try (tracefs) {
            while (!descriptors.isEmpty()) {
                descriptors.removeLast().close();
            }
            Files.deleteIfExists(instance);
        }
    }
}
