package io.panal.compose.reading;

import java.util.List;

/// A difference between how `docker stack deploy` and Docker Compose interpret the same compose file.
///
/// Source: `docker stack config` of version 28.2, which `DockerReaderTest` runs on generated files.
public enum DockerRule {
    /// `docker stack deploy` does not interpret quotes, `$` or `#` in the values of an `env_file`.
    LITERAL_ENV_FILE("takes an `env_file` literally, with its quotes, `$` and `#`"),
    /// `docker stack deploy` ignores the project's `.env` file.
    NO_DOT_ENV("does not read `.env`"),
    /// `docker stack deploy` does not interpolate nested variables, as in `${A:-$B}`.
    FLAT_DEFAULTS("replaces no variable in a default, and reads `$A-b` as `${A-b}`"),
    /// `docker stack deploy` normalizes unquoted numbers and dates.
    NUMBERS("rewrites unquoted numbers and dates, such as 1.10 to 1.1"),
    /// `docker stack deploy` takes an empty variable's value from the client's environment.
    EMPTY_VARIABLES("fills an empty variable from your environment"),
    /// `docker stack deploy` treats `#` in a command string as the start of a comment.
    COMMAND_COMMENTS("drops a command's line from a word that begins with `#`"),
    /// `docker stack deploy` ignores a service's `network_mode`.
    NO_NETWORK_MODE("ignores `network_mode`"),
    /// `docker stack deploy` lets a later compose file replace some values that Docker Compose merges.
    MERGING("lets a later file replace more of an earlier one");

    /// Limits the keys that a message names.
    private static final int KEYS_MAX = 3;

    /// The behaviour of `docker stack deploy`, as a phrase for warnings.
    private final String description;

    DockerRule(String description) {
        this.description = description;
    }

    /// Returns a message that names the first affected compose keys, and says how `docker stack deploy` treats the
    /// keys under this rule.
    public String describeFor(List<String> keys) {
        String named = String.join(", ", keys.subList(0, Math.min(KEYS_MAX, keys.size())));
        String rest = keys.size() > KEYS_MAX ? " and %d more".formatted(keys.size() - KEYS_MAX) : "";
        return "%s%s: `docker stack deploy` %s".formatted(named, rest, description);
    }
}
