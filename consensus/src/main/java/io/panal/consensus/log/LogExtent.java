package io.panal.consensus.log;

import static java.lang.System.Logger.Level.DEBUG;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.apache.ratis.server.raftlog.RaftLog;

/// Records in a separate file the index that the Raft log has certainly reached, because a truncated log looks
/// complete.
///
/// The file holds the index and its complement. There is no fsync: a stale or missing record only detects less
/// damage.
final class LogExtent {
    private static final System.Logger LOG = System.getLogger(LogExtent.class.getName());
    private static final int BYTES = 2 * Long.BYTES;

    private final Path file;
    private long recordedIndex = RaftLog.INVALID_LOG_INDEX;

    LogExtent(Path file) {
        this.file = file;
    }

    /// Returns the recorded log index; -1 if the file is missing or corrupt.
    static long read(Path file) throws IOException {
        var note = ByteBuffer.wrap(Files.exists(file) ? Files.readAllBytes(file) : new byte[0]);
        return note.remaining() == BYTES && note.getLong(0) == ~note.getLong(Long.BYTES)
                ? note.getLong(0)
                : RaftLog.INVALID_LOG_INDEX;
    }

    /// Records the index of the last entry that is both committed and flushed to this disk. No leader truncates
    /// such an entry.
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
