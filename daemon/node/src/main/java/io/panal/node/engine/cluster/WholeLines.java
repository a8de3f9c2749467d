package io.panal.node.engine.cluster;

import io.panal.containers.logs.LogReceiver;
import io.panal.containers.logs.LogStream;
import io.panal.kernel.memory.MemoryAccount;
import io.panal.kernel.memory.MemoryOwner;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/// Joins the pieces of long lines, because the client puts the task's name before each piece.
final class WholeLines implements LogReceiver, Closeable {
    /// Text without a newline that is shorter than this is the end of a log, and no piece.
    private static final int PIECE_BYTES_MIN = 16_000;
    /// A longer line stays in several parts.
    private static final int LINE_BYTES_MAX = 1 << 20;

    private final LogReceiver next;
    private final MemoryAccount.Claim memory;
    private final Map<LogStream, Begun> begun = new EnumMap<>(LogStream.class);

    private record Begun(Instant time, ByteArrayOutputStream text) {}

    WholeLines(LogReceiver next, MemoryOwner owner) {
        this.next = next;
        this.memory = MemoryAccount.OF_DAEMON.open(owner, "long log lines");
    }

    @Override
    public synchronized void onLine(LogStream stream, Instant time, ByteBuffer text) throws IOException {
        boolean isPiece = text.remaining() >= PIECE_BYTES_MIN && text.get(text.limit() - 1) != '\n';
        if (!isPiece && !begun.containsKey(stream)) {
            next.onLine(stream, time, text);
            return;
        }
        byte[] piece = new byte[text.remaining()];
        text.duplicate().get(piece);
        ByteArrayOutputStream line = begun.computeIfAbsent(stream, _ -> new Begun(time, new ByteArrayOutputStream()))
                .text();
        line.writeBytes(piece);
        // The buffer doubles, and is copied twice on its way out.
        if (!isPiece || line.size() >= LINE_BYTES_MAX || !memory.tryTake(4L * piece.length)) {
            finish(stream);
        }
    }

    private void finish(LogStream stream) throws IOException {
        Begun line = begun.remove(stream);
        if (line != null) {
            next.onLine(stream, line.time(), ByteBuffer.wrap(line.text().toByteArray()));
        }
        memory.resize(4L
                * begun.values().stream().mapToInt(other -> other.text().size()).sum());
    }

    @Override
    public void onAttributes(String details) throws IOException {
        next.onAttributes(details);
    }

    @Override
    public void flushLines() throws IOException {
        next.flushLines();
    }

    /// Drops the lines that have no end.
    synchronized void discard() {
        begun.clear();
        memory.close();
    }

    /// Passes on the lines that have no end.
    @Override
    public synchronized void close() throws IOException {
        try (memory) {
            for (LogStream stream : List.copyOf(begun.keySet())) {
                finish(stream);
                next.flushLines();
            }
        }
    }
}
