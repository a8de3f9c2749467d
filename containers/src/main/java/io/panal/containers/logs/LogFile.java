package io.panal.containers.logs;

import io.panal.containers.plan.LogPlan;
import java.io.Closeable;
import java.io.IOException;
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
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// The log of one container: a current file in the form of [LogLines], and older ones with the suffixes `.1`, `.2`
/// and so on.
///
/// One thread appends. Any number of threads read and follow.
public final class LogFile implements Closeable {
    private static final int MOST_BUFFERED_BYTES = 256 << 10;

    /// Longer lines are split, as in Docker.
    static final int LONGEST_LINE_BYTES = 16 << 10;

    /// One file of the log, open for reading.
    ///
    /// @param generation increases with each new file, so that a reader finds the next one
    record Part(long generation, FileChannel channel) {}

    /// The bytes of a stream after its last line end.
    private static final class Unfinished {
        byte[] bytes = new byte[0];
        int length;

        void add(byte[] more, int start, int end) {
            if (bytes.length < length + end - start) {
                bytes = Arrays.copyOf(bytes, Math.min(LONGEST_LINE_BYTES, Math.max(256, 2 * (length + end - start))));
            }
            System.arraycopy(more, start, bytes, length, end - start);
            length += end - start;
        }
    }

    private final Path path;
    private final LogPlan plan;
    private final LogLines lines;
    private final byte[] attributes;
    private final Map<LogStream, Unfinished> unfinished = new EnumMap<>(LogStream.class);
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition grown = lock.newCondition();
    private @Nullable FileChannel channel;
    private long size;
    private long generation;
    private boolean ended = true;

    /// @param lines buffer of the appending thread, which may also use it for other logs
    public LogFile(Path path, LogPlan plan, LogLines lines) {
        this.path = path;
        this.lines = lines;
        this.plan = plan;
        this.attributes = LogLines.attributes(plan);
        for (var stream : LogStream.values()) {
            unfinished.put(stream, new Unfinished());
        }
    }

    /// Call this when the container starts. Only then do readers wait for new lines.
    public void begin() {
        lock.lock();
        try {
            ended = false;
        } finally {
            lock.unlock();
        }
    }

    /// Whether no more lines follow before the next [#begin].
    boolean isEnded() {
        lock.lock();
        try {
            return ended;
        } finally {
            lock.unlock();
        }
    }

    /// Ends the log until the next [#begin]. Readers that follow it return.
    @Override
    public void close() throws IOException {
        lock.lock();
        try {
            for (var stream : LogStream.values()) {
                finish(stream);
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

    /// Appends a stream's output.
    public void append(LogStream stream, byte[] bytes, int length) throws IOException {
        if (!plan.kept()) {
            return;
        }
        lock.lock();
        try {
            var time = Instant.now();
            lines.clear(attributes);
            split(stream, time, bytes, length);
            write(lines);
        } finally {
            lock.unlock();
        }
    }

    private void split(LogStream stream, Instant time, byte[] bytes, int length) throws IOException {
        var open = of(stream);
        int start = 0;
        for (int at = 0; at < length; at++) {
            boolean last = bytes[at] == '\n';
            if (last || open.length + at + 1 - start == LONGEST_LINE_BYTES) {
                line(stream, time, open, bytes, start, at + 1);
                start = at + 1;
                // Each line repeats the attributes, which an image can make long.
                if (lines.length() > MOST_BUFFERED_BYTES) {
                    write(lines);
                    lines.clear(attributes);
                }
            }
        }
        open.add(bytes, start, length);
    }

    private void line(LogStream stream, Instant time, Unfinished open, byte[] bytes, int start, int end) {
        if (open.length == 0) {
            lines.add(stream, time, bytes, start, end);
        } else {
            open.add(bytes, start, end);
            lines.add(stream, time, open.bytes, 0, open.length);
            open.length = 0;
        }
    }

    private Unfinished of(LogStream stream) {
        return unfinished.computeIfAbsent(stream, _ -> new Unfinished());
    }

    private void finish(LogStream stream) throws IOException {
        var open = of(stream);
        if (open.length > 0) {
            // Another thread may call this, so it needs its own buffer.
            var last = new LogLines();
            last.clear(attributes);
            last.add(stream, Instant.now(), open.bytes, 0, open.length);
            open.length = 0;
            write(last);
        }
    }

    private void write(LogLines wanted) throws IOException {
        if (wanted.length() == 0) {
            return;
        }
        var file = opened();
        var bytes = wanted.bytes();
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

    private FileChannel opened() throws IOException {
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
        for (int age = plan.maxFiles() - 1; age > 0; age--) {
            if (Files.exists(aged(age - 1))) {
                Files.move(aged(age - 1), aged(age), StandardCopyOption.REPLACE_EXISTING);
            }
        }
        Files.deleteIfExists(path);
        generation++;
        var _ = opened();
    }

    private Path aged(long age) {
        return age == 0 ? path : path.resolveSibling(path.getFileName() + "." + age);
    }

    /// All current files of the log, oldest first. The caller closes them.
    List<Part> parts() throws IOException {
        lock.lock();
        try {
            var parts = new ArrayList<Part>();
            for (int age = plan.maxFiles() - 1; age >= 0; age--) {
                if (Files.exists(aged(age))) {
                    parts.add(new Part(generation - age, FileChannel.open(aged(age))));
                }
            }
            return parts;
        } finally {
            lock.unlock();
        }
    }

    /// Waits until there is something to read after a position.
    ///
    /// @param part the newest part that the caller has read; empty if there was none
    /// @param position the end of what it has read
    /// @return the same part if it has grown, or the next one; empty at the log's end
    Optional<Part> next(Optional<Part> part, long position) throws IOException, InterruptedException {
        lock.lockInterruptibly();
        try {
            while (true) {
                var following = following(part.map(Part::generation).orElse(-1L));
                if (part.isPresent() && part.get().channel().size() > position) {
                    return part;
                }
                if (following.isPresent() || ended) {
                    return following;
                }
                grown.await();
            }
        } finally {
            lock.unlock();
        }
    }

    private Optional<Part> following(long after) throws IOException {
        for (long next = after + 1; next <= generation; next++) {
            var file = aged(generation - next);
            if (generation - next < plan.maxFiles() && Files.exists(file)) {
                return Optional.of(new Part(next, FileChannel.open(file)));
            }
        }
        return Optional.empty();
    }
}
