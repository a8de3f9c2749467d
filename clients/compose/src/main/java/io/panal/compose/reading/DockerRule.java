package io.panal.compose.reading;

import io.panal.api.reason.ComposeText;
import io.panal.api.reason.ReasonKind;
import java.util.List;

/// A difference between how `docker stack deploy` and Docker Compose interpret the same compose file.
///
/// Source: `docker stack config` of version 28.2, which `DockerReaderTest` runs on generated files.
public enum DockerRule {
    /// `docker stack deploy` does not interpret quotes, `$` or `#` in the values of an `env_file`.
    LITERAL_ENV_FILE(ComposeText.DOCKER_TAKES_ENV_FILE_LITERALLY),
    /// `docker stack deploy` ignores the project's `.env` file.
    NO_DOT_ENV(ComposeText.DOCKER_READS_NO_DOT_ENV),
    /// `docker stack deploy` does not interpolate nested variables, as in `${A:-$B}`.
    FLAT_DEFAULTS(ComposeText.DOCKER_HAS_FLAT_DEFAULTS),
    /// `docker stack deploy` normalizes unquoted numbers and dates.
    NUMBERS(ComposeText.DOCKER_REWRITES_NUMBERS),
    /// `docker stack deploy` takes an empty variable's value from the client's environment.
    EMPTY_VARIABLES(ComposeText.DOCKER_FILLS_EMPTY_VARIABLES),
    /// `docker stack deploy` treats `#` in a command string as the start of a comment.
    COMMAND_COMMENTS(ComposeText.DOCKER_DROPS_COMMENTS),
    /// `docker stack deploy` ignores a service's `network_mode`.
    NO_NETWORK_MODE(ComposeText.DOCKER_IGNORES_NETWORK_MODE),
    /// `docker stack deploy` lets a later compose file replace some values that Docker Compose merges.
    MERGING(ComposeText.DOCKER_REPLACES_MORE);

    /// Limits the keys that a message names.
    private static final int KEYS_MAX = 3;

    /// The behaviour of `docker stack deploy`, as a phrase for warnings.
    @SuppressWarnings("ImmutableEnumChecker") // a constant of an enum
    private final ReasonKind description;

    DockerRule(ReasonKind description) {
        this.description = description;
    }

    /// Returns a message that names the first affected compose keys, and says how `docker stack deploy` treats the
    /// keys under this rule.
    public String describeFor(List<String> keys) {
        String named = String.join(", ", keys.subList(0, Math.min(KEYS_MAX, keys.size())));
        return keys.size() > KEYS_MAX
                ? ComposeText.DOCKER_READS_MORE.format(named, keys.size() - KEYS_MAX, description.format())
                : ComposeText.DOCKER_READS.format(named, description.format());
    }
}
