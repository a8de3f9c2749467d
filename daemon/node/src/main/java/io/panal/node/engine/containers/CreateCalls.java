package io.panal.node.engine.containers;

import io.panal.api.host.CreateContainer;
import io.panal.containers.store.StoredImage;
import io.panal.core.engine.HostRequests;
import io.panal.http.Call;
import io.panal.http.Router;
import io.panal.node.engine.formats.JsonBodies;
import io.panal.node.engine.images.Platforms;
import io.panal.node.host.ContainerCreation;
import io.panal.node.host.ContainerServices;
import io.panal.node.host.ImageNames;
import java.io.IOException;
import java.util.Optional;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/// Handles `POST /containers/create`, which creates a container on this host.
public final class CreateCalls {
    /// Validates create requests and creates the containers.
    private final ContainerCreation creation;
    /// Finds the requested image in the local store, for the platform check.
    private final ImageNames images;

    /// Creates a handler that uses this host's containers and images.
    public CreateCalls(ContainerServices host) {
        this.creation = new ContainerCreation(host);
        this.images = new ImageNames(host.containers().images());
    }

    /// Registers the handler of `POST /containers/create`.
    public void routes(Router router) {
        router.on("POST", "/containers/create", this::create);
    }

    /// Creates a container, and responds with the ID and any warnings.
    private void create(Call call) throws IOException {
        HostRequests.ParsedBody<CreateContainer> request = HostRequests.readContainerCreate(
                JsonBodies.readString(call), call.version().minor());
        ObjectNode node = JsonBodies.object().put("Id", "");
        ArrayNode warnings = node.putArray("Warnings");
        request.warnings().forEach(warnings::add);
        String imageName = request.body().config().image();
        Optional<StoredImage> image = images.find(imageName);
        if (image.isPresent()) {
            Platforms.check(call, image.get(), imageName);
            Platforms.warning(call, image.get()).ifPresent(warnings::add);
        }
        var created = creation.create(request.body(), call.query().text("name").replaceFirst("^/", ""));
        created.warnings().forEach(warnings::add);
        JsonBodies.respondJson(call, 201, node.put("Id", created.container().id()));
    }
}
