package io.panal.builder.dockerfile;

import io.panal.images.archive.TarEntry;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The value of `--chmod`: octal digits, or a symbolic mode such as `u=rwX,go=rX`.
///
/// Source: chmod(1). The error message matches Docker 28.5.
///
/// @param requested the flag's value; empty to keep permissions unchanged
record Permissions(String requested) {
    /// Matches one clause of a symbolic chmod mode, such as `go+rX`.
    private static final Pattern CLAUSE = Pattern.compile("([ugoa]*)([-+=])([rwxXst]*)");
    /// The execute bits for owner, group and others.
    private static final int EXECUTABLE = 0111;

    /// Validates an octal or symbolic `--chmod` value. An empty value keeps permissions unchanged.
    static Permissions of(String requested) throws BuildException {
        boolean digits = requested.matches("[0-7]{1,5}") && Integer.parseInt(requested, 8) <= 07777;
        boolean words = !requested.isEmpty();
        for (String clause : requested.split(",", -1)) {
            words &= CLAUSE.matcher(clause).matches();
        }
        if (!requested.isEmpty() && !digits && !words) {
            throw new BuildException("invalid chmod parameter: '%s'. it should be octal string and between 0 and 07777"
                    .formatted(requested));
        }
        return new Permissions(requested);
    }

    /// Returns the tar entry with `--chmod` applied. A symlink is returned unchanged.
    TarEntry applyTo(TarEntry entry) {
        if (requested.isEmpty() || entry.kind() == TarEntry.Kind.SYMBOLIC_LINK) {
            return entry;
        }
        return entry.withMode(mode(entry.mode(), entry.kind() == TarEntry.Kind.DIRECTORY));
    }

    /// Returns the Unix mode that results from applying `--chmod` to the mode `before`.
    int mode(int before, boolean isDirectory) {
        if (requested.isEmpty()) {
            return before;
        }
        if (Character.isDigit(requested.charAt(0))) {
            return Integer.parseInt(requested, 8);
        }
        int mode = before;
        for (String text : requested.split(",", -1)) {
            Matcher clause = CLAUSE.matcher(text);
            if (clause.matches()) {
                mode = applyClause(mode, clause, isDirectory);
            }
        }
        return mode;
    }

    /// Applies one symbolic chmod clause, such as `u+x`, to the Unix mode `before`.
    private static int applyClause(int before, Matcher clause, boolean isDirectory) {
        String who = clause.group(1).isEmpty() || clause.group(1).contains("a") ? "ugo" : clause.group(1);
        int classes =
                (who.contains("u") ? 04700 : 0) | (who.contains("g") ? 02070 : 0) | (who.contains("o") ? 01007 : 0);
        int bits = 0;
        for (char letter : clause.group(3).toCharArray()) {
            bits |= switch (letter) {
                case 'r' -> 0444;
                case 'w' -> 0222;
                case 'x' -> EXECUTABLE;
                case 'X' -> isDirectory || (before & EXECUTABLE) != 0 ? EXECUTABLE : 0;
                case 's' -> 06000;
                default -> 01000;
            };
        }
        return switch (clause.group(2)) {
            case "+" -> before | (bits & classes);
            case "-" -> before & ~(bits & classes);
            default -> (before & ~classes) | (bits & classes);
        };
    }
}
