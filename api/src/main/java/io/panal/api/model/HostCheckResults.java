package io.panal.api.model;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;

/// A node's report on which [HostRequirement]s the host satisfies. The node is untrusted, so the lists are
/// truncated.
///
/// @param missing the [HostRequirement#key] of each requirement that the host does not satisfy
/// @param confirmed the keys of the satisfied requirements for which the leader has requested a confirmation
@JsonInclude(JsonInclude.Include.NON_EMPTY)
public record HostCheckResults(List<String> missing, List<String> confirmed) {
    /// Limits the requirements that one node checks, and so the size of its record in the state.
    public static final int REQUIREMENTS_MAX = 256;

    /// The report with no missing and no confirmed host requirements.
    public static final HostCheckResults NONE = new HostCheckResults(List.of(), List.of());

    public HostCheckResults {
        missing = sanitizeKeys(missing);
        confirmed = sanitizeKeys(confirmed);
    }

    /// Sanitizes a list of host requirement IDs (hashes) from an untrusted node. Drops IDs of the wrong length,
    /// limits the list's size, and sorts the list.
    private static List<String> sanitizeKeys(List<String> keys) {
        return keys.stream()
                .filter(key -> key.length() == HostRequirement.KEY_CHARACTERS)
                .limit(REQUIREMENTS_MAX)
                .sorted()
                .toList();
    }

    /// Returns whether the node has reported the requirement as not satisfied.
    public boolean lacks(HostRequirement requirement) {
        return !missing.isEmpty() && missing.contains(requirement.key());
    }

    /// Returns whether the node has yet to report whether the host meets a requirement. Meant for requirements
    /// that the node must confirm. Returns false if the report has reached its size limit.
    public boolean isPending(HostRequirement requirement) {
        boolean isFull = missing.size() + confirmed.size() >= REQUIREMENTS_MAX;
        return !isFull && !lacks(requirement) && !confirmed.contains(requirement.key());
    }
}
