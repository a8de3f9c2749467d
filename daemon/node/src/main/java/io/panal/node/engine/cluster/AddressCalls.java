package io.panal.node.engine.cluster;

import io.panal.api.address.IpAddresses;
import io.panal.api.model.MovingAddress;
import io.panal.api.model.Node;
import io.panal.core.engine.ApiResult;
import io.panal.core.manager.addresses.AddressCandidates;
import io.panal.core.manager.control.AddressControl;
import io.panal.core.manager.control.Command;
import io.panal.core.manager.control.Response;
import io.panal.core.store.View;
import io.panal.http.Call;
import io.panal.http.Router;
import io.panal.kernel.system.ParallelQueries;
import io.panal.kernel.time.Deadline;
import io.panal.node.engine.formats.JsonBodies;
import io.panal.node.swarm.NodeProxies;
import io.panal.node.swarm.Swarm;
import io.panal.proxy.keepalived.AddressProbe;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// Handles the endpoints that add and remove moving addresses, the virtual IPs that fail over between nodes.
/// Docker has no such endpoints.
public record AddressCalls(Swarm swarm, NodeProxies proxies) {
    /// The time limit for probing the nodes about a new moving address, and for awaiting the release of a removed
    /// address.
    private static final Duration TIMEOUT = Duration.ofSeconds(8);

    /// The request body for creating a moving address, which fails over between nodes.
    ///
    /// @param constraints the placement constraints for the nodes that may hold the address
    /// @param hook the name of a secret that describes a webhook, called by the node that takes the address over;
    ///     empty for none
    /// @param hookOnWorkers whether workers may receive that secret
    public record Options(List<String> constraints, String hook, boolean hookOnWorkers) {}

    /// Registers the create and delete endpoints under `/panal/addresses`.
    public void routes(Router router) {
        router.on("POST", "/panal/addresses/{name}/create", this::add);
        router.on("DELETE", "/panal/addresses/{name}", this::remove);
    }

    /// Creates a moving address, after probing the eligible nodes.
    private void add(Call call) throws IOException, InterruptedException {
        Options options = JsonBodies.read(call, Options.class);
        var requested = new MovingAddress(
                        address(call), options.constraints(), options.hook(), 0, options.hookOnWorkers())
                .withProtectedHook();
        View view = swarm.view();
        Optional<Response> refusal = AddressControl.validateAdd(requested, view);
        List<Node> candidates = refusal.isPresent() ? List.of() : AddressCandidates.of(requested, view);
        var found = AddressProbe.merge(
                ParallelQueries.queryAll(candidates, node -> () -> proxies.probe(node.id(), requested), TIMEOUT));
        refusal = refusal.or(() -> AddressProbe.findRejection(found, requested));
        var command = new Command.AddAddress(
                requested, found.map(AddressProbe::routerIds).orElse(List.of()));
        respond(call, command, refusal.isPresent() ? refusal.get() : swarm.submit(command));
    }

    /// Deletes a moving address, and waits briefly until no node reports the address.
    private void remove(Call call) throws IOException, InterruptedException {
        var command = new Command.RemoveAddress(address(call));
        Optional<Response> refusal = AddressControl.checkExists(command.address(), swarm.view());
        Response response = refusal.isPresent() ? refusal.get() : swarm.submit(command);
        Deadline end = Deadline.after(response instanceof Response.Done ? TIMEOUT : Duration.ZERO);
        while (!end.isOver() && AddressCandidates.isReported(command.address(), swarm.view())) {
            Thread.sleep(100);
        }
        respond(call, command, response);
    }

    /// Returns the IP address from the request path, normalized if valid.
    private static String address(Call call) {
        return IpAddresses.normalizeUnicast(call.name("name")).orElse(call.name("name"));
    }

    /// Sends the outcome of a cluster command as status 204 or an HTTP error.
    static void respond(Call call, Command command, Response response) throws IOException {
        var done = new ApiResult.HttpResult(204, Optional.empty());
        JsonBodies.respond(call, new ApiResult.Submit(command, _ -> done).toHttpResult(response));
    }
}
