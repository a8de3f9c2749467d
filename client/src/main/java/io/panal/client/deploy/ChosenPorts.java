package io.panal.client.deploy;

import io.panal.client.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The published ports that a swarm has chosen. Only a service's endpoint has their numbers.
public final class ChosenPorts {
    private ChosenPorts() {}

    /// A copy of the service's specification that asks for these numbers. Each task chooses its host ports anew.
    public static JsonObject fixedIn(JsonObject service) {
        JsonObject spec = service.tree("Spec").copy();
        List<JsonObject> requested = spec.trees("EndpointSpec.Ports");
        List<JsonObject> chosen = new ArrayList<>(service.trees("Endpoint.Ports"));
        chosen.removeIf(port ->
                requested.stream().anyMatch(other -> isAlike(port, other) && published(port) == published(other)));
        for (JsonObject port : requested) {
            Optional<JsonObject> match =
                    chosen.stream().filter(other -> isAlike(port, other)).findFirst();
            if (published(port) == 0 && match.isPresent()) {
                port.put("PublishedPort", published(match.get()));
                chosen.remove(match.get());
            }
        }
        return spec;
    }

    private static long published(JsonObject port) {
        return port.number("PublishedPort");
    }

    private static boolean isAlike(JsonObject one, JsonObject other) {
        return one.number("TargetPort") == other.number("TargetPort")
                && List.of("Name", "Protocol", "PublishMode").stream()
                        .allMatch(member -> one.text(member).equals(other.text(member)));
    }
}
