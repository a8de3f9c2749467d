package io.panal.node.configuration;

import java.util.List;
import tools.jackson.databind.JsonNode;

/// The definition of a daemon setting.
///
/// @param name the key in `daemon.json`, such as `labels`
/// @param flag the flag name without dashes, such as `label`
/// @param about the help text: the effect, the reason for ignoring the setting, or the reason for rejection with
///     an alternative
/// @param harmless the JSON values of an unsupported setting that are accepted because nothing changes
public record Key(
        String name, String flag, SettingType form, Treatment treatment, String about, List<String> harmless) {
    /// The level of support that the daemon has for a setting.
    public enum Treatment {
        /// Takes effect when the daemon starts.
        HONOURED,
        /// Takes effect when the daemon starts, and again on SIGHUP.
        RELOADED,
        /// Marks a setting without effect in Panal, which is accepted with a warning in the log.
        IGNORED,
        /// Marks an unsupported setting that is rejected, because the user would rely on the missing effect.
        REFUSED
    }

    public Key {
        harmless = List.copyOf(harmless);
    }

    /// Returns whether a value of an unsupported setting can be accepted, because the value is empty or requests
    /// Panal's behaviour.
    boolean isHarmless(JsonNode value) {
        return (value.isEmpty() && value.isContainer()) || harmless.contains(value.toString());
    }
}
