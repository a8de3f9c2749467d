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

/// Writes and rotates one container's log: a current file in the format of [LogLines], and rotated files with the
/// suffixes `.1`, `.2` and so on, optionally as [CompressedFiles].
///
/// One thread appends. Any number of threads may read and follow.
public final class LogFile implements Closeable {
    private static final System.Logger LOG = System.getLogger(LogFile.class.getName());
    /// The size of encoded log lines above which the buffer is written to the file early.
    private static final int BUFFERED_BYTES_MAX = 256 << 10;
    private static final Set<StandardOpenOption> OVERWRITE_OPTIONS =
            Set.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE, StandardOpenOption.TRUNCATE_EXISTING);

    /// Limits the length of a log line. Longer lines are split, as in Docker.
    static final int LINE_BYTES_MAX = 16 << 10;

    /// One current or rotated file of the log, open for reading.
    ///
    /// @param generation the file's sequence number, which increases with each rotation, so that a reader finds
    ///     the next file
    record Part(long generation, FileChannel channel) {}

    /// An open log file as stored on disk, which may still need decompression.
    private record StoredFile(long generation, FileChannel channel, boolean isCompressed) {}

    /// Buffers the bytes of stdout or stderr that follow the last newline.
    private static final class PartialLine {
        /// The output since the last newline, valid up to `length`.
        byte[] bytes = new byte[0];
        /// The number of bytes buffered since the last newline.
        int length;

        /// Appends a range of output bytes to the incomplete line.
        void add(byte[] more, int start, int end) {
            if (bytes.length < length + end - start) {
                bytes = Arrays.copyOf(bytes, Math.min(LINE_BYTES_MAX, Math.max(256, 2 * (length + end - start))));
            }
            System.arraycopy(more, start, bytes, length, end - start);
            length += end - start;
        }
    }

    /// The current log file. Rotated files add the suffixes `.1`, `.2` and so on.
    private final Path path;
    /// The log's size limit, file count and compression setting.
    private final LogPlan plan;
    /// The buffer in which JSON lines are encoded before writing. Other logs may share the buffer.
    private final LogLines lines;
    /// The encoded `attrs` JSON fragment that each log line repeats.
    private final byte[] attributes;
    /// The output after the last newline, for stdout and for stderr.
    private final Map<LogStream, PartialLine> partialLines = new EnumMap<>(LogStream.class);
    /// Guards the log's state, and the rotation of the files.
    private final ReentrantLock lock = new ReentrantLock();
    /// Wakes `docker logs --follow` readers when lines are written or the log is closed.
    private final Condition grown = lock.newCondition();
    /// The current log file, open for appending; null until the first write, and after closing.
    private @Nullable FileChannel channel;
    /// The current log file's size in bytes, which triggers the rotation.
    private long size;
    /// The number of rotations by this instance, which is the current file's sequence number.
    private long generation;
    /// Indicates that the container is not running, so that readers need not wait for more lines.
    private boolean ended = true;
    /// Indicates that the compression thread may change the log's files.
    private boolean mayCompress;
    /// Indicates that this log is queued for the compression thread.
    private boolean isCompressionQueued;

    /// Creates the log for a path, without opening a file.
    ///
    /// @param lines the appending thread's buffer, which other logs may share
    public LogFile(Path path, LogPlan plan, LogLines lines) {
        this.path = path;
        this.lines = lines;
        this.plan = plan;
        this.attributes = LogLines.attributes(plan);
        for (var stream : LogStream.values()) {
            partialLines.put(stream, new PartialLine());
        }
    }

    /// Marks the log as live, so that following readers wait for new lines. Call this when the container starts.
    public void begin() {
        try (var _ = HeldLock.lock(lock)) {
            ended = false;
            mayCompress = plan.compresses();
        }
    }

    /// Returns whether the log is closed, so that no lines follow before the next [#begin].
    boolean isEnded() {
        try (var _ = HeldLock.lock(lock)) {
            return ended;
        }
    }

    /// Writes incomplete lines, and closes the log until the next [#begin]. Following readers return.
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

    /// Cancels the compression of rotated files. After this call and [#close], the files may be deleted.
    public void stopCompressing() {
        try (var _ = HeldLock.lock(lock)) {
            mayCompress = false;
        }
    }

    /// Appends a chunk of stdout or stderr as timestamped lines, and buffers an incomplete last line. Does nothing
    /// if logging is disabled.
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

    /// Encodes each complete line of an output chunk as JSON, and buffers the incomplete rest. Splits lines at 16
    /// KiB.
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

    /// Encodes one JSON log line from the buffered beginning `open` and a range of new bytes.
    private void encodeLine(LogStream stream, Instant time, PartialLine open, byte[] bytes, int start, int end) {
        if (open.length == 0) {
            lines.add(stream, time, bytes, start, end);
        } else {
            open.add(bytes, start, end);
            lines.add(stream, time, open.bytes, 0, open.length);
            open.length = 0;
        }
    }

    /// Returns the buffer for a stream's output after the last newline.
    private PartialLine partialLineOf(LogStream stream) {
        return partialLines.computeIfAbsent(stream, _ -> new PartialLine());
    }

    /// Writes a stream's unterminated last line to the log file, if any.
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

    /// Appends encoded lines to the log file, rotates a full file, and wakes waiting readers.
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

    /// Returns the current log file, opened for appending on first use. Terminates a last line that a crash left
    /// incomplete.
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

    /// Returns whether the file ends in the middle of a line, as after a power failure.
    private boolean isTorn() throws IOException {
        if (size == 0) {
            return false;
        }
        try (var file = FileChannel.open(path)) {
            var last = ByteBuffer.allocate(1);
            return file.read(last, size - 1) == 1 && last.get(0) != '\n';
        }
    }

    /// Renames each log file to the next suffix, deletes the oldest, and starts a new current file.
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

    /// Schedules the gzip compression of rotated files, if enabled and not yet scheduled.
    private void queueCompression() {
        if (mayCompress && !isCompressionQueued) {
            isCompressionQueued = true;
            CompressedFiles.THREAD.execute(this::compressOne);
        }
    }

    /// Compresses one rotated file, and then yields the thread to other logs. After a failure the file stays
    /// uncompressed, and the next rotation retries.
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

    /// The input and output files of a rotated log file's compression in progress.
    private record Compression(long generation, FileChannel plain, FileChannel out) {}

    /// Opens the newest uncompressed rotated file, and the temporary output `partial`; empty if nothing needs
    /// compression.
    private Optional<Compression> beginCompression(Path partial) throws IOException {
        try (var _ = HeldLock.lock(lock)) {
            isCompressionQueued = false;
            for (int age = 1; mayCompress && age < plan.maxFiles(); age++) {
                if (Files.exists(rotatedPath(age))) {
                    var plain = FileChannel.open(rotatedPath(age));
                    try {
                        return Optional.of(
                                new Compression(generation - age, plain, FileChannel.open(partial, OVERWRITE_OPTIONS)));
                    } catch (IOException failed) {
                        plain.close();
                        throw failed;
                    }
                }
            }
            return Optional.empty();
        }
    }

    /// Replaces a rotated file with the compressed copy, allowing for rotations that have renamed or deleted the
    /// file meanwhile.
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

    /// Returns the `.gz` path of the log file that was rotated `age` times.
    private Path compressedPath(long age) {
        return CompressedFiles.compressedPath(rotatedPath(age));
    }

    /// Returns the path of the file that was rotated `age` times; 0 is the current file.
    private Path rotatedPath(long age) {
        return age == 0 ? path : path.resolveSibling(path.getFileName() + "." + age);
    }

    /// Opens all files of the log for reading, oldest first. The caller must close the files.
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

    /// Closes the log files that [#openParts] has opened for reading.
    static void close(List<Part> parts) throws IOException {
        for (Part part : parts) {
            part.channel().close();
        }
    }

    /// Returns the path of the current log file, to which lines are appended.
    Path path() {
        return path;
    }

    /// Reads up to `length` bytes at a file position; fewer at the end of the file.
    static byte[] bytesAt(FileChannel file, long position, int length) throws IOException {
        var bytes = ByteBuffer.allocate(Math.clamp(file.size() - position, 0, length));
        while (bytes.hasRemaining() && file.read(bytes, position + bytes.position()) > 0) {}
        return bytes.array();
    }

    /// Returns the index of the next newline, or the array's length if there is none.
    static int lineEnd(byte[] bytes, int from) {
        int at = from;
        while (at < bytes.length && bytes[at] != '\n') {
            at++;
        }
        return at;
    }

    /// Opens the log file with a rotation sequence number: the plain file, or else the gzip file. After a crash
    /// both files may exist, with the same lines.
    private Optional<StoredFile> openStoredFile(long ofGeneration) throws IOException {
        long age = generation - ofGeneration;
        for (Path file : List.of(rotatedPath(age), compressedPath(age))) {
            if (Files.exists(file)) {
                return Optional.of(
                        new StoredFile(ofGeneration, FileChannel.open(file), !file.equals(rotatedPath(age))));
            }
        }
        return Optional.empty();
    }

    /// Returns a stored log file as plain text. Call this without the lock, because decompression may be slow.
    private Part decompressIfNeeded(StoredFile file) throws IOException {
        return new Part(
                file.generation(),
                file.isCompressed()
                        ? CompressedFiles.decompress(file.channel(), path.resolveSibling(""))
                        : file.channel());
    }

    /// Waits for new log output for a reader that follows the log. Also returns when the log ends.
    ///
    /// @param part the newest log file that the caller has read; empty if there was none
    /// @param position the offset up to which the caller has read
    /// @return the same file if grown, or else the next file; empty at the log's end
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

    /// Opens the oldest remaining log file whose rotation sequence number exceeds `after`.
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
