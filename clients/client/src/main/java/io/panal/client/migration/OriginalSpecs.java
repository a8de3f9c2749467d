package io.panal.client.migration;

import io.panal.api.request.Operation;
import io.panal.client.deploy.SwarmVolumes;
import io.panal.client.engine.EngineClient;
import io.panal.client.json.JsonObject;
import io.panal.client.view.ServiceView;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// Reads the service specs of a swarm, restoring the ports of services that a migration has stopped in Docker.
public final class OriginalSpecs {
    private OriginalSpecs() {}

    /// Fetches all service specs. On Docker, a service stopped for a migration is returned with the spec from
    /// before the stop.
    public static List<JsonObject> list(EngineClient engine) throws IOException {
        List<DockerService> services = ServiceView.listOf(engine.list(Operation.SERVICE_LIST)).stream()
                .map(service -> new DockerService(service, List.of()))
                .toList();
        // Trust the label only on Docker, recognized by the missing volume list: in Panal, a deployer could use
        // the label to claim any port.
        boolean isTrusted = services.stream().anyMatch(DockerService::isStopped)
                && SwarmVolumes.list(engine).isEmpty();
        List<JsonObject> specs = new ArrayList<>();
        for (DockerService service : services) {
            specs.add(
                    isTrusted && service.isStopped()
                            ? service.originalSpec()
                            : service.object().spec());
        }
        return specs;
    }
}
