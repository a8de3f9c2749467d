package io.panal.core.engine;

import io.panal.api.codec.Codec;
import io.panal.api.model.Cluster;
import io.panal.api.model.Id;
import io.panal.api.model.Meta;
import io.panal.api.model.Network;
import io.panal.api.model.Node;
import io.panal.api.model.Revision;
import io.panal.api.model.Service;
import io.panal.api.model.Stored;
import io.panal.api.model.Task;
import io.panal.api.model.TaskSpec;
import io.panal.api.model.TaskState;
import io.panal.api.model.TaskStatus;
import io.panal.api.request.Query;
import io.panal.core.manager.control.Command;
import io.panal.core.store.Batch;
import io.panal.core.store.Change;
import io.panal.core.store.View;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// A test fixture with the state of a small swarm: a manager, a worker, a network, and the service `web` as
/// requested by the docker client.
final class Swarm {
    static final Instant NOW = Instant.parse("2026-11-22T13:37:21.781572723Z");
    static final Id<Node> MANAGER = new Id<>("4t8t0u62f0ss68jjh81hqh1xn");
    static final Id<Node> WORKER = new Id<>("uu5fsn7v0stccbljqk1zxzj2y");
    static final SwarmStanding.Manager STANDING = new SwarmStanding.Manager(MANAGER, Optional.of(MANAGER));
    static final String SPEC = """
            {"Name": "web", "Labels": {"a": "b"}, "TaskTemplate": {"ContainerSpec": {"Image": "reg:5000/web:1", \
            "Init": false, "DNSConfig": {}}, "Resources": {"Limits": {}, "Reservations": {}}, "ForceUpdate": 0}, \
            "Mode": {"Replicated": {}}, "EndpointSpec": {"Mode": "vip"}}""";

    private Swarm() {}

    static View view() {
        var api = new ClusterApi(() -> "m2pvvvr5pe89fft5yqj7874at", new FakeKeys());
        var created = (ApiResult.Submit) api.handle(
                new ApiRequest("POST", "/services/create", Query.parse(""), SPEC, ""), viewWithoutService(), STANDING);
        var command = (Command.CreateService) created.command();
        var revision = new Id<Revision>("r1");
        return withObjects(
                viewWithoutService(),
                new Revision(
                        revision, Meta.UNSTAMPED, command.id(), command.spec().taskTemplate(), List.of(), ""),
                Service.create(command.id(), command.spec(), revision, Instant.EPOCH),
                task("lru3iqjhxemd9rzo9x4ajtms7", command.id(), revision, TaskState.RUNNING),
                task("mjvqf5btmejhh8tfq99sbio8t", command.id(), new Id<>("r0"), TaskState.SHUTDOWN));
    }

    private static Task task(String id, Id<Service> service, Id<Revision> revision, TaskState state) {
        return Task.create(
                        new Id<>(id),
                        new Task.Origin(service, 1, revision, 0),
                        state == TaskState.RUNNING ? TaskState.RUNNING : TaskState.SHUTDOWN,
                        NOW)
                .assignedTo(WORKER, NOW)
                .withReportedStatus(TaskStatus.of(NOW, state, "started"));
    }

    static View viewWithoutService() {
        return withObjects(
                View.EMPTY,
                new Cluster(
                        new Id<>("zqegs45hm7s1qvzfvzszhbghc"),
                        Meta.UNSTAMPED,
                        Cluster.ClusterSpec.DEFAULT,
                        new Cluster.RootCa(
                                "PEM",
                                "KEY",
                                new Cluster.JoinTokens("SWMTKN-1-digest-worker", "SWMTKN-1-digest-manager"),
                                new Node.TlsInfo("PEM", "subject", "key"),
                                Optional.empty(),
                                ""),
                        new Cluster.Addressing(List.of(), 24, 4789),
                        Optional.empty()),
                Node.create(MANAGER, Node.Role.MANAGER, "192.168.66.100")
                        .markReady(description("docker-swarm-manager-1"), "192.168.66.100")
                        .withManagerAddress("192.168.66.100:2377"),
                Node.create(WORKER, Node.Role.WORKER, "192.168.66.103")
                        .markReady(description("docker-swarm-worker-1"), "192.168.66.103"),
                Network.create(
                                new Id<>("p8q0lecq33k3tzoc94ujxxwrr"),
                                Codec.JSON.read(
                                        "{\"Name\": \"ov1\", \"Driver\": \"overlay\"}".getBytes(StandardCharsets.UTF_8),
                                        Network.NetworkSpec.class))
                        .withAllocation(new Network.Allocation(
                                4098, List.of(Network.Subnet.of("10.0.2.0/24", "", "10.0.2.1")))));
    }

    private static Node.Description description(String hostname) {
        return new Node.Description(
                hostname,
                new TaskSpec.Platform("x86_64", "linux"),
                new TaskSpec.Resources(2_000_000_000L, 25_276_514_304L, List.of()),
                new Node.Engine("0.1.0", Map.of("zone", "a"), List.of(new Node.Plugin("Network", "overlay"))),
                new Node.TlsInfo("PEM", "subject", "key"),
                List.of());
    }

    static View withObjects(View view, Stored<?>... objects) {
        return view.after(new Batch(
                NOW,
                Arrays.<Stored<?>>stream(objects).<Change>map(Change.Put::new).toList()));
    }
}
