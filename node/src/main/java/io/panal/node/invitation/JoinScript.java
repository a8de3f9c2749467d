package io.panal.node.invitation;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;

/// Creates the script that an invited host runs: `join.sh` with its values.
final class JoinScript {
    private JoinScript() {}

    /// @param values the values by their names in the script, such as `ROLE`; may contain any text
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

    /// A script that prints an error.
    static String errorScript(String reason) {
        return "echo %s >&2\nexit 1\n".formatted(shellQuote("panal: " + reason));
    }

    private static String shellQuote(String text) {
        return "'" + text.replace("'", "'\\''") + "'";
    }
}
