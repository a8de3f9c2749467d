package io.panal.core.model;

import java.util.regex.Pattern;

/// Texts that a node chooses, and that managers store and show. The node may be compromised.
public final class ReportedText {
    private static final Pattern CONTROL = Pattern.compile("\\p{Cc}+");

    private ReportedText() {}

    /// Shortens a text, and replaces the characters that a user's terminal would obey.
    public static String line(String text, int charactersMax) {
        String kept = text.length() <= charactersMax ? text : text.substring(0, charactersMax) + "...";
        return CONTROL.matcher(kept).replaceAll(" ");
    }
}
