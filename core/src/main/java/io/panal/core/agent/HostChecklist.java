package io.panal.core.agent;

import io.panal.core.model.HostCheckResults;
import io.panal.core.model.HostRequirement;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// What the leader asks a node to check on its host, for the services that might come to it.
///
/// @param toConfirm the requirements of services with pinned volumes; the node reports each result
/// @param others the node reports these only if they are missing, because each report is a write to the log
public record HostChecklist(List<HostRequirement> toConfirm, List<HostRequirement> others) {
    public static final HostChecklist NONE = new HostChecklist(List.of(), List.of());

    public HostChecklist {
        toConfirm = List.copyOf(toConfirm);
        others = List.copyOf(others);
    }

    public List<HostRequirement> all() {
        return Stream.concat(toConfirm.stream(), others.stream()).toList();
    }

    /// Builds the node's report.
    ///
    /// @param isMet the result of each check that has ended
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
