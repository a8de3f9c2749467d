package io.panal.core.text;

import java.util.regex.Pattern;

/// Removes control characters from texts that quote a stranger, because terminals obey them.
public final class Printable {
    private static final Pattern CONTROL = Pattern.compile("[\\p{Cc}&&[^\\n\\t]]");
    private static final Pattern CONTROLS_AND_BREAKS = Pattern.compile("\\p{Cc}+");
    /// The second form is a password with a slash that nobody has escaped.
    private static final Pattern URL_CREDENTIALS =
            Pattern.compile("://(?!git@)(?:[^/\\s]*|[^/\\s:]*:(?!\\d+/)[^\\s:]*)@(?!sha256:)");

    private Printable() {}

    /// Hides the password of each URL, and its user, which may be a token.
    public static String withoutLogins(String text) {
        return URL_CREDENTIALS.matcher(text).replaceAll("://xxxxx@");
    }

    /// Keeps line feeds and tabs, and shows the other control characters as `?`.
    public static String lines(String text) {
        return CONTROL.matcher(text.replace("\r\n", "\n")).replaceAll("?");
    }

    /// Replaces each run of control characters with a space.
    public static String line(String text) {
        return CONTROLS_AND_BREAKS.matcher(text).replaceAll(" ");
    }

    /// Like [#lines(String)]; a longer text is cut and ends in three dots.
    public static String lines(String text, int charactersMax) {
        return lines(truncate(text, charactersMax));
    }

    /// Like [#line(String)]; a longer text is cut and ends in three dots.
    public static String line(String text, int charactersMax) {
        return line(truncate(text, charactersMax));
    }

    private static String truncate(String text, int charactersMax) {
        return text.length() <= charactersMax ? text : text.substring(0, charactersMax) + "...";
    }
}
