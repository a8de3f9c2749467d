package io.panal.core.store;

import io.panal.core.model.PortConfig;
import io.panal.core.model.Revision;
import io.panal.core.model.TaskSpec;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/// The resources of a node that a task reserves until it has ended.
///
/// @param nanoCpus billionths of a core; 0 reserves nothing
/// @param memoryBytes 0 reserves nothing
/// @param generic amounts of other resources by kind
/// @param ports fixed ports of the host: `tcp80`. A port on one address has two entries, `tcp80@127.0.0.1` and `tcp80@`
public record Reservation(long nanoCpus, long memoryBytes, Map<String, Long> generic, List<String> ports) {
    public static final Reservation NOTHING = new Reservation(0, 0, Map.of(), List.of());

    public Reservation {
        generic = Collections.unmodifiableMap(new TreeMap<>(generic));
        ports = List.copyOf(ports);
    }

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

    private static Stream<String> keys(PortConfig port) {
        String key = port.protocol().word() + port.publishedPort();
        return port.address().isEmpty() ? Stream.of(key) : Stream.of(key + "@" + port.address(), key + "@");
    }

    /// Whether one of its ports overlaps with those of other reservations.
    public boolean hasPortConflictWith(Collection<String> taken) {
        return ports.stream().anyMatch(key -> {
            if (key.endsWith("@")) {
                return taken.contains(key.substring(0, key.length() - 1));
            }
            return taken.contains(key) || taken.contains(key + "@");
        });
    }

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
