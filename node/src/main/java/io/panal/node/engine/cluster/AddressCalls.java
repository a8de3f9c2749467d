package io.panal.node.engine.cluster;

import io.panal.core.api.ApiResult;
import io.panal.core.manager.addresses.AddressCandidates;
import io.panal.core.manager.addresses.IpAddresses;
import io.panal.core.manager.control.AddressControl;
import io.panal.core.manager.control.Command;
import io.panal.core.manager.control.Response;
import io.panal.core.model.MovingAddress;
import io.panal.core.model.Node;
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

/// Adds and removes moving addresses. Docker has no such requests.
public record AddressCalls(Swarm swarm, NodeProxies proxies) {
    private static final Duration TIMEOUT = Duration.ofSeconds(8);

    public record Options(List<String> constraints, String hook, boolean hookOnWorkers) {}

    public void routes(Router router) {
        router.on("POST", "/panal/addresses/{name}/create", this::add);
        router.on("DELETE", "/panal/addresses/{name}", this::remove);
    }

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

    private static String address(Call call) {
        return IpAddresses.normalizeUnicast(call.name("name")).orElse(call.name("name"));
    }

    private static void respond(Call call, Command command, Response response) throws IOException {
        var done = new ApiResult.HttpResult(204, Optional.empty());
        JsonBodies.respond(call, new ApiResult.Submit(command, _ -> done).toHttpResult(response));
    }
}
