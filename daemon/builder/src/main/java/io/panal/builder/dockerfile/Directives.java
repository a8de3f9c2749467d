package io.panal.builder.dockerfile;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The parser directives at the beginning of a Dockerfile: `# syntax=`, `# escape=`, `# check=`.
///
/// The directives end at the first other line. Source: the Dockerfile reference, "Parser directives".
record Directives(char escape, String check) {
    /// Captures the name and value of a Dockerfile parser directive, `# name=value`.
    private static final Pattern DIRECTIVE = Pattern.compile("#\\s*([a-zA-Z][a-zA-Z0-9]*)\\s*=\\s*(.+?)\\s*");
    /// Matches the accepted `# syntax=` values: any version of the image `docker/dockerfile`.
    private static final Pattern SUPPORTED_SYNTAX =
            Pattern.compile("(docker\\.io/)?docker/dockerfile(-upstream)?(:[\\w.-]+)?(@sha256:[0-9a-f]{64})?");

    /// Parses the `# syntax=`, `# escape=` and `# check=` lines at the start of a Dockerfile.
    static Directives of(List<String> lines) throws BuildException {
        Map<String, String> found = new LinkedHashMap<>();
        for (int i = 0; i < lines.size(); i++) {
            Matcher directive = DIRECTIVE.matcher(lines.get(i));
            String name = directive.matches() ? directive.group(1).toLowerCase(Locale.ROOT) : "";
            if (!List.of("syntax", "escape", "check").contains(name)) {
                break;
            }
            if (found.put(name, directive.group(2)) != null) {
                throw parseError(i + 1, "only one %s parser directive can be used".formatted(name));
            }
            check(name, directive.group(2), i + 1);
        }
        return new Directives(found.getOrDefault("escape", "\\").charAt(0), found.getOrDefault("check", ""));
    }

    /// Rejects an invalid `# escape=` character or an unsupported `# syntax=` frontend.
    private static void check(String name, String value, int line) throws BuildException {
        if (name.equals("escape") && !value.equals("\\") && !value.equals("`")) {
            throw parseError(line, "invalid escape token '%s' does not match ` or \\".formatted(value));
        }
        if (name.equals("syntax") && !SUPPORTED_SYNTAX.matcher(value).matches()) {
            throw parseError(
                    line,
                    "syntax %s is not supported: this builder reads Dockerfiles (docker/dockerfile) itself and loads no other frontend"
                            .formatted(value));
        }
    }

    private static BuildException parseError(int line, String reason) {
        return new BuildException("dockerfile parse error on line %d: %s".formatted(line, reason))
                .at(new Instruction.Location(line, line, '\\'));
    }
}
