package io.panal.api.text;

import java.util.regex.Pattern;

/// Sanitizes untrusted strings for display, by removing the control characters that terminals would interpret.
public final class Printable {
    /// Matches a control character other than line feed and tab.
    private static final Pattern CONTROL = Pattern.compile("[\\p{Cc}&&[^\\n\\t]]");
    /// Matches a run of control characters, including line breaks and tabs.
    private static final Pattern CONTROLS_AND_BREAKS = Pattern.compile("\\p{Cc}+");
    /// Matches the `user:password@` part of a URL. The second alternative matches a password with an unescaped
    /// slash.
    private static final Pattern URL_CREDENTIALS =
            Pattern.compile("://(?!git@)(?:[^/\\s]*|[^/\\s:]*:(?!\\d+/)[^\\s:]*)@(?!sha256:)");

    private Printable() {}

    /// Redacts the password in each URL of a string, and also the user name, which may be a token.
    public static String withoutLogins(String text) {
        return URL_CREDENTIALS.matcher(text).replaceAll("://xxxxx@");
    }

    /// Sanitizes multi-line text: keeps line feeds and tabs, and replaces other control characters with `?`.
    public static String lines(String text) {
        return CONTROL.matcher(text.replace("\r\n", "\n")).replaceAll("?");
    }

    /// Sanitizes a string to a single line, by replacing each run of control characters with a space.
    public static String line(String text) {
        return CONTROLS_AND_BREAKS.matcher(text).replaceAll(" ");
    }

    /// Sanitizes multi-line text like [#lines(String)]. Longer text is truncated to `charactersMax` plus three
    /// dots.
    public static String lines(String text, int charactersMax) {
        return lines(truncate(text, charactersMax));
    }

    /// Sanitizes a string to a single line like [#line(String)]. A longer string is truncated to `charactersMax`
    /// plus three dots.
    public static String line(String text, int charactersMax) {
        return line(truncate(text, charactersMax));
    }

    /// Cuts a longer string to `charactersMax`, and appends three dots.
    private static String truncate(String text, int charactersMax) {
        if (text.length() <= charactersMax) {
            return text;
        }
        // Half of a surrogate pair is no valid Unicode, which strict JSON parsers refuse.
        boolean splitsPair = charactersMax > 0 && Character.isHighSurrogate(text.charAt(charactersMax - 1));
        return text.substring(0, splitsPair ? charactersMax - 1 : charactersMax) + "...";
    }
}
