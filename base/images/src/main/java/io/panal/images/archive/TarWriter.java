package io.panal.images.archive;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.LinkedHashMap;
import java.util.Map;

/// Writes a tar archive in the POSIX format, with pax headers for values that do not fit into a ustar header.
///
/// Times are truncated to seconds, so that the same files give the same bytes. The writer need not be closed:
/// readers notice an archive that was not ended with [#finish].
public final class TarWriter {
    /// The largest buffer for copying a file's content into or out of a tar archive.
    static final int COPY_BUFFER_BYTES = 1 << 18;

    /// The stream that receives the uncompressed tar archive.
    private final OutputStream out;

    /// Creates a writer that sends an uncompressed tar archive to `out`.
    public TarWriter(OutputStream out) {
        this.out = out;
    }

    /// Writes an entry without content, such as a directory or a link.
    public void add(TarEntry entry) throws IOException {
        add(entry, InputStream.nullInputStream());
    }

    /// Writes an entry's header, content and padding.
    ///
    /// @param content a stream with at least as many bytes as the entry declares; the rest is not read
    /// @throws IOException if writing fails, or the content is too short
    public void add(TarEntry entry, InputStream content) throws IOException {
        writeHeader(entry);
        copy(content, entry);
        padToBlock(entry.sizeBytes());
    }

    /// Writes only the header of an entry. The caller must write the content and pad the last block.
    public void writeHeader(TarEntry entry) throws IOException {
        String name = entryName(entry);
        Map<String, String> extended = new LinkedHashMap<>();
        addPaxRecordIfNeeded(extended, "path", name, 100);
        addPaxRecordIfNeeded(extended, "linkpath", entry.link(), 100);
        addPaxRecordIfNeeded(extended, "size", entry.sizeBytes(), 11);
        addPaxRecordIfNeeded(extended, "uid", entry.owner().user(), 7);
        addPaxRecordIfNeeded(extended, "gid", entry.owner().group(), 7);
        if (!entry.capabilities().isEmpty()) {
            extended.put(TarReader.CAPABILITIES_KEY, entry.capabilities());
        }
        if (!extended.isEmpty()) {
            byte[] records = encodePaxRecords(extended);
            out.write(encodeHeaderBlock("PaxHeaders/entry", 'x', entry, records.length));
            out.write(records);
            padToBlock(records.length);
        }
        out.write(encodeHeaderBlock(name, entry.kind().flag, entry, entry.sizeBytes()));
    }

    /// Returns the entry's name, with a trailing slash for a directory.
    private static String entryName(TarEntry entry) {
        boolean directory = entry.kind() == TarEntry.Kind.DIRECTORY;
        return directory && !entry.name().endsWith("/") ? entry.name() + "/" : entry.name();
    }

    /// Adds a string to the pax header if the string is not ASCII or is too long for the ustar field.
    private static void addPaxRecordIfNeeded(Map<String, String> extended, String key, String value, int fieldBytes) {
        byte[] bytes = FileNames.bytes(value);
        boolean isAscii = value.chars().allMatch(character -> character < 0x80);
        if (bytes.length > fieldBytes || !isAscii) {
            extended.put(key, value);
        }
    }

    /// Adds a number to the pax header if the number needs more octal digits than the ustar field has.
    private static void addPaxRecordIfNeeded(Map<String, String> extended, String key, long value, int digits) {
        if (Long.toOctalString(value).length() > digits) {
            extended.put(key, String.valueOf(value));
        }
    }

    /// Serializes keys and values as pax header records of the form `LENGTH KEY=VALUE`.
    private static byte[] encodePaxRecords(Map<String, String> extended) {
        var records = new ByteArrayOutputStream();
        extended.forEach((key, value) -> {
            byte[] pair = FileNames.bytes(" %s=%s\n".formatted(key, value));
            int length = pair.length + 1;
            while (String.valueOf(length).length() + pair.length != length) {
                length++;
            }
            records.writeBytes(String.valueOf(length).getBytes(ISO_8859_1));
            records.writeBytes(pair);
        });
        return records.toByteArray();
    }

    /// Builds a 512-byte ustar header with the type flag `flag`, including the checksum.
    private static byte[] encodeHeaderBlock(String name, char flag, TarEntry entry, long size) {
        byte[] block = new byte[TarReader.BLOCK_BYTES];
        putStringField(block, 0, 100, name);
        putNumberField(block, 100, 8, entry.mode());
        putNumberField(block, 108, 8, entry.owner().user());
        putNumberField(block, 116, 8, entry.owner().group());
        putNumberField(block, 124, 12, size);
        putNumberField(block, 136, 12, Math.max(0, entry.modified().getEpochSecond()));
        block[156] = (byte) flag;
        putStringField(block, 157, 100, entry.link());
        putStringField(block, 257, 6, "ustar");
        putStringField(block, 263, 2, "00");
        putNumberField(block, 329, 8, entry.device().major());
        putNumberField(block, 337, 8, entry.device().minor());
        long checksum = 8 * ' ';
        for (byte headerByte : block) {
            checksum += headerByte & 0xff;
        }
        putNumberField(block, 148, 7, checksum);
        block[155] = ' ';
        return block;
    }

    /// Stores a string in a tar header field, truncated to the field's length.
    private static void putStringField(byte[] block, int start, int length, String text) {
        byte[] bytes = FileNames.bytes(text);
        System.arraycopy(bytes, 0, block, start, Math.min(length, bytes.length));
    }

    /// Stores a number in a header field as octal digits. Stores zero if the value does not fit, in which case the
    /// pax header holds the value.
    private static void putNumberField(byte[] block, int start, int length, long value) {
        String digits = Long.toOctalString(value);
        boolean fits = digits.length() < length;
        putStringField(
                block,
                start,
                length,
                "0".repeat(fits ? length - 1 - digits.length() : length - 1) + (fits ? digits : ""));
    }

    /// Writes exactly the entry's declared number of bytes from `content`; fails if the stream ends early.
    private void copy(InputStream content, TarEntry entry) throws IOException {
        byte[] piece = new byte[(int) Math.min(COPY_BUFFER_BYTES, entry.sizeBytes())];
        long left = entry.sizeBytes();
        while (left > 0) {
            int count = content.read(piece, 0, (int) Math.min(piece.length, left));
            if (count < 0) {
                throw new IOException(
                        "%s became shorter while it was read".formatted(FileNames.toDisplayName(entry.name())));
            }
            out.write(piece, 0, count);
            left -= count;
        }
    }

    /// Writes the zero bytes that fill the last 512-byte block after `size` bytes of content.
    public void padToBlock(long size) throws IOException {
        out.write(new byte[(int) ((TarReader.BLOCK_BYTES - size % TarReader.BLOCK_BYTES) % TarReader.BLOCK_BYTES)]);
    }

    /// Writes the end-of-archive marker and flushes. The underlying stream stays open.
    public void finish() throws IOException {
        out.write(new byte[2 * TarReader.BLOCK_BYTES]);
        out.flush();
    }
}
