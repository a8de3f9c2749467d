package io.panal.node.configuration;

import java.util.List;
import tools.jackson.databind.JsonNode;

/// A setting of the daemon.
///
/// @param name name in the file, such as `labels`
/// @param flag name of the flag without dashes, such as `label`
/// @param about what it does; or why it has no effect; or why it is refused, and what to do instead
/// @param harmless values of a refused key that are accepted because they change nothing, as JSON
public record Key(String name, String flag, SettingType form, Treatment treatment, String about, List<String> harmless) {
    /// How the daemon treats a key.
    public enum Treatment {
        HONOURED,
        /// Like HONOURED, and SIGHUP reloads it.
        RELOADED,
        /// Accepted with a warning in the log, because it has no effect here.
        IGNORED,
        /// Refused, because its user relies on it.
        REFUSED
    }

    public Key {
        harmless = List.copyOf(harmless);
    }

    boolean isHarmless(JsonNode value) {
        return (value.isEmpty() && value.isContainer()) || harmless.contains(value.toString());
    }
}
