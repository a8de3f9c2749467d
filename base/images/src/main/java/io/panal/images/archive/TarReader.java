package io.panal.images.archive;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.panal.kernel.system.BlockInput;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// Reads a tar archive sequentially from a stream.
///
/// Source: POSIX `pax`, "ustar interchange format" and "pax header block"; GNU tar's long names and large numbers.
public final class TarReader {
    /// The size of a tar header, and the unit to which content is padded.
    static final int BLOCK_BYTES = 512;
    /// The prefix of the pax header keys that hold extended attributes, in archives of GNU tar, Docker and others.
    static final String XATTR_KEY_PREFIX = "SCHILY.xattr.";
    /// The pax header key for a file's Linux capabilities.
    static final String CAPABILITIES_KEY = XATTR_KEY_PREFIX + "security.capability";

    /// Limits the total size of the pax headers and GNU long names that precede one file.
    private static final int EXTENDED_HEADERS_BYTES_MAX = 1 << 20;

    /// The latest modification time whose nanoseconds fit into a long, in the year 2262.
    ///
    /// Later times become 1970, as do GNU tar's negative times, which [#parseNumberField] parses as huge numbers.
    private static final long MTIME_SECONDS_MAX = Long.MAX_VALUE / 1_000_000_000;

    /// The pax header keys that the reader applies; other keys are ignored.
    private static final Set<String> SUPPORTED_PAX_KEYS =
            Set.of("path", "linkpath", "size", "uid", "gid", "mtime", CAPABILITIES_KEY);

    /// The uncompressed tar stream.
    private final InputStream in;
    /// The unread bytes of the current entry's content.
    private long remainingContentBytes;
    /// The number of filler bytes between the current entry's content and the next header.
    private long padding;
    /// The offset of the next unread byte in the archive.
    private long position;
    /// The size of the pax and GNU extended headers read for the current entry, for enforcing the limit.
    private long headersBytes;

    /// Creates a reader for the uncompressed tar archive in `in`.
    public TarReader(InputStream in) {
        this.in = in;
    }

    /// Skips the rest of the previous file's content, and returns the header of the next file; empty at the end of
    /// the archive.
    ///
    /// @throws IOException if a header is invalid or the archive is truncated
    public Optional<TarEntry> next() throws IOException {
        Map<String, String> extended = new HashMap<>();
        headersBytes = 0;
        while (true) {
            skipToNextHeader();
            byte[] block = in.readNBytes(BLOCK_BYTES);
            position += block.length;
            if (block.length == 0 || (block.length == BLOCK_BYTES && isZero(block))) {
                return Optional.empty();
            }
            if (block.length < BLOCK_BYTES) {
                throw new EOFException("unexpected EOF");
            }
            verifyChecksum(block);
            remainingContentBytes = parseNumberField(block, 124, 12);
            padding = (BLOCK_BYTES - remainingContentBytes % BLOCK_BYTES) % BLOCK_BYTES;
            switch (block[156]) {
                case 'x' -> extended.putAll(parsePaxRecords(readExtendedHeader()));
                case 'g' -> readExtendedHeader();
                case 'L' -> extended.put("path", decodeNulTerminated(readExtendedHeader()));
                case 'K' -> extended.put("linkpath", decodeNulTerminated(readExtendedHeader()));
                default -> {
                    return Optional.of(parseEntry(block, extended));
                }
            }
        }
    }

    /// Returns a stream over the content of the file that [#next] returned last.
    public InputStream content() {
        return new BlockInput() {

            @Override
            public int read(byte[] bytes, int start, int length) throws IOException {
                if (remainingContentBytes == 0) {
                    return -1;
                }
                int count = in.read(bytes, start, (int) Math.min(length, remainingContentBytes));
                if (count < 0) {
                    throw new EOFException("unexpected EOF");
                }
                remainingContentBytes -= count;
                position += count;
                return count;
            }

            @Override
            public long transferTo(OutputStream out) throws IOException {
                long all = remainingContentBytes;
                byte[] piece = new byte[(int) Math.min(all, TarWriter.COPY_BUFFER_BYTES)];
                while (remainingContentBytes > 0) {
                    out.write(piece, 0, read(piece, 0, piece.length));
                }
                return all;
            }
        };
    }

    /// Returns the offset of the next unread byte in the archive; after [#next], the start of the file's content.
    public long position() {
        return position;
    }

    /// Skips the unread content and the padding of the current entry.
    ///
    /// An archive may end directly after the last file's content, without padding: the docker client sends such
    /// archives if the Dockerfile is outside the build context.
    private void skipToNextHeader() throws IOException {
        try {
            in.skipNBytes(remainingContentBytes);
        } catch (EOFException _) {
            throw new EOFException("unexpected EOF");
        }
        position += remainingContentBytes + in.readNBytes((int) padding).length;
        remainingContentBytes = 0;
        padding = 0;
    }

    /// Returns whether a block has only zero bytes, which marks the end of a tar archive.
    private static boolean isZero(byte[] block) {
        for (byte value : block) {
            if (value != 0) {
                return false;
            }
        }
        return true;
    }

    /// Throws if a tar header block does not match the checksum field.
    private static void verifyChecksum(byte[] block) throws IOException {
        long checksum = 0;
        for (int i = 0; i < BLOCK_BYTES; i++) {
            checksum += i >= 148 && i < 156 ? ' ' : block[i] & 0xff;
        }
        if (checksum != parseNumberField(block, 148, 8)) {
            throw new IOException("archive/tar: invalid tar header");
        }
    }

    /// Reads the content of a pax header or GNU long name, within the size limit.
    private byte[] readExtendedHeader() throws IOException {
        if (remainingContentBytes > EXTENDED_HEADERS_BYTES_MAX - headersBytes) {
            throw new IOException("archive/tar: header field too long");
        }
        headersBytes += remainingContentBytes;
        return content().readAllBytes();
    }

    /// Decodes the bytes before the first NUL as a file name.
    private static String decodeNulTerminated(byte[] bytes) {
        int end = 0;
        while (end < bytes.length && bytes[end] != 0) {
            end++;
        }
        return end == 0 ? "" : FileNames.text(Arrays.copyOf(bytes, end));
    }

    /// Reads a NUL-terminated string field of a tar header.
    private static String parseStringField(byte[] block, int start, int length) {
        return decodeNulTerminated(Arrays.copyOfRange(block, start, start + length));
    }

    /// Parses a numeric header field: octal digits or, if the highest bit is set, a binary number.
    private static long parseNumberField(byte[] block, int start, int length) throws IOException {
        if ((block[start] & 0x80) != 0) {
            return ByteBuffer.wrap(block, start + length - 8, 8).getLong() & Long.MAX_VALUE;
        }
        int at = start;
        int end = start + length;
        while (at < end && isBlank(block[at])) {
            at++;
        }
        while (at < end && isBlank(block[end - 1])) {
            end--;
        }
        long number = 0;
        for (; at < end; at++) {
            if (block[at] < '0' || block[at] > '7') {
                throw new IOException("archive/tar: invalid tar header");
            }
            number = number * 8 + (block[at] - '0');
        }
        return number;
    }

    /// Returns whether a byte is padding in a numeric header field: NUL or whitespace.
    private static boolean isBlank(byte letter) {
        return letter == 0 || Character.isWhitespace(letter);
    }

    /// Parses the records of a pax header, each of the form `LENGTH KEY=VALUE\n`, and keeps the supported keys.
    private static Map<String, String> parsePaxRecords(byte[] bytes) throws IOException {
        Map<String, String> records = new HashMap<>();
        int at = 0;
        while (at < bytes.length) {
            int space = at;
            while (space < bytes.length && bytes[space] != ' ') {
                space++;
            }
            String digits = new String(bytes, at, space - at, ISO_8859_1);
            int length = digits.matches("[0-9]{1,7}") ? Integer.parseInt(digits) : 0;
            if (length < digits.length() + 2 || at + length > bytes.length) {
                throw new IOException("archive/tar: invalid tar header");
            }
            String[] pair = FileNames.text(Arrays.copyOfRange(bytes, space + 1, at + length - 1))
                    .split("=", 2);
            if (pair.length == 2 && pair[1].indexOf('\0') >= 0 && !pair[0].startsWith(XATTR_KEY_PREFIX)) {
                throw new IOException("archive/tar: invalid tar header");
            }
            if (SUPPORTED_PAX_KEYS.contains(pair[0])) {
                records.put(pair[0], pair.length == 2 ? pair[1] : "");
            }
            at += length;
        }
        return records;
    }

    /// Parses a ustar header block, and applies the overriding values of the preceding extended headers.
    private TarEntry parseEntry(byte[] block, Map<String, String> extended) throws IOException {
        String prefix = parseStringField(block, 257, 6).equals("ustar") ? parseStringField(block, 345, 155) : "";
        String name = parseStringField(block, 0, 100);
        name = extended.getOrDefault("path", prefix.isEmpty() ? name : prefix + "/" + name);
        TarEntry.Kind kind = parseTypeFlag(block[156], name);
        if (extended.containsKey("size")) {
            remainingContentBytes = parseDecimal(extended.get("size"));
            padding = (BLOCK_BYTES - remainingContentBytes % BLOCK_BYTES) % BLOCK_BYTES;
        }
        if (kind != TarEntry.Kind.FILE) {
            skipToNextHeader();
        }
        var device = new TarEntry.Device((int) parseNumberField(block, 329, 8), (int) parseNumberField(block, 337, 8));
        return new TarEntry(
                name,
                kind,
                (int) parseNumberField(block, 100, 8) & 07777,
                new TarEntry.Owner(
                        extended.containsKey("uid")
                                ? parseDecimal(extended.get("uid"))
                                : parseNumberField(block, 108, 8),
                        extended.containsKey("gid")
                                ? parseDecimal(extended.get("gid"))
                                : parseNumberField(block, 116, 8)),
                parseModificationTime(extended, parseNumberField(block, 136, 12)),
                remainingContentBytes,
                extended.getOrDefault("linkpath", parseStringField(block, 157, 100)),
                device.equals(TarEntry.Device.NONE) ? TarEntry.Device.NONE : device,
                extended.getOrDefault(CAPABILITIES_KEY, ""));
    }

    /// Parses a non-negative decimal number from a pax header.
    private static long parseDecimal(String text) throws IOException {
        if (!text.matches("[0-9]{1,18}")) {
            throw new IOException("archive/tar: invalid tar header");
        }
        return Long.parseLong(text);
    }

    /// Converts a tar `typeflag` to the file type. For legacy flags, a trailing slash in `name` means a directory.
    private static TarEntry.Kind parseTypeFlag(byte flag, String name) throws IOException {
        for (TarEntry.Kind kind : TarEntry.Kind.values()) {
            if (kind.flag == flag) {
                return kind;
            }
        }
        if (flag == 0 || flag == '7') {
            return name.endsWith("/") ? TarEntry.Kind.DIRECTORY : TarEntry.Kind.FILE;
        }
        throw new IOException("archive/tar: unhandled tar header type %d".formatted((int) flag));
    }

    /// Returns the precise `mtime` from the pax header if valid, and otherwise the ustar header's `seconds`.
    private static Instant parseModificationTime(Map<String, String> extended, long seconds) {
        String exact = extended.getOrDefault("mtime", "");
        if (exact.isEmpty() || !exact.matches("-?[0-9]{1,12}(\\.[0-9]{1,12})?")) {
            return Instant.ofEpochSecond(seconds > MTIME_SECONDS_MAX ? 0 : seconds);
        }
        BigDecimal nanos = new BigDecimal(exact).movePointRight(9);
        return Instant.ofEpochSecond(0, nanos.longValue());
    }
}
