package io.panal.node.invitation;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;

/// Generates the shell script that an invited host runs, from the template `join.sh`.
final class JoinScript {
    private JoinScript() {}

    /// Returns the join script with all placeholders replaced by shell-quoted values.
    ///
    /// @param values the values by placeholder name, such as `ROLE`; a value may contain any text
    static String of(Map<String, String> values) throws IOException {
        try (InputStream file = JoinScript.class.getResourceAsStream("join.sh")) {
            if (file == null) {
                throw new IllegalStateException("join.sh is missing beside " + JoinScript.class);
            }
            String text = new String(file.readAllBytes(), StandardCharsets.UTF_8);
            for (Map.Entry<String, String> value : values.entrySet()) {
                text = text.replace("@" + value.getKey() + "@", shellQuote(value.getValue()));
            }
            return text;
        }
    }

    /// Returns a shell script that prints an error to stderr and exits with status 1.
    static String errorScript(String reason) {
        return "echo %s >&2\nexit 1\n".formatted(shellQuote("panal: " + reason));
    }

    private static String shellQuote(String text) {
        return "'" + text.replace("'", "'\\''") + "'";
    }
}
