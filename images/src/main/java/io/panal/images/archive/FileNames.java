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

/// File names as text, without losing a byte. For the kernel and for archives a name is a sequence of bytes,
/// usually UTF-8.
///
/// A byte that is not UTF-8 becomes the lone surrogate U+DC00 plus its value, as in Python's `surrogateescape` (PEP
/// 383), which never occurs in valid UTF-8. Java's own conversion would replace such bytes and so name another
/// file.
public final class FileNames {
    private static final int SURROGATE_ESCAPE_OFFSET = 0xdc00;
    /// Java's conversion puts this in the place of unreadable bytes.
    private static final char REPLACEMENT_CHARACTER = '\ufffd';

    private FileNames() {}

    /// The text for these bytes.
    public static String text(byte[] bytes) {
        String plain = new String(bytes, UTF_8);
        return plain.indexOf(REPLACEMENT_CHARACTER) < 0 ? plain : decodeWithEscapes(bytes);
    }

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

    /// The bytes for a text.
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

    private static boolean hasEscapes(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (isEscape(text, i)) {
                return true;
            }
        }
        return false;
    }

    private static boolean isEscape(String text, int at) {
        char character = text.charAt(at);
        return character >= SURROGATE_ESCAPE_OFFSET + 0x80
                && character <= SURROGATE_ESCAPE_OFFSET + 0xff
                && (at == 0 || !Character.isHighSurrogate(text.charAt(at - 1)));
    }

    /// The path of this name. The JDK creates a path from bytes only through `file:` URIs.
    ///
    /// @throws IOException if no file can have this name, as with a zero byte or half of a surrogate pair
    public static Path path(String text) throws IOException {
        try {
            return toPathUnchecked(text);
        } catch (IllegalArgumentException invalid) {
            throw new IOException("invalid file name: " + toDisplayName(text).replace('\0', '?'), invalid);
        }
    }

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

    /// Normalises a path: removes outer slashes and dots, and parts that lead above the root. The root is empty.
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

    /// The name of this path.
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

    /// The name for output and JSON, which cannot contain such bytes: as in dockerd, U+FFFD replaces them.
    public static String toDisplayName(String text) {
        return new String(bytes(text), UTF_8);
    }
}
