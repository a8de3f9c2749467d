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

/// A set of stacks that share networks or volumes, and therefore migrate together.
///
/// @param shared the shared resources, such as `network proxy`
record StackGroup(Set<String> stacks, Set<String> shared) {
    /// Partitions the services' stacks into groups that are connected, directly or transitively, by shared
    /// resources.
    ///
    /// @param resourcesOf a function that returns the networks or volumes of a service
    static List<StackGroup> of(
            Collection<DockerService> services, Function<DockerService, Stream<String>> resourcesOf) {
        Map<String, Set<String>> users = new TreeMap<>();
        Map<String, StackGroup> groups = new TreeMap<>();
        for (DockerService service : services) {
            groups.put(service.stack(), new StackGroup(Set.of(service.stack()), Set.of()));
            resourcesOf
                    .apply(service)
                    .forEach(resource -> users.computeIfAbsent(resource, _ -> new TreeSet<>())
                            .add(service.stack()));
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
