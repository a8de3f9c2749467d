package io.panal.compose.reading;

import io.panal.compose.tree.Mapping;
import io.panal.compose.tree.Scalar;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;

/// The compose profiles that the user has activated.
///
/// @param names the profile names; `*` activates every profile
record Profiles(List<String> names) {
    /// Returns whether an active profile enables the service. A service without profiles is always enabled.
    boolean isEnabled(Mapping service) {
        return names.contains("*")
                || service.items("profiles").isEmpty()
                || service.items("profiles").stream()
                        .anyMatch(item -> item instanceof Scalar profile && names.contains(profile.text()));
    }

    /// Returns the project without the services and jobs that no active profile enables.
    Mapping removeDisabled(Mapping project) {
        Mapping result = project;
        for (String kind : List.of("services", "jobs")) {
            SequencedMap<String, Mapping.Entry> enabled =
                    new LinkedHashMap<>(project.mappingAt(kind).entries());
            if (enabled.values().removeIf(entry -> entry.value() instanceof Mapping service && !isEnabled(service))) {
                result = result.with(kind, new Mapping(project.mappingAt(kind).place(), enabled));
            }
        }
        return result;
    }
}
