package io.panal.client.migration;

import io.panal.client.deploy.SwarmVolumes;
import io.panal.client.engine.EngineClient;
import io.panal.client.json.JsonObject;
import io.panal.core.access.Operation;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// The specifications of a swarm's services; those that a move has stopped in Docker have their ports again.
public final class OriginalSpecs {
    private OriginalSpecs() {}

    public static List<JsonObject> list(EngineClient engine) throws IOException {
        List<DockerService> services = engine.list(Operation.SERVICE_LIST).stream()
                .map(service -> new DockerService(service, List.of()))
                .toList();
        // In Panal, which alone lists a swarm's volumes, a deployer could claim any port with the label.
        boolean isTrusted = services.stream().anyMatch(DockerService::isStopped)
                && SwarmVolumes.list(engine).isEmpty();
        List<JsonObject> specs = new ArrayList<>();
        for (DockerService service : services) {
            specs.add(
                    isTrusted && service.isStopped()
                            ? service.originalSpec()
                            : service.object().tree("Spec"));
        }
        return specs;
    }
}
