package io.panal.client.deploy;

import io.panal.client.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Copies automatically assigned published ports into a service's spec. Only the service's endpoint records the
/// assigned numbers.
public final class ChosenPorts {
    private ChosenPorts() {}

    /// Returns a copy of a service's spec that explicitly requests the ports that the swarm has assigned.
    /// Host-mode ports are still assigned per task.
    public static JsonObject specWithAssignedPorts(JsonObject service) {
        JsonObject spec = service.tree("Spec").copy();
        List<JsonObject> requested = spec.trees("EndpointSpec.Ports");
        List<JsonObject> chosen = new ArrayList<>(service.trees("Endpoint.Ports"));
        chosen.removeIf(port -> requested.stream()
                .anyMatch(other ->
                        matchesExceptPublishedPort(port, other) && publishedPort(port) == publishedPort(other)));
        for (JsonObject port : requested) {
            Optional<JsonObject> match = chosen.stream()
                    .filter(other -> matchesExceptPublishedPort(port, other))
                    .findFirst();
            if (publishedPort(port) == 0 && match.isPresent()) {
                port.put("PublishedPort", publishedPort(match.get()));
                chosen.remove(match.get());
            }
        }
        return spec;
    }

    private static long publishedPort(JsonObject port) {
        return port.number("PublishedPort");
    }

    private static boolean matchesExceptPublishedPort(JsonObject one, JsonObject other) {
        return one.number("TargetPort") == other.number("TargetPort")
                && List.of("Name", "Protocol", "PublishMode").stream()
                        .allMatch(member -> one.text(member).equals(other.text(member)));
    }
}
