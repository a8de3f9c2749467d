package io.panal.client.migration;

import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;

/// Stacks that are connected by what they share.
///
/// @param shared such as `network proxy`
record StackGroup(Set<String> stacks, Set<String> shared) {
    /// @param resourcesOf the networks or volumes of a service
    static List<StackGroup> of(Collection<DockerService> services, Function<DockerService, Stream<String>> resourcesOf) {
        Map<String, Set<String>> users = new TreeMap<>();
        Map<String, StackGroup> groups = new TreeMap<>();
        for (DockerService service : services) {
            groups.put(service.stack(), new StackGroup(Set.of(service.stack()), Set.of()));
            resourcesOf.apply(service)
                    .forEach(resource ->
                            users.computeIfAbsent(resource, _ -> new TreeSet<>()).add(service.stack()));
        }
        users.values().removeIf(stacks -> stacks.size() == 1);
        users.forEach((resource, stacks) -> {
            var joined = new StackGroup(new TreeSet<>(), new TreeSet<>(Set.of(resource)));
            for (StackGroup group : groups.values()) {
                if (!Collections.disjoint(group.stacks(), stacks)) {
                    joined.stacks().addAll(group.stacks());
                    joined.shared().addAll(group.shared());
                }
            }
            joined.stacks().forEach(stack -> groups.put(stack, joined));
        });
        return groups.values().stream().distinct().toList();
    }
}
