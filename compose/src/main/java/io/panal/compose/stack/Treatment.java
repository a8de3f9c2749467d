package io.panal.compose.stack;

import java.util.List;

/// What a stack does with one key of the compose specification.
///
/// @param path the path of the key, such as `services.*.ports.target`; `*` stands for any name
/// @param explanation what the key does; or why a stack does not use it, and what to write instead
/// @param defaultValues values that change nothing, so they cause neither a warning nor an error
public record Treatment(String path, Kind kind, String explanation, List<String> defaultValues) {
    public enum Kind {
        /// The plan contains it, or is refused because of its value.
        HONOURED,
        /// A stack always does what the key asks for.
        NOT_NEEDED,
        /// It has no effect on a swarm and leaving it out is harmless: the user gets a warning.
        IGNORED,
        /// The service would not work as its author expects without it: the plan is refused.
        REFUSED
    }

    public Treatment {
        defaultValues = List.copyOf(defaultValues);
    }
}
