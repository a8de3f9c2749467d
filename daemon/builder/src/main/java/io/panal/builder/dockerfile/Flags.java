package io.panal.builder.dockerfile;

import io.panal.api.text.Suggestions;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/// The `--name=value` flags that precede the arguments of a Dockerfile instruction.
///
/// @param rest the text after the flags
record Flags(Map<String, List<String>> values, String rest) {
    /// The type of a flag's value.
    private enum Kind {
        /// A string flag that may appear once.
        TEXT,
        /// A string flag that may be repeated.
        TEXTS,
        /// A boolean flag, which is true without a value.
        SWITCH
    }

    /// The value type of each allowed flag, by Dockerfile keyword and flag name.
    private static final Map<String, Map<String, Kind>> FLAGS_BY_INSTRUCTION = Map.of(
            "FROM",
            Map.of("platform", Kind.TEXT),
            "RUN",
            Map.of("mount", Kind.TEXTS, "network", Kind.TEXT, "security", Kind.TEXT),
            "COPY",
            Map.of(
                    "from", Kind.TEXT,
                    "chown", Kind.TEXT,
                    "chmod", Kind.TEXT,
                    "link", Kind.SWITCH,
                    "parents", Kind.SWITCH,
                    "exclude", Kind.TEXTS),
            "ADD",
            Map.of(
                    "chown", Kind.TEXT,
                    "chmod", Kind.TEXT,
                    "link", Kind.SWITCH,
                    "exclude", Kind.TEXTS,
                    "checksum", Kind.TEXT,
                    "keep-git-dir", Kind.SWITCH,
                    "unpack", Kind.SWITCH),
            "HEALTHCHECK",
            Map.of(
                    "interval", Kind.TEXT,
                    "timeout", Kind.TEXT,
                    "start-period", Kind.TEXT,
                    "start-interval", Kind.TEXT,
                    "retries", Kind.TEXT));

    /// Separates the flags from the arguments.
    ///
    /// @throws BuildException if the instruction does not have such a flag; without a line number
    static Flags of(String word, String text, char escape) throws BuildException {
        Map<String, List<String>> values = new LinkedHashMap<>();
        String rest = text;
        while (rest.startsWith("--")) {
            int end = findWordEnd(rest, escape);
            String flag = WordSplitter.expand(
                    rest.substring(0, end).replace("$", escape + "$"), Map.of(), escape, new TextBudget());
            rest = rest.substring(end).stripLeading();
            if (flag.equals("--")) {
                break;
            }
            parseFlag(word, flag, values);
        }
        return new Flags(values, rest);
    }

    /// Returns the index after the first word, which may contain quoted or escaped spaces.
    private static int findWordEnd(String text, char escape) {
        char quote = 0;
        for (int i = 0; i < text.length(); i++) {
            char next = text.charAt(i);
            if (next == escape) {
                i++;
            } else if (quote != 0) {
                quote = next == quote ? 0 : quote;
            } else if (next == '"' || next == '\'') {
                quote = next;
            } else if (Character.isWhitespace(next)) {
                return i;
            }
        }
        return text.length();
    }

    /// Validates one `--name=value` for the Dockerfile keyword `word`, and adds the value to `values`.
    private static void parseFlag(String word, String flag, Map<String, List<String>> values) throws BuildException {
        String[] parts = flag.substring(2).split("=", 2);
        String name = parts[0];
        Map<String, Kind> known = FLAGS_BY_INSTRUCTION.getOrDefault(word, Map.of());
        Kind kind = known.get(name);
        if (kind == null) {
            throw new BuildException("unknown flag: --" + name + Suggestions.of(name, known.keySet()));
        }
        if (values.containsKey(name) && kind != Kind.TEXTS) {
            throw new BuildException("duplicate flag specified: --" + name);
        }
        boolean alone = parts.length < 2;
        if (kind == Kind.SWITCH ? !alone && parts[1].isEmpty() : alone) {
            throw new BuildException("missing a value on flag: --" + name);
        }
        String value = parts.length == 2 ? parts[1] : "true";
        if (kind == Kind.SWITCH) {
            value = value.toLowerCase(Locale.ROOT);
            if (!Set.of("true", "false").contains(value)) {
                throw new BuildException("expecting boolean value for flag --%s, not: %s".formatted(name, value));
            }
        }
        values.computeIfAbsent(name, _ -> new ArrayList<>()).add(value);
    }
}
