package io.panal.simulator;

import io.panal.api.codec.Codec;
import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.api.model.Volume;
import io.panal.api.request.Query;
import io.panal.client.engine.EngineTransport;
import io.panal.client.engine.Response;
import io.panal.client.engine.UnreachableException;
import io.panal.core.engine.ApiJson;
import io.panal.core.engine.ApiRequest;
import io.panal.core.engine.ApiResult;
import io.panal.core.engine.ClusterApi;
import io.panal.core.engine.SwarmStanding;
import io.panal.core.manager.control.Response.Done;
import io.panal.core.manager.control.Response.Unavailable;
import io.panal.core.manager.control.Responses;
import io.panal.core.manager.mounts.DataProbe;
import io.panal.core.store.View;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;

/// Serves the Engine API of a simulated machine to the command line. Each request runs the simulation until there
/// is a response.
final class SimulatedEngine implements EngineTransport {
    /// The Docker Engine API version in the response headers.
    private static final String API_VERSION = "1.41";
    /// Matches the API version at the start of a request path, such as `/v1.41`.
    private static final Pattern VERSION_PREFIX = Pattern.compile("^/v\\d+\\.\\d+");

    /// The error message for a request while the swarm has no leader.
    private static final String NO_LEADER =
            Responses.NO_LEADER instanceof Unavailable(String reason) ? reason : "no leader";

    /// The simulated cluster that executes the API requests.
    private final SimulatedSwarm swarm;
    /// The simulated host whose Engine API is served.
    private final SimulatedMachine machine;
    /// The production handler of the Engine API's swarm endpoints.
    private final ClusterApi api;

    SimulatedEngine(SimulatedSwarm swarm, SimulatedMachine machine) {
        this.swarm = swarm;
        this.machine = machine;
        this.api = new ClusterApi(swarm.world()::freshName, new SimulatedKeys(swarm.world()::freshName));
    }

    @Override
    public Response send(String method, String path, String headers, byte[] body) throws IOException {
        if (!machine.isUp()) {
            throw new UnreachableException(
                    "Cannot connect to the Docker daemon at tcp://%s:2375. Is the docker daemon running?"
                            .formatted(machine));
        }
        String plain = VERSION_PREFIX.matcher(path).replaceFirst("");
        int question = plain.indexOf('?');
        return respond(new ApiRequest(
                method,
                Query.decode(question < 0 ? plain : plain.substring(0, question)),
                Query.parse(question < 0 ? "" : plain.substring(question + 1)),
                new String(body, StandardCharsets.UTF_8),
                ""));
    }

    /// Handles an Engine API request, and runs the simulation until any resulting command has completed.
    private Response respond(ApiRequest request) {
        if (request.path().equals("/_ping")) {
            return response(200, "OK");
        }
        if (request.path().equals("/info")) {
            return json(200, info());
        }
        // A simulated node has no proxy to report on.
        if (request.path().equals("/panal/proxies")) {
            return json(200, List.of());
        }
        if (request.path().startsWith("/distribution/")) {
            return inspectDistribution(request.path().substring("/distribution/".length()));
        }
        Optional<SimulatedManagerRole> manager = swarm.managerOn(machine);
        if (manager.isEmpty()) {
            return response(api.handle(request, View.EMPTY, new SwarmStanding.Worker()));
        }
        if (request.path().equals("/swarm/init")) {
            return handleSwarmInit(request, manager.get());
        }
        if (!swarm.catchUp(manager.get())) {
            return json(500, Map.of("message", NO_LEADER));
        }
        ApiResult result = api.handle(request, manager.get().view(), swarm.standing(manager.get()));
        return result instanceof ApiResult.Submit submit
                ? response(submit.toHttpResult(swarm.await(manager.get(), submit.command())))
                : response(result);
    }

    /// Handles `/swarm/init` on an existing manager, where only `ForceNewCluster` can succeed.
    private Response handleSwarmInit(ApiRequest request, SimulatedManagerRole manager) {
        boolean isForced = Codec.JSON
                .parse(request.body().getBytes(StandardCharsets.UTF_8))
                .path("ForceNewCluster")
                .asBoolean();
        return isForced && swarm.forceNewCluster(manager) instanceof Done(String id, long _, List<String> _)
                ? json(200, id)
                : json(503, Map.of("message", "This node is already part of a swarm."));
    }

    /// Returns the body of `GET /info`, with the node's name and swarm status.
    private Map<String, Object> info() {
        Optional<SimulatedManagerRole> manager = swarm.managerOn(machine);
        Map<String, Object> swarmInfo = new TreeMap<>(Map.of(
                "NodeID",
                machine.id().value(),
                "NodeAddr",
                machine.address(),
                "LocalNodeState",
                "active",
                "ControlAvailable",
                manager.isPresent()));
        manager.flatMap(role -> role.view().cluster())
                .ifPresent(cluster -> swarmInfo.put("Cluster", ApiJson.cluster(cluster)));
        return Map.of("Name", machine.name(), "Swarm", swarmInfo);
    }

    /// Responds to `GET /distribution/NAME/json` with the image's simulated digest, or with status 404 if the pull
    /// is scripted to fail.
    private Response inspectDistribution(String name) {
        String image = name.substring(0, Math.max(0, name.lastIndexOf("/json")));
        return swarm.images()
                .pullErrorOf(image)
                .map(reason -> json(404, Map.of("message", reason)))
                .orElseGet(() -> json(
                        200,
                        Map.of("Descriptor", Map.of("digest", ImageBehaviour.digest(image)), "Platforms", List.of())));
    }

    /// Converts an API handler's result to an HTTP response.
    private Response response(ApiResult result) {
        return switch (result) {
            case ApiResult.HttpResult(int status, var body) ->
                body.map(tree -> json(status, tree)).orElseGet(() -> response(status, ""));
            case ApiResult.StreamedList listed -> response(listed.collect());
            case ApiResult.Timed timed ->
                response(timed.response().apply(swarm.world().now()));
            case ApiResult.Costly costly ->
                response(costly.response().apply(swarm.world().now()));
            case ApiResult.Probed probed -> response(probed.response().apply(probe(probed.probes())));
            case ApiResult.ForHost _ -> json(404, Map.of("message", "page not found"));
            case ApiResult.Submit submit -> throw new IllegalStateException("no response to: " + submit);
        };
    }

    /// Returns what the machines that are up have in the locations that they are asked for.
    private Map<Id<Node>, List<Volume.Content>> probe(Map<Id<Node>, List<DataProbe>> probes) {
        Map<Id<Node>, List<Volume.Content>> responses = new TreeMap<>();
        for (SimulatedMachine other : swarm.machines()) {
            if (other.isUp() && probes.containsKey(other.id())) {
                SimulatedVolumes disk = swarm.volumeInvariants().diskOf(other.id());
                responses.put(
                        other.id(),
                        probes.get(other.id()).stream()
                                .map(probe -> disk.contentOf(probe.location()))
                                .toList());
            }
        }
        return responses;
    }

    /// Builds an HTTP response with `value` as the JSON body.
    private static Response json(int status, Object value) {
        return response(status, new String(Codec.JSON.write(value), StandardCharsets.UTF_8));
    }

    /// Builds an HTTP response with the Engine API's version headers.
    private static Response response(int status, String body) {
        return new Response(
                status,
                Map.of("api-version", API_VERSION, "server", "Panal/simulated"),
                new ByteArrayInputStream(body.getBytes(StandardCharsets.UTF_8)));
    }

    @Override
    public void close() {}
}
