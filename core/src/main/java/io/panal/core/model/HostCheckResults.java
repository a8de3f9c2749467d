package io.panal.core.model;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;

/// What a node has found when it checked its host. The node may be hostile, so the lists are cut.
///
/// @param missing the [keys][HostRequirement#key] of the requirements that the host does not meet
/// @param confirmed the keys of the requirements that it meets, where the leader has asked for a confirmation
@JsonInclude(JsonInclude.Include.NON_EMPTY)
public record HostCheckResults(List<String> missing, List<String> confirmed) {
    /// Limits the requirements that one node checks, and so the size of its record in the state.
    public static final int REQUIREMENTS_MAX = 256;

    public static final HostCheckResults NONE = new HostCheckResults(List.of(), List.of());

    public HostCheckResults {
        missing = sanitizeKeys(missing);
        confirmed = sanitizeKeys(confirmed);
    }

    private static List<String> sanitizeKeys(List<String> keys) {
        return keys.stream()
                .filter(key -> key.length() == HostRequirement.KEY_CHARACTERS)
                .limit(REQUIREMENTS_MAX)
                .sorted()
                .toList();
    }

    public boolean lacks(HostRequirement requirement) {
        return !missing.isEmpty() && missing.contains(requirement.key());
    }

    /// Returns whether a result is still to come, for a requirement that needs a confirmation.
    public boolean isPending(HostRequirement requirement) {
        boolean isFull = missing.size() + confirmed.size() >= REQUIREMENTS_MAX;
        return !isFull && !lacks(requirement) && !confirmed.contains(requirement.key());
    }
}
