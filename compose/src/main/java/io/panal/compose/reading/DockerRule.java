package io.panal.compose.reading;

import java.util.List;

/// A difference between how `docker stack deploy` and Docker Compose interpret the same compose file.
///
/// Source: `docker stack config` of version 28.2, which `DockerReaderTest` runs on generated files.
public enum DockerRule {
    LITERAL_ENV_FILE("takes an `env_file` literally, with its quotes, `$` and `#`"),
    NO_DOT_ENV("does not read `.env`"),
    FLAT_DEFAULTS("replaces no variable in a default, and reads `$A-b` as `${A-b}`"),
    NUMBERS("rewrites unquoted numbers and dates, such as 1.10 to 1.1"),
    EMPTY_VARIABLES("fills an empty variable from your environment"),
    COMMAND_COMMENTS("drops a command's line from a word that begins with `#`"),
    NO_NETWORK_MODE("ignores `network_mode`"),
    MERGING("lets a later file replace more of an earlier one");

    private final String description;

    DockerRule(String description) {
        this.description = description;
    }

    /// Returns a message that lists the affected compose keys, and says how `docker stack deploy` treats the keys
    /// under this rule.
    public String describeFor(List<String> keys) {
        return "%s: `docker stack deploy` %s".formatted(String.join(", ", keys), description);
    }
}
