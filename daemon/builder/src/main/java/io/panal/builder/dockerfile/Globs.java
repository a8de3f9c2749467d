package io.panal.builder.dockerfile;

import io.panal.api.text.Glob;
import io.panal.images.archive.FileNames;
import java.util.ArrayList;
import java.util.List;

/// Compiles glob patterns for builds, reporting malformed patterns as a [BuildException].
final class Globs {
    private Globs() {}

    /// Compiles a glob for plain strings, in which a slash has no special meaning.
    static Glob compileText(String pattern) throws BuildException {
        try {
            return Glob.compileForText(pattern).withCheckpoint(BuildGuard::requireNotInterrupted);
        } catch (Glob.Malformed wrong) {
            throw new BuildException(String.valueOf(wrong.getMessage()));
        }
    }

    /// Compiles a glob for file paths. A malformed pattern fails the build.
    static Glob compilePath(String pattern) throws BuildException {
        try {
            return Glob.compileForPath(pattern).withCheckpoint(BuildGuard::requireNotInterrupted);
        } catch (Glob.Malformed wrong) {
            throw new BuildException(String.valueOf(wrong.getMessage()));
        }
    }

    /// Returns whether the text contains a glob wildcard.
    static boolean isPattern(String text) {
        return text.matches("(?s).*[*?\\[].*");
    }

    /// The patterns of a `.dockerignore`. The last pattern that matches a path or a parent directory wins; a
    /// pattern with `!` includes the path again.
    ///
    /// Source: the reference of `.dockerignore`.
    record Exclusions(List<Rule> rules) {
        static final Exclusions NONE = new Exclusions(List.of());

        /// One line of a `.dockerignore`.
        ///
        /// @param leavesOut whether matching paths are excluded; false for a `!` pattern
        private record Rule(Glob pattern, boolean leavesOut) {}

        /// Parses the lines of a `.dockerignore`, skipping comments and empty lines.
        static Exclusions of(List<String> lines) throws BuildException {
            List<Rule> rules = new ArrayList<>();
            var budget = new TextBudget();
            for (String line : lines) {
                String pattern = line.strip();
                if (!pattern.isEmpty() && !pattern.startsWith("#")) {
                    // A pattern keeps an object for each character.
                    budget.spend(4, 8L * pattern.length());
                    boolean back = pattern.startsWith("!");
                    String cleaned = FileNames.clean(back ? pattern.substring(1).strip() : pattern);
                    rules.add(new Rule(compilePath(cleaned), !back));
                }
            }
            return new Exclusions(List.copyOf(rules));
        }

        boolean excludes(String path) {
            boolean out = false;
            for (Rule rule : rules) {
                out = rule.pattern().matchesPathOrParent(path) ? rule.leavesOut() : out;
            }
            return out;
        }

        /// Returns whether any `!` pattern may include an excluded file again.
        boolean hasNegation() {
            return rules.stream().anyMatch(rule -> !rule.leavesOut());
        }
    }
}
