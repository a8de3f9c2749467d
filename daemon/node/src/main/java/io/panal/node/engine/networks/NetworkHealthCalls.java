package io.panal.node.engine.networks;

import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.core.engine.Filters;
import io.panal.core.engine.Lookup;
import io.panal.core.health.Problems;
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

/// Handles `/panal/network`, which checks and repairs the network state in the nodes' kernels. Docker has no such
/// request.
///
/// A manager queries all nodes in parallel; any other node checks only the local host. With `compare=false`, the
/// response lists no nodes.
public final class NetworkHealthCalls {
    /// The timeout for querying all nodes together. A node that has not responded by then is reported as
    /// unreachable.
    private static final Duration TIMEOUT = Duration.ofSeconds(25);

    /// Checks and repairs this host's kernel network state.
    private final ContainerNetworks local;
    private final Swarm swarm;
    /// Runs the network check on other nodes.
    private final NodeNetworks others;

    /// Creates the handlers of the network check.
    ///
    /// @param others the client that runs the check on other nodes
    public NetworkHealthCalls(ContainerNetworks local, Swarm swarm, NodeNetworks others) {
        this.local = local;
        this.swarm = swarm;
        this.others = others;
    }

    /// Registers the handlers of `GET /panal/network` and `POST /panal/network/repair`.
    public void routes(Router router) {
        router.on("GET", "/panal/network", call -> checkNodes(call, false))
                .on("POST", "/panal/network/repair", call -> checkNodes(call, true));
    }

    /// A node to examine, with the call that checks the node's network state.
    private record NodeCheck(String id, String hostname, Callable<NetworkHealth> check) {}

    /// Compares the nodes' kernel network state with the desired state, optionally repairs the state, and responds
    /// with the differences.
    private void checkNodes(Call call, boolean repair) throws IOException, InterruptedException {
        List<String> requested = Filters.of(call.query(), List.of("node")).all("node");
        // Uses this manager's own copy, because the check is most useful when there is no leader.
        Optional<View> state = swarm.localView();
        ObjectNode response = JsonBodies.object();
        response.put("Scope", state.isPresent() ? "swarm" : "node");
        ArrayNode nodes = response.putArray("Nodes");
        List<NodeCheck> checks = state.isPresent()
                ? swarmChecks(state.get(), requested, repair)
                : List.of(localCheck(requested, repair));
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

    /// Returns a check for each requested node, or for all nodes if the list is empty.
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

    /// Returns the check of this node, and rejects a request for any other node.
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

    /// Writes the outcome of a node's network check into the JSON: differences, problems or an error.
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
