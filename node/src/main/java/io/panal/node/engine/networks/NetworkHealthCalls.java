package io.panal.node.engine.networks;

import io.panal.core.api.Filters;
import io.panal.core.api.Lookup;
import io.panal.core.health.Problems;
import io.panal.core.model.Id;
import io.panal.core.model.Node;
import io.panal.core.store.View;
import io.panal.http.Call;
import io.panal.http.HttpRefusal;
import io.panal.http.Router;
import io.panal.kernel.system.ParallelQueries;
import io.panal.network.plan.Deviation;
import io.panal.node.engine.formats.JsonBodies;
import io.panal.node.host.ContainerNetworks;
import io.panal.node.host.HostFacts;
import io.panal.node.host.NetworkHealth;
import io.panal.node.swarm.NodeNetworks;
import io.panal.node.swarm.Swarm;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/// `/panal/network`: checks and repairs the kernels' network state. Docker has no such request.
///
/// A manager asks all nodes at the same time; any other node reports only about itself. With
/// `compare=false` the answer has no nodes.
public final class NetworkHealthCalls {
    /// For all nodes together; nodes that have not answered by then are reported as unreachable.
    private static final Duration TIMEOUT = Duration.ofSeconds(25);

    private final ContainerNetworks local;
    private final Swarm swarm;
    private final NodeNetworks others;

    public NetworkHealthCalls(ContainerNetworks local, Swarm swarm, NodeNetworks others) {
        this.local = local;
        this.swarm = swarm;
        this.others = others;
    }

    public void routes(Router router) {
        router.on("GET", "/panal/network", call -> checkNodes(call, false))
                .on("POST", "/panal/network/repair", call -> checkNodes(call, true));
    }

    /// A node, and the question to it.
    private record NodeCheck(String id, String hostname, Callable<NetworkHealth> check) {}

    private void checkNodes(Call call, boolean repair) throws IOException, InterruptedException {
        List<String> requested = Filters.of(call.query(), List.of("node")).all("node");
        // Uses this manager's own copy, because the check is most useful when there is no leader.
        Optional<View> state = swarm.localView();
        ObjectNode response = JsonBodies.object();
        response.put("Scope", state.isPresent() ? "swarm" : "node");
        ArrayNode nodes = response.putArray("Nodes");
        List<NodeCheck> checks =
                state.isPresent() ? swarmChecks(state.get(), requested, repair) : List.of(localCheck(requested, repair));
        checks = call.query().text("compare").equals("false") ? List.of() : checks;
        List<Future<NetworkHealth>> responses = ParallelQueries.queryAll(checks, NodeCheck::check, TIMEOUT);
        Map<String, String> cutOff = state.map(Problems::dataPathFailures).orElse(Map.of());
        for (int i = 0; i < checks.size(); i++) {
            ObjectNode node = nodes.addObject();
            putNodeResult(node, checks.get(i), responses.get(i));
            Optional.ofNullable(cutOff.get(checks.get(i).id())).ifPresent(node.withArrayProperty("Problems")::add);
        }
        if (local.isOpenRouter()) {
            response.put("OpenRouter", true);
        }
        JsonBodies.respondJson(call, 200, response);
    }

    private List<NodeCheck> swarmChecks(View state, List<String> requested, boolean repair) {
        List<Node> nodes = new ArrayList<>();
        for (String name : requested) {
            nodes.add(
                    Lookup.node(state, name.equals("self") ? swarm.membership().nodeId() : name));
        }
        Id<Node> self = new Id<>(swarm.membership().nodeId());
        return (requested.isEmpty() ? state.nodes().all() : nodes)
                .stream()
                        .distinct()
                        .map(node -> new NodeCheck(
                                node.id().value(),
                                node.hostname(),
                                () -> node.id().equals(self) ? local.health(repair) : others.examine(node, repair)))
                        .toList();
    }

    private NodeCheck localCheck(List<String> requested, boolean repair) throws IOException {
        String id = swarm.membership().nodeId();
        String hostname = HostFacts.read().hostname();
        List<String> names = List.of("self", id, hostname);
        for (String name : requested) {
            if (!names.contains(name)) {
                throw new HttpRefusal(
                        503, "only a manager can check node %s: run this command on a manager".formatted(name));
            }
        }
        return new NodeCheck(id, hostname, () -> local.health(repair));
    }

    private static void putNodeResult(ObjectNode node, NodeCheck check, Future<NetworkHealth> response)
            throws IOException, InterruptedException {
        node.put("ID", check.id()).put("Hostname", check.hostname());
        NetworkHealth health = new NetworkHealth(List.of(), List.of());
        String error = "";
        try {
            if (response.isCancelled()) {
                error = "it has not responded for %d s".formatted(TIMEOUT.toSeconds());
            } else {
                health = response.get();
            }
        } catch (ExecutionException failed) {
            Throwable cause = failed.getCause();
            error = String.valueOf(cause == null ? failed.getMessage() : cause.getMessage());
        }
        node.put("Error", error);
        ArrayNode differences = node.putArray("Differences");
        for (Deviation deviation : health.differences()) {
            differences
                    .addObject()
                    .put("Where", deviation.where())
                    .put("What", deviation.what())
                    .put("Found", deviation.found())
                    .put("Wanted", deviation.wanted());
        }
        ArrayNode problems = node.putArray("Problems");
        health.problems().forEach(problems::add);
    }
}
