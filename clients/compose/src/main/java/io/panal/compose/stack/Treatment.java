package io.panal.compose.stack;

import java.util.List;

/// States whether a stack honours, ignores or rejects one key of the Compose specification.
///
/// @param path the path of the key, such as `services.*.ports.target`; `*` stands for any name
/// @param explanation the key's effect; or the reason why a stack does not use the key, and the alternative
/// @param defaultValues the values that change nothing, and therefore cause neither a warning nor an error
public record Treatment(String path, Kind kind, String explanation, List<String> defaultValues) {
    /// The level of support that a stack has for a compose key.
    public enum Kind {
        /// A supported key, which takes effect in the plan unless the specific value is rejected.
        HONOURED,
        /// A redundant key, whose requested behaviour a stack always provides.
        NOT_NEEDED,
        /// A key that has no effect in a swarm and is harmless to drop. The user gets a warning.
        IGNORED,
        /// An unsupported key without which the service would not work as intended. The plan is rejected.
        REFUSED
    }

    public Treatment {
        defaultValues = List.copyOf(defaultValues);
    }
}
