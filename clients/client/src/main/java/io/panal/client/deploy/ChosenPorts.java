package io.panal.client.deploy;

import io.panal.client.view.PortView;
import io.panal.client.view.ServiceSpecView;
import io.panal.client.view.ServiceView;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Copies automatically assigned published ports into a service's spec. Only the service's endpoint records the
/// assigned numbers.
public final class ChosenPorts {
    private ChosenPorts() {}

    /// Returns a copy of a service's spec that explicitly requests the ports that the swarm has assigned.
    /// Host-mode ports are still assigned per task.
    public static ServiceSpecView specWithAssignedPorts(ServiceView service) {
        ServiceSpecView spec = service.spec().copy();
        List<PortView> requested = spec.ports();
        if (requested.stream().allMatch(port -> publishedPort(port) != 0)) {
            return spec;
        }
        Set<String> explicit = new HashSet<>();
        requested.forEach(port -> explicit.add(describeEntry(port) + publishedPort(port)));
        Map<String, Deque<Long>> chosen = new HashMap<>();
        for (PortView port : service.ports()) {
            if (!explicit.contains(describeEntry(port) + publishedPort(port))) {
                chosen.computeIfAbsent(describeEntry(port), _ -> new ArrayDeque<>())
                        .add(publishedPort(port));
            }
        }
        for (PortView port : requested) {
            Deque<Long> numbers = chosen.get(describeEntry(port));
            if (publishedPort(port) == 0 && numbers != null && !numbers.isEmpty()) {
                port.put("PublishedPort", numbers.remove());
            }
        }
        return spec;
    }

    private static long publishedPort(PortView port) {
        return port.publishedPort();
    }

    /// Returns a key of all fields of a port but its published number.
    private static String describeEntry(PortView port) {
        return port.targetPort() + " " + port.protocol() + " " + port.publishMode() + " " + port.name() + " ";
    }
}
