package io.panal.containers.logs;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.zip.CRC32;

/// The position up to which a log has been forwarded. Rotation renames files and clocks can jump back, so a file
/// is identified by the first line, which has a timestamp in nanoseconds.
///
/// @param file the checksum of that line; 0 for the log's beginning
/// @param offset the byte offset in the file
record LogPosition(long file, long offset) {
    /// The name of the file beside a container's log that records how far the log was forwarded.
    static final String FILE = "forwarded";
    /// The position of a log of which nothing has been forwarded.
    static final LogPosition BEGINNING = new LogPosition(0, 0);

    /// Limits the bytes read for the first line's checksum, which identifies a log file.
    private static final int FIRST_LINE_BYTES_MAX = 128 << 10;

    /// Returns the CRC-32 of a log file's first line, which identifies the file across rotations.
    static long firstLineChecksum(FileChannel file) throws IOException {
        byte[] head = LogFile.bytesAt(file, 0, FIRST_LINE_BYTES_MAX);
        var crc = new CRC32();
        crc.update(head, 0, LogFile.lineEnd(head, 0));
        return crc.getValue();
    }

    /// Returns the position after the current log file's last byte; the beginning if the file is missing.
    static LogPosition endOf(LogFile log) throws IOException {
        try (var file = FileChannel.open(log.path())) {
            return new LogPosition(firstLineChecksum(file), file.size());
        } catch (NoSuchFileException _) {
            return BEGINNING;
        }
    }

    /// Reads the saved position up to which a container's log has been forwarded. An empty file, as after a power
    /// failure, means the log's beginning.
    static LogPosition read(Path path) throws IOException {
        var bytes = ByteBuffer.wrap(Files.readAllBytes(path));
        return bytes.remaining() < 2 * Long.BYTES ? BEGINNING : new LogPosition(bytes.getLong(), bytes.getLong());
    }

    /// Serializes this position as 16 bytes: the file's checksum and the offset.
    byte[] bytes() {
        return ByteBuffer.allocate(2 * Long.BYTES).putLong(file).putLong(offset).array();
    }
}
