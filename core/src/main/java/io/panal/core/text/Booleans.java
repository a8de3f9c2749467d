package io.panal.core.text;

import java.util.Optional;

/// Booleans in Go's format.
public final class Booleans {
    private Booleans() {}

    /// Parses a boolean as Go's `strconv.ParseBool` does.
    public static Optional<Boolean> parse(String text) {
        return switch (text) {
            case "1", "t", "T", "true", "True", "TRUE" -> Optional.of(true);
            case "0", "f", "F", "false", "False", "FALSE" -> Optional.of(false);
            default -> Optional.empty();
        };
    }

    /// For places where an invalid text counts as false.
    public static boolean isTrue(String text) {
        return parse(text).orElse(false);
    }

    /// Go's error message for a text that [#parse] refuses.
    public static String parseError(String text) {
        return "strconv.ParseBool: parsing \"" + text + "\": invalid syntax";
    }
}
