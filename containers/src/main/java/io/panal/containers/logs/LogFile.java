package io.panal.containers.logs;

import io.panal.containers.plan.LogPlan;
import io.panal.kernel.system.HeldLock;
import java.io.Closeable;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// The log of one container: a current file in the form of [LogLines], and older ones with the suffixes `.1`, `.2`
/// and so on. If the plan says so, the older ones become [CompressedFiles].
///
/// One thread appends. Any number of threads read and follow.
public final class LogFile implements Closeable {
    private static final System.Logger LOG = System.getLogger(LogFile.class.getName());
    private static final int BUFFERED_BYTES_MAX = 256 << 10;
    private static final Set<StandardOpenOption> OVERWRITE_OPTIONS =
            Set.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE, StandardOpenOption.TRUNCATE_EXISTING);

    /// Longer lines are split, as in Docker.
    static final int LINE_BYTES_MAX = 16 << 10;

    /// One file of the log, open for reading.
    ///
    /// @param generation increases with each new file, so that a reader finds the next one
    record Part(long generation, FileChannel channel) {}

    /// One file of the log as it is on the disk.
    private record StoredFile(long generation, FileChannel channel, boolean isCompressed) {}

    /// The bytes of a stream after its last line end.
    private static final class PartialLine {
        byte[] bytes = new byte[0];
        int length;

        void add(byte[] more, int start, int end) {
            if (bytes.length < length + end - start) {
                bytes = Arrays.copyOf(bytes, Math.min(LINE_BYTES_MAX, Math.max(256, 2 * (length + end - start))));
            }
            System.arraycopy(more, start, bytes, length, end - start);
            length += end - start;
        }
    }

    private final Path path;
    private final LogPlan plan;
    private final LogLines lines;
    private final byte[] attributes;
    private final Map<LogStream, PartialLine> partialLines = new EnumMap<>(LogStream.class);
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition grown = lock.newCondition();
    private @Nullable FileChannel channel;
    private long size;
    private long generation;
    private boolean ended = true;
    /// Whether the compressing thread may change the log's files.
    private boolean mayCompress;
    /// Whether the log waits for that thread.
    private boolean isCompressionQueued;

    /// @param lines buffer of the appending thread, which may also use it for other logs
    public LogFile(Path path, LogPlan plan, LogLines lines) {
        this.path = path;
        this.lines = lines;
        this.plan = plan;
        this.attributes = LogLines.attributes(plan);
        for (var stream : LogStream.values()) {
            partialLines.put(stream, new PartialLine());
        }
    }

    /// Call this when the container starts. Only then do readers wait for new lines.
    public void begin() {
        try (var _ = HeldLock.lock(lock)) {
            ended = false;
            mayCompress = plan.compresses();
        }
    }

    /// Whether no more lines follow before the next [#begin].
    boolean isEnded() {
        try (var _ = HeldLock.lock(lock)) {
            return ended;
        }
    }

    /// Ends the log until the next [#begin]. Readers that follow it return.
    @Override
    public void close() throws IOException {
        lock.lock();
        try {
            for (var stream : LogStream.values()) {
                flushPartialLine(stream);
            }
        } finally {
            ended = true;
            grown.signalAll();
            var open = channel;
            channel = null;
            lock.unlock();
            if (open != null) {
                open.close();
            }
        }
    }

    /// Gives up a compression that has not finished. After this and [#close], the files can be deleted.
    public void stopCompressing() {
        try (var _ = HeldLock.lock(lock)) {
            mayCompress = false;
        }
    }

    /// Appends a stream's output.
    public void append(LogStream stream, byte[] bytes, int length) throws IOException {
        if (!plan.kept()) {
            return;
        }
        try (var _ = HeldLock.lock(lock)) {
            var time = Instant.now();
            lines.clear(attributes);
            splitIntoLines(stream, time, bytes, length);
            write(lines);
        }
    }

    private void splitIntoLines(LogStream stream, Instant time, byte[] bytes, int length) throws IOException {
        var open = partialLineOf(stream);
        int start = 0;
        for (int at = 0; at < length; at++) {
            boolean last = bytes[at] == '\n';
            if (last || open.length + at + 1 - start == LINE_BYTES_MAX) {
                encodeLine(stream, time, open, bytes, start, at + 1);
                start = at + 1;
                // Each line repeats the attributes, which an image can make long.
                if (lines.length() > BUFFERED_BYTES_MAX) {
                    write(lines);
                    lines.clear(attributes);
                }
            }
        }
        open.add(bytes, start, length);
    }

    private void encodeLine(LogStream stream, Instant time, PartialLine open, byte[] bytes, int start, int end) {
        if (open.length == 0) {
            lines.add(stream, time, bytes, start, end);
        } else {
            open.add(bytes, start, end);
            lines.add(stream, time, open.bytes, 0, open.length);
            open.length = 0;
        }
    }

    private PartialLine partialLineOf(LogStream stream) {
        return partialLines.computeIfAbsent(stream, _ -> new PartialLine());
    }

    private void flushPartialLine(LogStream stream) throws IOException {
        var open = partialLineOf(stream);
        if (open.length > 0) {
            // Another thread may call this, so it needs its own buffer.
            var last = new LogLines();
            last.clear(attributes);
            last.add(stream, Instant.now(), open.bytes, 0, open.length);
            open.length = 0;
            write(last);
        }
    }

    private void write(LogLines encodedLines) throws IOException {
        if (encodedLines.length() == 0) {
            return;
        }
        var file = ensureOpen();
        var bytes = encodedLines.bytes();
        try {
            while (bytes.hasRemaining()) {
                file.write(bytes);
            }
        } catch (IOException full) {
            // Removes the incomplete line, so that the next one starts on a new line.
            file.truncate(size);
            throw full;
        }
        size += bytes.limit();
        if (plan.maxBytes() > 0 && size >= plan.maxBytes()) {
            rotate(file);
        }
        grown.signalAll();
    }

    private FileChannel ensureOpen() throws IOException {
        var open = channel;
        if (open == null) {
            open = FileChannel.open(
                    path, StandardOpenOption.CREATE, StandardOpenOption.WRITE, StandardOpenOption.APPEND);
            channel = open;
            size = open.size();
            if (isTorn()) {
                // Truncating would move the end behind the position of a reader that already follows.
                size += open.write(ByteBuffer.wrap(new byte[] {'\n'}));
            }
        }
        return open;
    }

    /// Whether the file ends within a line, as after a power cut.
    private boolean isTorn() throws IOException {
        if (size == 0) {
            return false;
        }
        try (var file = FileChannel.open(path)) {
            var last = ByteBuffer.allocate(1);
            return file.read(last, size - 1) == 1 && last.get(0) != '\n';
        }
    }

    private void rotate(FileChannel full) throws IOException {
        full.close();
        channel = null;
        Files.deleteIfExists(rotatedPath(plan.maxFiles() - 1));
        Files.deleteIfExists(compressedPath(plan.maxFiles() - 1));
        for (int age = plan.maxFiles() - 1; age > 0; age--) {
            if (Files.exists(rotatedPath(age - 1))) {
                Files.move(rotatedPath(age - 1), rotatedPath(age), StandardCopyOption.REPLACE_EXISTING);
            }
            if (Files.exists(compressedPath(age - 1))) {
                Files.move(compressedPath(age - 1), compressedPath(age), StandardCopyOption.REPLACE_EXISTING);
            }
        }
        generation++;
        var _ = ensureOpen();
        queueCompression();
    }

    private void queueCompression() {
        if (mayCompress && !isCompressionQueued) {
            isCompressionQueued = true;
            CompressedFiles.THREAD.execute(this::compressOne);
        }
    }

    /// Compresses one older file, and then lets other logs take their turn. After a failure the file stays as it
    /// is, and the next rotation tries again.
    private void compressOne() {
        Path partial = path.resolveSibling("compressing.tmp");
        try {
            Optional<Compression> begun = beginCompression(partial);
            if (begun.isPresent()) {
                try (var plain = begun.get().plain();
                        var out = begun.get().out()) {
                    CompressedFiles.compress(plain, out);
                }
                endCompression(begun.get().generation(), partial);
            }
        } catch (IOException failed) {
            boolean _ = partial.toFile().delete();
            LOG.log(Level.WARNING, () -> "cannot compress a log path=%s reason=%s".formatted(path, failed));
        }
    }

    private record Compression(long generation, FileChannel plain, FileChannel out) {}

    private Optional<Compression> beginCompression(Path partial) throws IOException {
        try (var _ = HeldLock.lock(lock)) {
            isCompressionQueued = false;
            for (int age = 1; mayCompress && age < plan.maxFiles(); age++) {
                if (Files.exists(rotatedPath(age))) {
                    var plain = FileChannel.open(rotatedPath(age));
                    try {
                        return Optional.of(new Compression(generation - age, plain, FileChannel.open(partial, OVERWRITE_OPTIONS)));
                    } catch (IOException failed) {
                        plain.close();
                        throw failed;
                    }
                }
            }
            return Optional.empty();
        }
    }

    /// Rotations may have renamed or deleted the file meanwhile.
    private void endCompression(long ofGeneration, Path partial) throws IOException {
        try (var _ = HeldLock.lock(lock)) {
            long age = generation - ofGeneration;
            if (mayCompress && age < plan.maxFiles()) {
                Files.move(partial, compressedPath(age), StandardCopyOption.ATOMIC_MOVE);
                Files.delete(rotatedPath(age));
            } else if (mayCompress) {
                Files.delete(partial);
            }
            queueCompression();
        }
    }

    private Path compressedPath(long age) {
        return CompressedFiles.compressedPath(rotatedPath(age));
    }

    private Path rotatedPath(long age) {
        return age == 0 ? path : path.resolveSibling(path.getFileName() + "." + age);
    }

    /// All current files of the log, oldest first. The caller closes them.
    List<Part> openParts() throws IOException {
        var stored = new ArrayList<StoredFile>();
        var parts = new ArrayList<Part>();
        try {
            try (var _ = HeldLock.lock(lock)) {
                for (int age = plan.maxFiles() - 1; age >= 0; age--) {
                    openStoredFile(generation - age).ifPresent(stored::add);
                }
            }
            for (var file : stored) {
                parts.add(decompressIfNeeded(file));
            }
            return parts;
        } catch (IOException failed) {
            for (var file : stored) {
                file.channel().close();
            }
            close(parts);
            throw failed;
        }
    }

    static void close(List<Part> parts) throws IOException {
        for (Part part : parts) {
            part.channel().close();
        }
    }

    /// The path of the current file.
    Path path() {
        return path;
    }

    /// Returns fewer bytes at the file's end.
    static byte[] bytesAt(FileChannel file, long position, int length) throws IOException {
        var bytes = ByteBuffer.allocate(Math.clamp(file.size() - position, 0, length));
        while (bytes.hasRemaining() && file.read(bytes, position + bytes.position()) > 0) {}
        return bytes.array();
    }

    /// The index of the next line end, or else the length.
    static int lineEnd(byte[] bytes, int from) {
        int at = from;
        while (at < bytes.length && bytes[at] != '\n') {
            at++;
        }
        return at;
    }

    /// After a crash, a file may be there in both forms. They have the same lines.
    private Optional<StoredFile> openStoredFile(long ofGeneration) throws IOException {
        long age = generation - ofGeneration;
        for (Path file : List.of(rotatedPath(age), compressedPath(age))) {
            if (Files.exists(file)) {
                return Optional.of(new StoredFile(ofGeneration, FileChannel.open(file), !file.equals(rotatedPath(age))));
            }
        }
        return Optional.empty();
    }

    /// Call this without the lock, because it may take long.
    private Part decompressIfNeeded(StoredFile file) throws IOException {
        return new Part(
                file.generation(),
                file.isCompressed()
                        ? CompressedFiles.decompress(file.channel(), path.resolveSibling(""))
                        : file.channel());
    }

    /// Waits until there is something to read after a position.
    ///
    /// @param part the newest part that the caller has read; empty if there was none
    /// @param position the end of what it has read
    /// @return the same part if it has grown, or the next one; empty at the log's end
    Optional<Part> awaitMore(Optional<Part> part, long position) throws IOException, InterruptedException {
        Optional<StoredFile> following;
        try (var _ = HeldLock.lockInterruptibly(lock)) {
            while (true) {
                if (part.isPresent() && part.get().channel().size() > position) {
                    return part;
                }
                following = openNextGeneration(part.map(Part::generation).orElse(-1L));
                if (following.isPresent() || ended) {
                    break;
                }
                grown.await();
            }
        }
        return following.isEmpty() ? Optional.empty() : Optional.of(decompressIfNeeded(following.get()));
    }

    private Optional<StoredFile> openNextGeneration(long after) throws IOException {
        for (long next = Math.max(after, generation - plan.maxFiles()) + 1; next <= generation; next++) {
            Optional<StoredFile> file = openStoredFile(next);
            if (file.isPresent()) {
                return file;
            }
        }
        return Optional.empty();
    }
}
