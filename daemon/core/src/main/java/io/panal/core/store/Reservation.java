package io.panal.core.store;

import io.panal.api.model.PortConfig;
import io.panal.api.model.Revision;
import io.panal.api.model.TaskSpec;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/// The node resources that a task reserves until the task has ended.
///
/// @param nanoCpus the CPU in billionths of a core; 0 reserves nothing
/// @param memoryBytes the memory; 0 reserves nothing
/// @param generic the amounts of generic resources, by kind
/// @param ports the fixed host ports, such as `tcp80`. A port bound to a single address has two entries,
///     `tcp80@127.0.0.1` and `tcp80@`
public record Reservation(long nanoCpus, long memoryBytes, Map<String, Long> generic, List<String> ports) {
    /// A reservation of no CPU, memory, generic resources or ports.
    public static final Reservation NOTHING = new Reservation(0, 0, Map.of(), List.of());

    public Reservation {
        generic = Collections.unmodifiableMap(new TreeMap<>(generic));
        ports = List.copyOf(ports);
    }

    /// Returns the resources and host ports that each task of a revision reserves.
    public static Reservation of(Revision revision) {
        TaskSpec.Resources reserved = revision.spec()
                .resources()
                .flatMap(TaskSpec.ResourceRequirements::reservations)
                .orElse(TaskSpec.Resources.NONE);
        return new Reservation(
                reserved.nanoCpus(),
                reserved.memoryBytes(),
                countByKind(reserved.genericResources()),
                revision.hostPorts().stream()
                        .filter(port -> port.publishedPort() != 0)
                        .flatMap(Reservation::keys)
                        .toList());
    }

    /// Returns the keys for detecting conflicts of a host port: `tcp80`, or `tcp80@ADDRESS` and `tcp80@` if bound
    /// to an address.
    private static Stream<String> keys(PortConfig port) {
        String key = port.protocol().word() + port.publishedPort();
        return port.address().isEmpty() ? Stream.of(key) : Stream.of(key + "@" + port.address(), key + "@");
    }

    /// Returns whether any host port of this reservation overlaps the port keys of other reservations.
    public boolean hasPortConflictWith(Collection<String> taken) {
        return ports.stream().anyMatch(key -> {
            if (key.endsWith("@")) {
                return taken.contains(key.substring(0, key.length() - 1));
            }
            return taken.contains(key) || taken.contains(key + "@");
        });
    }

    /// Returns the total amount of each kind of generic resource. A named resource counts as 1.
    public static Map<String, Long> countByKind(List<TaskSpec.GenericResource> resources) {
        Map<String, Long> counts = new TreeMap<>();
        for (TaskSpec.GenericResource resource : resources) {
            resource.namedResourceSpec().ifPresent(named -> counts.merge(named.kind(), 1L, Long::sum));
            resource.discreteResourceSpec()
                    .ifPresent(counted -> counts.merge(counted.kind(), counted.value(), Long::sum));
        }
        return counts;
    }
}
