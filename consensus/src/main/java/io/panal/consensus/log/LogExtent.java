package io.panal.consensus.log;

import static java.lang.System.Logger.Level.DEBUG;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.apache.ratis.server.raftlog.RaftLog;

/// Notes beside the log how far it certainly reaches, because a log that has lost its end looks complete.
///
/// The note is not flushed: an older one, or none, only finds less. It holds the index and its complement.
final class LogExtent {
    private static final System.Logger LOG = System.getLogger(LogExtent.class.getName());
    private static final int BYTES = 2 * Long.BYTES;

    private final Path file;
    private long recordedIndex = RaftLog.INVALID_LOG_INDEX;

    LogExtent(Path file) {
        this.file = file;
    }

    /// The noted index; -1 if there is no readable note.
    static long read(Path file) throws IOException {
        var note = ByteBuffer.wrap(Files.exists(file) ? Files.readAllBytes(file) : new byte[0]);
        return note.remaining() == BYTES && note.getLong(0) == ~note.getLong(Long.BYTES)
                ? note.getLong(0)
                : RaftLog.INVALID_LOG_INDEX;
    }

    /// Notes the last entry that is both committed and on this disk; no leader removes that one.
    synchronized void recordLastIndex(RaftLog log) {
        long index = Math.min(log.getLastCommittedIndex(), log.getFlushIndex());
        if (index <= recordedIndex) {
            return;
        }
        try (var out = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            out.write(ByteBuffer.allocate(BYTES).putLong(index).putLong(~index).flip());
            recordedIndex = index;
        } catch (IOException failed) {
            LOG.log(DEBUG, () -> "could not note the log's last entry; the next check does it reason=" + failed);
        }
    }
}
