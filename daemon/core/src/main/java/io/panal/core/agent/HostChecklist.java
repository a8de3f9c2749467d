package io.panal.core.agent;

import io.panal.api.model.HostCheckResults;
import io.panal.api.model.HostRequirement;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// The host requirements that the leader asks a node to check, for services that might be scheduled there.
///
/// @param toConfirm the requirements of services with pinned volumes; the node reports each result
/// @param others the requirements that are reported only if unmet, because each report is a write to the Raft log
public record HostChecklist(List<HostRequirement> toConfirm, List<HostRequirement> others) {
    /// A checklist that asks the node to check no host requirements.
    public static final HostChecklist NONE = new HostChecklist(List.of(), List.of());

    public HostChecklist {
        toConfirm = List.copyOf(toConfirm);
        others = List.copyOf(others);
    }

    /// Returns all host requirements that the leader asks this node to check. The entries of `toConfirm` come
    /// first.
    public List<HostRequirement> all() {
        return Stream.concat(toConfirm.stream(), others.stream()).toList();
    }

    /// Builds the node's report of unmet and confirmed requirements.
    ///
    /// @param isMet the result of each completed check
    public HostCheckResults report(Map<HostRequirement, Boolean> isMet) {
        return new HostCheckResults(
                all().stream()
                        .filter(requirement -> !isMet.getOrDefault(requirement, true))
                        .map(HostRequirement::key)
                        .toList(),
                toConfirm.stream()
                        .filter(requirement -> isMet.getOrDefault(requirement, false))
                        .map(HostRequirement::key)
                        .toList());
    }
}
