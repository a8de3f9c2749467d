package io.panal.node.engine.cluster;

import io.panal.core.model.Cluster.ClusterSpec;
import io.panal.core.model.Id;
import io.panal.core.model.Node;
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

/// `/panal/registry`: this node's part of the swarm's own registry. Docker has no such request; a label of the swarm
/// enables the registry.
public final class SwarmRegistryCalls {
    private static final Duration TIMEOUT = Duration.ofSeconds(15);

    private final SwarmRegistry registry;
    private final Swarm swarm;

    public SwarmRegistryCalls(SwarmRegistry registry, Swarm swarm) {
        this.registry = registry;
        this.swarm = swarm;
    }

    public void routes(Router router) {
        router.on("GET", "/panal/registry", this::respondWithStatus).on("DELETE", "/panal/registry", this::clear);
    }

    /// With `keeper`, waits until this node knows that the registry's images are kept on this node; an empty
    /// `keeper` means that there is no registry.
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

    private SwarmRegistry.Status awaitStatus(Optional<String> expectedKeeper) throws IOException, InterruptedException {
        Optional<Id<Node>> keeper = expectedKeeper.filter(id -> !id.isEmpty()).map(Id::new);
        SwarmRegistry.Status status = registry.await(
                now -> now.isKnown() && (expectedKeeper.isEmpty() || now.keeper().equals(keeper)), TIMEOUT);
        if (!status.isKnown()) {
            throw new HttpRefusal(
                    503,
                    "the swarm's registry opens on this node once a leader responds: `docker info` shows the node's state");
        }
        return status;
    }

    private void clear(Call call) throws IOException {
        if (!registry.clear()) {
            throw new HttpRefusal(
                    409, "the registry is open, and keeps its images here: `panal registry stop` ends it");
        }
        JsonBodies.respondEmpty(call, 204);
    }
}
