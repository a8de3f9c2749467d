package io.panal.api.text;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/// Parses `.dockerignore` files. The client does the matching, and expects the patterns as normalized paths.
///
/// Source: moby/patternmatcher, `ignorefile`.
public final class IgnoreFile {
    /// The Unicode BOM, which is skipped at the start of a `.dockerignore` file.
    private static final String BYTE_ORDER_MARK = "\ufeff";

    private IgnoreFile() {}

    /// Returns the normalized patterns of a `.dockerignore` file, without comments or blank lines. Exceptions keep
    /// the leading `!`.
    public static List<String> patterns(String text) {
        List<String> patterns = new ArrayList<>();
        String whole = text.startsWith(BYTE_ORDER_MARK) ? text.substring(1) : text;
        for (String line : whole.lines().toList()) {
            String pattern = line.strip();
            if (!line.startsWith("#") && !pattern.isEmpty()) {
                boolean isException = pattern.startsWith("!");
                String path = isException ? pattern.substring(1).strip() : pattern;
                patterns.add((isException ? "!" : "") + (path.isEmpty() ? "" : clean(path)));
            }
        }
        return patterns;
    }

    /// Normalizes a path: resolves `.` and `..`, and removes doubled slashes and a leading slash.
    private static String clean(String path) {
        Deque<String> parts = new ArrayDeque<>();
        for (String part : path.split("/+", -1)) {
            boolean climbs =
                    part.equals("..") && !parts.isEmpty() && !parts.getLast().equals("..");
            if (climbs) {
                parts.removeLast();
            } else if (!part.isEmpty() && !part.equals(".") && !(part.equals("..") && path.startsWith("/"))) {
                parts.addLast(part);
            }
        }
        return parts.isEmpty() ? path.startsWith("/") ? "/" : "." : String.join("/", parts);
    }
}
