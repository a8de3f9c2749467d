package io.panal.consensus.log;

import static java.lang.System.Logger.Level.DEBUG;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.apache.ratis.server.raftlog.RaftLog;

/// Makes a truncated Raft log detectable, by recording in a separate file an index that the log has certainly
/// reached. Without this record, a truncated log looks complete.
///
/// The file holds the index and the index's complement. There is no fsync: a stale or missing record only detects
/// less damage.
final class LogExtent {
    private static final System.Logger LOG = System.getLogger(LogExtent.class.getName());
    /// The size of the file that records how far the Raft log reaches. The file holds a log index, and the index's
    /// bitwise complement as a checksum.
    private static final int BYTES = 2 * Long.BYTES;

    /// The file that records how far the Raft log reaches, for detecting truncation.
    private final Path file;
    /// The Raft log index most recently saved to the separate file by which a restart detects a truncated log.
    private long recordedIndex = RaftLog.INVALID_LOG_INDEX;

    LogExtent(Path file) {
        this.file = file;
    }

    /// Reads the saved index that the Raft log is known to have reached, for detecting a truncated log. Returns -1
    /// if the file is missing or corrupt.
    static long read(Path file) throws IOException {
        var note = ByteBuffer.wrap(Files.exists(file) ? Files.readAllBytes(file) : new byte[0]);
        return note.remaining() == BYTES && note.getLong(0) == ~note.getLong(Long.BYTES)
                ? note.getLong(0)
                : RaftLog.INVALID_LOG_INDEX;
    }

    /// Saves how far the Raft log reaches in a separate file, so that a truncated log can be detected. Saves the
    /// index of the last entry that is both committed and flushed to this disk, because no leader removes such an
    /// entry.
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
