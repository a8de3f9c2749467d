package io.panal.containers.logs;

import java.io.BufferedOutputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;

/// Stores a finished log as a zip file of small chunks of whole lines. The newest chunk comes first and is named
/// `0`, so reading the tail costs the same for any log length.
final class PackedLogs {
    /// The approximate uncompressed size of each zip entry of a compressed log.
    private static final int CHUNK_BYTES = 256 << 10;

    private PackedLogs() {}

    /// Compresses a container's log into a zip file, newest lines first, and fsyncs the file.
    ///
    /// @param bytesMax the size limit of the zip file; once the limit is exceeded, older lines are dropped
    static void write(LogFile log, Path target, long bytesMax) throws IOException {
        List<LogFile.Part> parts = log.openParts();
        try (var file = new FileOutputStream(target.toFile());
                var zip = new ZipOutputStream(new BufferedOutputStream(file, CHUNK_BYTES))) {
            zip.setLevel(Deflater.BEST_SPEED);
            int number = 0;
            for (LogFile.Part part : parts.reversed()) {
                long end = part.channel().size();
                while (end > 0 && file.getChannel().position() <= bytesMax) {
                    byte[] piece = readChunkBefore(end, part.channel());
                    zip.putNextEntry(new ZipEntry(Integer.toString(number++)));
                    zip.write(piece);
                    zip.closeEntry();
                    zip.flush();
                    end -= piece.length;
                }
            }
            zip.finish();
            zip.flush();
            file.getChannel().force(false);
        } finally {
            LogFile.close(parts);
        }
    }

    /// Reads about 256 KiB of whole log lines that end at the offset `end`.
    private static byte[] readChunkBefore(long end, FileChannel file) throws IOException {
        for (long length = CHUNK_BYTES; ; length *= 2) {
            long start = Math.max(0, end - length);
            byte[] bytes = LogFile.bytesAt(file, start, (int) (end - start));
            int first = start == 0 ? 0 : LogFile.lineEnd(bytes, 0) + 1;
            if (first < bytes.length) {
                return Arrays.copyOfRange(bytes, first, bytes.length);
            }
        }
    }

    /// Streams the lines that match `query` from a zipped log, oldest first. Decompresses only the chunks that
    /// `tail` needs.
    static void read(Path packed, LogQuery query, LogReceiver receiver) throws IOException {
        try (var zip = new ZipFile(packed.toFile())) {
            int pieces = query.tail() < 0 ? zip.size() : 0;
            long surplus = -Math.max(0, query.tail());
            while (surplus < 0 && pieces < zip.size()) {
                for (byte character : readChunk(zip, pieces++)) {
                    surplus += character == '\n' ? 1 : 0;
                }
            }
            var parser = new LogParser();
            LogReceiver selecting = (stream, time, text) -> {
                if (query.matches(stream, time)) {
                    receiver.onLine(stream, time, text);
                }
            };
            while (pieces > 0) {
                byte[] piece = readChunk(zip, --pieces);
                int start = 0;
                for (int end = LogFile.lineEnd(piece, 0); end < piece.length; end = LogFile.lineEnd(piece, start)) {
                    if (surplus-- <= 0) {
                        parser.parse(piece, start, end, selecting);
                    }
                    start = end + 1;
                }
            }
        }
    }

    /// Decompresses one block of lines from a zipped log. Number 0 is the newest block.
    private static byte[] readChunk(ZipFile zip, int number) throws IOException {
        ZipEntry entry = zip.getEntry(Integer.toString(number));
        if (entry == null) {
            throw new IOException("%s is damaged: delete it".formatted(zip.getName()));
        }
        try (var in = zip.getInputStream(entry)) {
            return in.readAllBytes();
        }
    }
}
