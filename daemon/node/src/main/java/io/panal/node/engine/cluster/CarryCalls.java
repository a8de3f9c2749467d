package io.panal.node.engine.cluster;

import io.panal.api.codec.Codec;
import io.panal.api.model.Node;
import io.panal.api.request.ApiRefusal;
import io.panal.containers.specification.Volumes;
import io.panal.core.engine.Lookup;
import io.panal.core.manager.control.Command;
import io.panal.core.manager.control.Response;
import io.panal.core.manager.control.VolumeRequest;
import io.panal.core.store.View;
import io.panal.core.volume.UncarriedVolumes;
import io.panal.http.Call;
import io.panal.http.HttpRefusal;
import io.panal.http.Router;
import io.panal.kernel.system.Interrupts;
import io.panal.kernel.system.ParallelQueries;
import io.panal.kernel.time.Deadline;
import io.panal.node.swarm.Swarm;
import io.panal.volumes.docker.CarryResult;
import io.panal.volumes.docker.VolumeCarrier;
import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.stream.IntStream;

/// Serves the HTTP routes that list Docker's volumes and hand a volume over between Docker and Panal on the same
/// server.
///
/// A manager forwards requests to any node; other daemons respond only for the local server.
public record CarryCalls(VolumeCarrier local, Swarm swarm) {
    /// The time limit for a node to list or hand over Docker's volumes.
    private static final Duration NODE_TIMEOUT = Duration.ofSeconds(45);
    /// The time limit for the leader to record a volume handover between Docker and Panal.
    private static final Duration LEADER_TIMEOUT = Duration.ofSeconds(30);
    /// The pause between attempts to record a volume handover at the leader.
    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

    /// Registers `GET /panal/docker/volumes` and `POST /panal/volumes/{name}/carry`.
    public void routes(Router router) {
        router.on(
                        "GET",
                        "/panal/docker/volumes",
                        call -> respond(call, Interrupts.callOrFail(this::list, "context canceled")))
                .on(
                        "POST",
                        "/panal/volumes/{name}/carry",
                        call -> respond(call, Interrupts.callOrFail(() -> carry(call), "context canceled")));
    }

    /// Sends the body as JSON with status 200.
    private static void respond(Call call, Object body) throws IOException {
        call.exchange().respondJson(200, Codec.JSON.write(body));
    }

    /// Lists dockerd's volumes and containers per node: for all nodes on a manager, otherwise for this server.
    private List<Object> list() throws IOException, InterruptedException {
        if (swarm.localView().isEmpty()) {
            return List.of(toNodeJson("", "", local.respond(Optional.empty()), List.of()));
        }
        View view = swarm.view();
        List<Node> nodes = view.nodes().all().stream()
                .sorted(Comparator.comparing(Node::hostname))
                .toList();
        List<VolumeCarrier.Response> responses = callNodes(nodes, Optional.empty());
        return IntStream.range(0, nodes.size())
                .mapToObj(i -> toNodeJson(
                        nodes.get(i).id().value(),
                        nodes.get(i).hostname(),
                        responses.get(i),
                        listGuests(view, nodes.get(i))))
                .toList();
    }

    /// Lists the name and network of a node's standalone containers on Panal's overlays. A migration back to
    /// Docker would disconnect these containers.
    private static List<?> listGuests(View view, Node node) {
        return view.guestsOn(node.id()).stream()
                .map(guest -> Map.of(
                        "Name",
                                guest.attachment().aliases().stream()
                                        .findFirst()
                                        .orElse(guest.container()),
                        "Networks",
                                view
                                        .networks()
                                        .find(guest.network())
                                        .map(network -> network.spec().name())
                                        .stream()
                                        .toList()))
                .toList();
    }

    /// Builds one node's JSON entry for the listing of Docker's volumes and containers.
    ///
    /// @param guests the node's standalone containers on Panal's overlays
    private static Object toNodeJson(String id, String hostname, VolumeCarrier.Response response, List<?> guests) {
        return Map.of(
                "NodeID", id,
                "Hostname", hostname,
                "Volumes", response.volumes(),
                "Containers", response.containers(),
                "Guests", guests,
                "KnowsUsers", response.knowsUsers(),
                "Error", response.error());
    }

    /// Sends a volume handover between Docker and Panal to the nodes in parallel. An empty request only lists
    /// Docker's volumes.
    private List<VolumeCarrier.Response> callNodes(List<Node> nodes, Optional<VolumeCarrier.Carry> request)
            throws InterruptedException {
        return ParallelQueries.<Node, VolumeCarrier.Response>queryAll(
                        nodes, node -> () -> callNode(node, request), NODE_TIMEOUT)
                .stream()
                .map(response -> response.state() == Future.State.SUCCESS
                        ? response.resultNow()
                        : VolumeCarrier.Response.ofError("the node does not respond: repeat the command"))
                .toList();
    }

    /// Asks a node to hand a volume over between Docker and Panal. An empty request only lists Docker's volumes.
    private VolumeCarrier.Response callNode(Node node, Optional<VolumeCarrier.Carry> request)
            throws InterruptedException {
        try {
            return node.isDown()
                    ? VolumeCarrier.Response.ofError("the node is down: try again when it is back")
                    : swarm.askCarrier(node.id(), request);
        } catch (IOException failed) {
            return VolumeCarrier.Response.ofError(
                    "the node does not respond (%s): repeat the command".formatted(failed.getMessage()));
        }
    }

    /// Hands the requested volume over from Docker to Panal or back, and returns the response body.
    private Object carry(Call call) throws IOException, InterruptedException {
        String name = call.name("name");
        String newName = call.query().text("as");
        var carry = new VolumeCarrier.Carry(
                name, newName.isEmpty() ? name : newName, call.query().isSet("back"));
        String node = call.query().text("node");
        CarryResult result = node.isEmpty() ? local.respond(Optional.of(carry)).result() : carryOnNode(node, carry);
        if (result instanceof CarryResult.Failed(String reason)) {
            throw new HttpRefusal(409, "could not carry volume %s: %s".formatted(name, reason));
        }
        return Map.of("IsChanged", result instanceof CarryResult.Carried);
    }

    /// Hands a volume over between Docker and Panal on the named node, and records the handover in the cluster
    /// state.
    private CarryResult carryOnNode(String name, VolumeCarrier.Carry carry) throws IOException, InterruptedException {
        View view = swarm.view();
        Node node;
        try {
            node = Lookup.node(view, name);
        } catch (ApiRefusal refusal) {
            throw new HttpRefusal(refusal.status(), String.valueOf(refusal.getMessage()));
        }
        Optional<String> reason = UncarriedVolumes.pinnedElsewhere(carry.nameInPanal(), node.id(), view);
        if (reason.isPresent()) {
            return new CarryResult.Failed(reason.get());
        }
        CarryResult result =
                callNodes(List.of(node), Optional.of(carry)).getFirst().result();
        if (!(result instanceof CarryResult.Failed) && !Volumes.isAnonymous(carry.nameInPanal())) {
            awaitLeader(new Command.ChangeVolume(
                    carry.nameInPanal(), new VolumeRequest.Carried(node.id(), carry.isBack())));
        }
        return result;
    }

    /// Waits up to 30 s until the leader has recorded a volume handover between Docker and Panal, so that a
    /// deployment can follow at once.
    ///
    /// The outcome is ignored: the handover is already done, and a swarm with older nodes rejects the command.
    private void awaitLeader(Command command) throws IOException, InterruptedException {
        Deadline end = Deadline.after(LEADER_TIMEOUT);
        while (swarm.submit(command) instanceof Response.Conflict && !end.isOver()) {
            Thread.sleep(POLL_INTERVAL);
        }
    }
}
