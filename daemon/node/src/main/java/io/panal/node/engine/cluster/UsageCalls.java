package io.panal.node.engine.cluster;

import io.panal.api.codec.Codec;
import io.panal.api.model.Id;
import io.panal.api.model.Service;
import io.panal.core.access.Stacks;
import io.panal.core.engine.Lookup;
import io.panal.core.store.View;
import io.panal.gate.Caller;
import io.panal.http.Call;
import io.panal.http.HttpRefusal;
import io.panal.http.Router;
import io.panal.node.engine.formats.JsonBodies;
import io.panal.node.health.Diagnosis;
import io.panal.node.swarm.Swarm;
import io.panal.node.usage.SwarmUsage;
import io.panal.node.usage.UsageReport;
import java.io.IOException;
import java.util.Optional;

/// Handles `/panal/usage`, the last hour's CPU and memory usage of the swarm or of a `node`, `service` or `stack`.
/// Also reports the load of autoscaled services and the traffic of routes.
public record UsageCalls(Swarm swarm, SwarmUsage usage, Diagnosis.Source leader) {
    /// Registers the endpoints for resource usage, autoscaling status and HTTP traffic.
    public void routes(Router router) {
        router.on("GET", "/panal/usage", this::respondWithUsage);
        router.on("GET", "/panal/services/{id}/scaling", this::respondWithScalingStatus);
        router.on(
                "GET",
                "/panal/traffic",
                call -> JsonBodies.respondJson(
                        call, 200, leader.traffic(call.query().text("service"))));
    }

    /// Responds with a service's autoscaling status, or with 404 if the service is not autoscaled.
    private void respondWithScalingStatus(Call call) throws IOException, InterruptedException {
        Service service = Lookup.service(swarm.view(), call.name("id"));
        byte[] json = service.spec().scalePolicy().isEmpty() ? new byte[0] : leader.scaling(service.id());
        if (json.length == 0) {
            throw new HttpRefusal(
                    404,
                    "service %s does not scale by load".formatted(service.spec().name()));
        }
        call.exchange().respondJson(200, json);
    }

    /// Responds with the CPU and memory usage of the swarm, or of the requested node, service or stack.
    private void respondWithUsage(Call call) throws IOException, InterruptedException {
        View state = swarm.localView()
                .orElseThrow(() -> new HttpRefusal(503, "only a manager knows what the swarm uses: ask a manager"));
        var subject = new SwarmUsage.Subject(
                nonEmptyParameter(call, "node")
                        .map(name -> Lookup.node(state, name).id()),
                new UsageReport.Selector(
                        nonEmptyParameter(call, "service")
                                .map(name -> Lookup.service(state, name).id().value())
                                .orElse(""),
                        call.query().text("stack")));
        UsageReport.Selector question = subject.question();
        String stack = question.service().isEmpty()
                ? question.stack()
                : Stacks.of(state.services().require(new Id<>(question.service())), state);
        if (!question.equals(UsageReport.Selector.HOST)
                && Caller.current()
                        .nonAdminUser()
                        .filter(user -> !user.rights().canView(stack))
                        .isPresent()) {
            throw new HttpRefusal(404, "no such service or stack");
        }
        JsonBodies.respondJson(call, 200, Codec.JSON.parse(usage.usageJson(state, subject)));
    }

    private static Optional<String> nonEmptyParameter(Call call, String parameter) {
        return call.query().first(parameter).filter(name -> !name.isEmpty());
    }
}
