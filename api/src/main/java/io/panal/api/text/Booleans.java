package io.panal.api.text;

import java.util.Optional;

/// Parses booleans in Go's format.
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

    /// Returns whether the string is a Go spelling of true. An invalid string counts as false.
    public static boolean isTrue(String text) {
        return parse(text).orElse(false);
    }

    /// Returns Go's error message for a string that [#parse] rejects.
    public static String parseError(String text) {
        return "strconv.ParseBool: parsing \"" + text + "\": invalid syntax";
    }
}
