package io.panal.api.text;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.StandardCharsets;
import java.util.OptionalInt;
import java.util.function.Function;
import java.util.stream.IntStream;

/// Decodes the text files that users write.
public final class Utf8 {
    /// The error for a file in another encoding, without the file and the line.
    public static final String ADVICE = "this is not UTF-8 text: save the file as UTF-8";

    private Utf8() {}

    /// Returns a file's text, without a byte order mark.
    ///
    /// @param file the file's name, for the error
    /// @param error makes the exception for a message that names the file and the line
    public static <E extends Exception> String decode(byte[] bytes, String file, Function<String, E> error) throws E {
        OptionalInt line = findInvalidLine(bytes);
        if (line.isPresent()) {
            throw error.apply("%s, line %d: %s".formatted(file, line.getAsInt(), ADVICE));
        }
        String text = new String(bytes, StandardCharsets.UTF_8);
        return text.startsWith("\uFEFF") ? text.substring(1) : text;
    }

    /// Returns the number of the first line that is not UTF-8, from 1.
    public static OptionalInt findInvalidLine(byte[] bytes) {
        ByteBuffer input = ByteBuffer.wrap(bytes);
        if (!StandardCharsets.UTF_8
                .newDecoder()
                .decode(input, CharBuffer.allocate(bytes.length), true)
                .isError()) {
            return OptionalInt.empty();
        }
        return OptionalInt.of(1
                + (int) IntStream.range(0, input.position())
                        .filter(index -> bytes[index] == '\n')
                        .count());
    }
}
