package io.panal.images.archive;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CoderResult;
import java.nio.file.Path;
import java.util.ArrayDeque;

/// Converts file names between bytes and strings without loss. For the kernel and for archives a name is a
/// sequence of bytes, usually UTF-8.
///
/// A byte that is not UTF-8 becomes the lone surrogate U+DC00 plus the byte's value, as in Python's
/// `surrogateescape` (PEP 383). Lone surrogates never occur in valid UTF-8. Java's own conversion would replace
/// such bytes, and so name another file.
public final class FileNames {
    /// The base added to a non-UTF-8 byte of a file name, to represent the byte as a lone surrogate.
    private static final int SURROGATE_ESCAPE_OFFSET = 0xdc00;
    /// The character that Java's decoder substitutes for bytes that are not valid UTF-8.
    private static final char REPLACEMENT_CHARACTER = '\ufffd';

    private FileNames() {}

    /// Decodes a file name as UTF-8, and escapes invalid bytes as lone surrogates.
    public static String text(byte[] bytes) {
        String plain = new String(bytes, UTF_8);
        return plain.indexOf(REPLACEMENT_CHARACTER) < 0 ? plain : decodeWithEscapes(bytes);
    }

    /// Decodes UTF-8, and maps each invalid byte to a lone surrogate, so that no byte is lost.
    private static String decodeWithEscapes(byte[] bytes) {
        var decoder = UTF_8.newDecoder();
        var in = ByteBuffer.wrap(bytes);
        var out = CharBuffer.allocate(bytes.length);
        for (CoderResult result = decoder.decode(in, out, true);
                result.isError();
                result = decoder.decode(in, out, true)) {
            for (int i = 0; i < result.length(); i++) {
                out.put((char) (SURROGATE_ESCAPE_OFFSET | (in.get() & 0xff)));
            }
        }
        return out.flip().toString();
    }

    /// Encodes a file name as UTF-8, and restores the bytes that were escaped as lone surrogates.
    public static byte[] bytes(String text) {
        if (!hasEscapes(text)) {
            return text.getBytes(UTF_8);
        }
        var bytes = new ByteArrayOutputStream();
        int from = 0;
        for (int i = 0; i < text.length(); i++) {
            if (isEscape(text, i)) {
                bytes.writeBytes(text.substring(from, i).getBytes(UTF_8));
                bytes.write(text.charAt(i) & 0xff);
                from = i + 1;
            }
        }
        bytes.writeBytes(text.substring(from).getBytes(UTF_8));
        return bytes.toByteArray();
    }

    /// Returns whether a file name contains non-UTF-8 bytes, represented as lone surrogates.
    private static boolean hasEscapes(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (isEscape(text, i)) {
                return true;
            }
        }
        return false;
    }

    /// Returns whether the character at index `at` is a lone surrogate that stands for a non-UTF-8 byte.
    private static boolean isEscape(String text, int at) {
        char character = text.charAt(at);
        return character >= SURROGATE_ESCAPE_OFFSET + 0x80
                && character <= SURROGATE_ESCAPE_OFFSET + 0xff
                && (at == 0 || !Character.isHighSurrogate(text.charAt(at - 1)));
    }

    /// Converts a file name, which may contain escaped bytes, to a path. The JDK creates a path from raw bytes
    /// only through `file:` URIs.
    ///
    /// @throws IOException if no file can have this name, as with a zero byte or half of a surrogate pair
    public static Path path(String text) throws IOException {
        try {
            return toPathUnchecked(text);
        } catch (IllegalArgumentException invalid) {
            throw new IOException("invalid file name: " + toDisplayName(text).replace('\0', '?'), invalid);
        }
    }

    /// Converts a file name with escaped non-UTF-8 bytes to a path. Throws `IllegalArgumentException` for an
    /// impossible name.
    private static Path toPathUnchecked(String text) {
        if (!hasEscapes(text)) {
            return Path.of(text);
        }
        var uri = new StringBuilder("file:///");
        for (byte nameByte : bytes(text.startsWith("/") ? text.substring(1) : text)) {
            uri.append(nameByte == '/' ? "/" : "%%%02X".formatted(nameByte & 0xff));
        }
        Path path = Path.of(URI.create(uri.toString()));
        return text.startsWith("/") ? path : Path.of("/").relativize(path);
    }

    /// Normalizes a path: removes outer and repeated slashes, resolves `.` and `..`, and drops segments that lead
    /// above the root. The root becomes the empty string.
    public static String clean(String name) {
        boolean isClean = !name.startsWith("/")
                && !name.startsWith(".")
                && !name.endsWith("/")
                && !name.contains("//")
                && !name.contains("/.");
        if (isClean) {
            return name;
        }
        var parts = new ArrayDeque<String>();
        for (String part : name.split("/", -1)) {
            if (part.equals("..")) {
                parts.pollLast();
            } else if (!part.isEmpty() && !part.equals(".")) {
                parts.add(part);
            }
        }
        return String.join("/", parts);
    }

    /// Converts a path to a string, and escapes bytes that are not UTF-8 as lone surrogates.
    public static String text(Path path) {
        String plain = path.toString();
        if (plain.indexOf(REPLACEMENT_CHARACTER) < 0) {
            return plain;
        }
        String uri = Path.of("/").resolve(path).toUri().getRawPath();
        var bytes = new ByteArrayOutputStream();
        // The URI of an existing directory ends with a slash.
        int end = uri.endsWith("/") ? uri.length() - 1 : uri.length();
        for (int i = path.isAbsolute() ? 0 : 1; i < end; i++) {
            if (uri.charAt(i) == '%') {
                bytes.write(Integer.parseInt(uri, i + 1, i + 3, 16));
                i += 2;
            } else {
                bytes.writeBytes(uri.substring(i, i + 1).getBytes(ISO_8859_1));
            }
        }
        return text(bytes.toByteArray());
    }

    /// Returns a file name for output and JSON, which cannot contain invalid UTF-8. As in dockerd, U+FFFD replaces
    /// the invalid bytes.
    public static String toDisplayName(String text) {
        return new String(bytes(text), UTF_8);
    }
}
