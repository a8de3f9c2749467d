package io.panal.consensus.log;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedInputStream;

/// Validates one segment file of Ratis's log: a header, then entries, then zeros. Each entry consists of a varint
/// length, the content, and a CRC-32C of both (Ratis 3.3.0).
///
/// Ratis's own reader has two faults. The reader mistakes a corrupt length for the end of the log and deletes all
/// later entries, and rejects a torn write after a power failure although that write was never acknowledged.
///
/// @param first the index of the first entry
/// @param last the index of the last entry; empty for the segment that is still being written
record SegmentFile(Path path, long first, Optional<Long> last) {
    /// Matches the names of Ratis's log segments: `log_inprogress_FIRST` or `log_FIRST-LAST`.
    private static final Pattern FILE_NAME_PATTERN = Pattern.compile("log_(?:inprogress_(\\d+)|(\\d+)-(\\d+))");
    /// The magic bytes at the start of each Raft log segment.
    private static final byte[] HEADER = "RaftLog1".getBytes(StandardCharsets.US_ASCII);
    /// The size of a disk sector, which a disk writes atomically.
    private static final int SECTOR_BYTES = 512;
    /// The protobuf tag of the term field, with which each entry's content begins.
    private static final byte TERM_TAG = 0x08;

    /// Parses the index range in a segment's file name. Returns empty if the file is not a segment.
    static Optional<SegmentFile> of(Path path) {
        Matcher name = FILE_NAME_PATTERN.matcher(path.getFileName().toString());
        if (!name.matches()) {
            return Optional.empty();
        }
        return Optional.of(
                name.group(1) != null
                        ? new SegmentFile(path, Long.parseLong(name.group(1)), Optional.empty())
                        : new SegmentFile(
                                path, Long.parseLong(name.group(2)), Optional.of(Long.parseLong(name.group(3)))));
    }

    /// The byte offsets of an entry's start, content and end in a segment. The end may lie beyond the end of the
    /// file.
    private record Frame(int start, int content, long end) {
        /// Reads the length prefix of the log entry at `start`; empty if the length is malformed or not
        /// positive.
        static Optional<Frame> parseAt(byte[] bytes, int start) {
            try {
                var in = CodedInputStream.newInstance(bytes, start, bytes.length - start);
                int length = in.readRawVarint32();
                int content = start + in.getTotalBytesRead();
                return length > 0
                        ? Optional.of(new Frame(start, content, (long) content + length + Integer.BYTES))
                        : Optional.empty();
            } catch (IOException _) {
                return Optional.empty();
            }
        }

        /// Returns the file offset of the log entry's trailing CRC-32C.
        int checksumOffset() {
            return (int) end - Integer.BYTES;
        }

        /// Returns whether the log entry lies completely in `bytes` and matches its checksum.
        boolean isIntact(byte[] bytes) {
            if (end > bytes.length) {
                return false;
            }
            var crc = new CRC32C();
            crc.update(bytes, start, checksumOffset() - start);
            return (int) crc.getValue() == ByteBuffer.wrap(bytes).getInt(checksumOffset());
        }
    }

    /// Validates each entry's checksum and index, and truncates a torn write and the unused end of the file.
    ///
    /// @return the term and index of the last entry; empty if there is no entry
    /// @throws DamagedLogException if the segment is corrupt
    Optional<TermIndex> verify() throws IOException {
        byte[] bytes = Files.readAllBytes(path);
        int used = bytes.length;
        while (used > 0 && bytes[used - 1] == 0) {
            used--;
        }
        int header = Math.min(used, HEADER.length);
        if (!Arrays.equals(bytes, 0, header, HEADER, 0, header)) {
            throw new DamagedLogException(path, "its header is wrong");
        }
        Optional<TermIndex> newest = Optional.empty();
        long next = first;
        int at = HEADER.length;
        for (; at < used && next <= last.orElse(Long.MAX_VALUE); next++) {
            Optional<Frame> frame = Frame.parseAt(bytes, at).filter(found -> found.isIntact(bytes));
            if (frame.isEmpty()) {
                if (last.isPresent() || !isInterruptedWrite(bytes, at, used)) {
                    throw new DamagedLogException(path, "entry %d has a wrong checksum".formatted(next));
                }
                break;
            }
            newest = Optional.of(parseEntry(bytes, frame.get(), next));
            at = (int) frame.get().end();
        }
        if (next <= last.orElse(-1L)) {
            throw new DamagedLogException(path, "it ends before entry " + next);
        }
        // Ratis 3.3.0 cannot read zeros that fill a buffer as large as the largest entry.
        if (at < bytes.length && (last.isEmpty() || at >= used)) {
            truncate(at);
        }
        return newest;
    }

    /// Returns a log entry's term and index, and throws unless the index equals `expected`.
    private TermIndex parseEntry(byte[] bytes, Frame frame, long expected) throws IOException {
        var entry = LogEntryProto.parseFrom(
                ByteBuffer.wrap(bytes, frame.content(), frame.checksumOffset() - frame.content()));
        if (entry.getIndex() != expected) {
            throw new DamagedLogException(path, "it has entry %d in place of %d".formatted(entry.getIndex(), expected));
        }
        return TermIndex.valueOf(entry);
    }

    /// Returns whether the entry at `start` is a torn write: whole sectors are missing at the end, and no intact
    /// entry follows.
    ///
    /// @param used the offset from which only zeros follow
    private static boolean isInterruptedWrite(byte[] bytes, int start, int used) {
        long unwritten = Math.min(bytes.length, Math.ceilDiv(used, SECTOR_BYTES) * (long) SECTOR_BYTES);
        long end = Frame.parseAt(bytes, start).map(Frame::end).orElse(used - start < 4 ? Long.MAX_VALUE : 0L);
        if (end <= unwritten) {
            return false;
        }
        for (int at = start + 1; at < used; at++) {
            if (Frame.parseAt(bytes, at)
                    .filter(later -> later.content() < used && bytes[later.content()] == TERM_TAG)
                    .filter(later -> later.isIntact(bytes))
                    .isPresent()) {
                return false;
            }
        }
        return true;
    }

    /// Cuts the segment file to `size` bytes, and fsyncs.
    private void truncate(int size) throws IOException {
        try (var file = FileChannel.open(path, StandardOpenOption.WRITE)) {
            file.truncate(size);
            file.force(true);
        }
    }
}
