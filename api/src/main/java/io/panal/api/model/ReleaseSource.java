package io.panal.api.model;

import io.panal.api.text.Printable;

/// Describes what a stack's release was made from, as reported by the client. The texts are untrusted, so each
/// becomes one printable line of limited length.
///
/// @param commit the hash of the git commit; empty if there is none
/// @param subject the first line of the commit's message
/// @param dirty whether the working tree had uncommitted changes
/// @param message the text of `--message`; empty if there is none
public record ReleaseSource(String commit, String subject, boolean dirty, String message) {
    /// The source of a release about which the client has reported nothing.
    public static final ReleaseSource NONE = new ReleaseSource("", "", false, "");

    /// The length at which a subject or message is truncated, in code points.
    private static final int TEXT_LENGTH_MAX = 200;

    public ReleaseSource {
        commit = commit.matches("[0-9a-f]{7,64}") ? commit : "";
        subject = sanitize(subject);
        message = sanitize(message);
    }

    /// Returns a copy with another message.
    public ReleaseSource withMessage(String next) {
        return new ReleaseSource(commit, subject, dirty, next);
    }

    /// Replaces the characters that control a terminal or the text's direction, and truncates the text.
    private static String sanitize(String text) {
        String line = Printable.line(text)
                .replaceAll("[\\p{Cs}\\x{2028}-\\x{202e}\\x{2066}-\\x{2069}]", " ")
                .strip();
        return line.codePointCount(0, line.length()) <= TEXT_LENGTH_MAX
                ? line
                : line.substring(0, line.offsetByCodePoints(0, TEXT_LENGTH_MAX)) + "...";
    }
}
