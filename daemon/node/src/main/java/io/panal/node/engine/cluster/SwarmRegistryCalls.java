package io.panal.node.engine.cluster;

import io.panal.api.model.Cluster.ClusterSpec;
import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.http.Call;
import io.panal.http.HttpRefusal;
import io.panal.http.Router;
import io.panal.node.engine.formats.JsonBodies;
import io.panal.node.registry.SwarmRegistry;
import io.panal.node.swarm.Swarm;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import tools.jackson.databind.node.ObjectNode;

/// Handles `/panal/registry`, this node's part of the swarm's built-in registry, which a swarm label enables.
/// Docker has no such endpoint.
public final class SwarmRegistryCalls {
    /// The longest wait for the built-in registry to reach the expected status.
    private static final Duration TIMEOUT = Duration.ofSeconds(15);

    /// This node's part of the swarm's built-in image registry.
    private final SwarmRegistry registry;
    private final Swarm swarm;

    /// Creates the endpoints for this node's part of the built-in registry.
    public SwarmRegistryCalls(SwarmRegistry registry, Swarm swarm) {
        this.registry = registry;
        this.swarm = swarm;
    }

    /// Registers the endpoints that report the registry's status and delete the stored images.
    public void routes(Router router) {
        router.on("GET", "/panal/registry", this::respondWithStatus).on("DELETE", "/panal/registry", this::clear);
    }

    /// Responds with the registry's status. With the `keeper` parameter, first waits until this node sees the
    /// named node as the storage node; an empty value waits until the registry is disabled.
    private void respondWithStatus(Call call) throws IOException, InterruptedException {
        Optional<String> requested = call.query().first("keeper");
        SwarmRegistry.Status status = awaitStatus(requested);
        Optional<Node> keeper = status.keeper()
                .flatMap(id -> swarm.localView().flatMap(view -> view.nodes().find(id)));
        ObjectNode response = JsonBodies.object();
        response.put("Keeper", status.keeper().map(Id::value).orElse(""));
        response.put("Hostname", keeper.map(Node::hostname).orElse(""));
        response.put("Address", "127.0.0.1:" + ClusterSpec.REGISTRY_PORT);
        response.put("Problem", status.problem());
        JsonBodies.respondJson(call, 200, response);
    }

    /// Waits up to 15 s for the built-in registry's status.
    ///
    /// @param expectedKeeper the ID of the storage node to wait for; an empty string waits until the registry is
    ///     disabled
    private SwarmRegistry.Status awaitStatus(Optional<String> expectedKeeper) throws IOException, InterruptedException {
        Optional<Id<Node>> keeper = expectedKeeper.filter(id -> !id.isEmpty()).map(Id::new);
        SwarmRegistry.Status status = registry.await(
                now -> now.isKnown()
                        && (expectedKeeper.isEmpty() || now.keeper().equals(keeper)),
                TIMEOUT);
        if (!status.isKnown()) {
            throw new HttpRefusal(
                    503,
                    "the swarm's registry opens on this node once a leader responds: `docker info` shows the node's state");
        }
        return status;
    }

    /// Deletes the built-in registry's images on this node, or fails with 409 while the registry is in use here.
    private void clear(Call call) throws IOException {
        if (!registry.clear()) {
            throw new HttpRefusal(
                    409, "the registry is open, and keeps its images here: `panal registry stop` ends it");
        }
        JsonBodies.respondEmpty(call, 204);
    }
}
