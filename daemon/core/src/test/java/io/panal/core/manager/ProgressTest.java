package io.panal.core.manager;

import static io.panal.core.manager.FakeCluster.replicatedSpec;
import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.codec.Codec;
import io.panal.api.model.Config;
import io.panal.api.model.Id;
import io.panal.api.model.Meta;
import io.panal.api.model.Network;
import io.panal.api.model.Node;
import io.panal.api.model.Problem;
import io.panal.api.model.Revision;
import io.panal.api.model.Service;
import io.panal.api.model.ServiceSpec;
import io.panal.api.model.SpecLimits;
import io.panal.api.model.Stored;
import io.panal.api.model.Task;
import io.panal.core.health.Observation;
import io.panal.core.health.Problems;
import io.panal.core.manager.control.Command;
import io.panal.core.manager.control.Response;
import io.panal.core.store.Batch;
import io.panal.core.store.Change;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Verifies that oversized changes and orders stop only their service, and that a standstill is a problem.
class ProgressTest {
    private static final Id<Node> WORKER = new Id<>("node1");

    private final FakeCluster cluster = FakeCluster.of(1);

    private static <T> T read(String json, Class<T> type) {
        return Codec.JSON.read(json.replace('\'', '"').getBytes(StandardCharsets.UTF_8), type);
    }

    private static ServiceSpec withPorts(String name, String image, int count) {
        return withPorts(name, image, count, "ingress");
    }

    private static ServiceSpec withPorts(String name, String image, int count, String mode) {
        String ports = IntStream.range(10_000, 10_000 + count)
                .mapToObj(port ->
                        "{\"Protocol\": \"udp\", \"TargetPort\": %1$d, \"PublishedPort\": %1$d, \"PublishMode\": \"%2$s\"}"
                                .formatted(port, mode))
                .collect(Collectors.joining(","));
        return replicatedSpec(name, 1, image, ", \"EndpointSpec\": {\"Ports\": [%s]}".formatted(ports));
    }

    private List<String> causes() {
        var observation = new Observation(
                cluster.view,
                FakeCluster.MANAGER,
                cluster.now,
                Duration.ZERO,
                cluster.quarantined,
                Map.of(),
                cluster.standstill);
        return Problems.of(observation).stream().map(Problem::cause).toList();
    }

    /// Stores objects without the leader's knowledge or checks.
    private void store(Stored<?>... objects) {
        cluster.view = cluster.settle()
                .view
                .after(new Batch(
                        cluster.now,
                        Stream.of(objects).<Change>map(Change.Put::new).toList()));
    }

    private Id<Service> store(ServiceSpec spec) {
        Service service = Service.create(new Id<>(spec.name()), spec, new Id<>("of-" + spec.name()), cluster.now);
        store(
                service,
                new Revision(service.revision(), Meta.UNSTAMPED, service.id(), spec.taskTemplate(), List.of(), ""));
        return service.id();
    }

    private void electLeader() {
        cluster.startNewTerm();
        cluster.changeLeader();
        cluster.advance(Duration.ofSeconds(2));
    }

    private void runWorkerOn(String release) {
        Node.Description was = cluster.nodes.get(WORKER).description;
        var engine =
                new Node.Engine(release, was.engine().labels(), was.engine().plugins());
        cluster.reconnectWithDescription(
                WORKER,
                new Node.Description(
                        was.hostname(), was.platform(), was.resources(), engine, was.tlsInfo(), List.of()));
        cluster.settle();
    }

    @Test
    void ownChangesThatAreTooLargeOnlyTogetherSetTheirServiceAsideAndBlameNoNode() {
        cluster.entryBytesMax = 50_000;
        Id<Service> media = store(withPorts("media", "web:1", 1_000));
        electLeader();

        Id<Service> web = cluster.create(replicatedSpec("web", 4, "web:1"));
        cluster.advance(Duration.ofSeconds(130));

        assertThat(cluster.runningTasks(web)).hasSize(4);
        assertThat(cluster.quarantined).containsOnlyKeys(media);
        assertThat(causes()).singleElement().asString().contains("service media is set aside");
        assertThat(cluster.effects).noneMatch(ManagerEffect.EndSession.class::isInstance);
    }

    @Test
    void aLogThatCommitsNothingIsAProblemUntilItCommitsAgain() {
        Id<Service> web = cluster.create(replicatedSpec("web", 2, "web:1"));
        cluster.settle();
        cluster.refusal = "the disk is full";
        cluster.reconnectWithDescription(WORKER, FakeNode.description("renamed", Map.of()));
        for (int step = 0; step < 160; step++) {
            cluster.now = cluster.now.plusMillis(200);
            cluster.nodes
                    .values()
                    .forEach(node -> cluster.deliver(new ManagerEvent.HeartbeatReceived(node.id, node.session)));
        }
        assertThat(causes()).singleElement().asString().contains("makes no progress", "the disk is full");

        cluster.refusal = "";
        cluster.advance(Duration.ofSeconds(5));
        assertThat(causes()).noneMatch(cause -> cause.contains("progress"));
        assertThat(cluster.view.nodes().require(WORKER).hostname()).isEqualTo("renamed");
        assertThat(cluster.runningTasks(web)).hasSize(2);
    }

    @Test
    void workThatTheLeaderLeavesUndoneIsAProblemWhateverTheCause() {
        store(replicatedSpec("web", 1, "web:1"));
        assertThat(causes()).isEmpty();

        cluster.now = cluster.now.plusSeconds(31);

        assertThat(causes()).anyMatch(cause -> cause.contains("makes no progress") && cause.contains("service web"));
    }

    @Test
    void aRangeThatThePreviousReleaseRunsKeepsItsTaskAndCanBeUpdatedAfterTheUpgrade() {
        runWorkerOn("0.4.0");
        Id<Service> turn = cluster.create(withPorts("turn", "web:1", 16_384));
        List<Task> before = cluster.settle().runningTasks(turn);
        electLeader();
        runWorkerOn("0.4.0");

        assertThat(cluster.update(turn, withPorts("turn", "web:2", 16_384)))
                .asString()
                .contains("service turn", "until all nodes run Panal 0.5.0");
        assertThat(cluster.log).allMatch(batch -> Codec.BINARY.write(batch).length <= cluster.entryBytesMax);
        runWorkerOn("0.5.0");
        assertThat(cluster.runningTasks(turn))
                .extracting(Task::id)
                .containsExactly(before.getFirst().id());
        assertThat(cluster.update(turn, withPorts("turn", "web:2", 16_384))).isInstanceOf(Response.Done.class);
    }

    @Test
    void theLargestRangeInHostModeCanBeUpdated() {
        Id<Service> turn = cluster.create(withPorts("turn", "web:1", SpecLimits.PORTS_MAX, "host"));
        cluster.settle();

        assertThat(cluster.update(turn, withPorts("turn", "web:2", SpecLimits.PORTS_MAX, "host")))
                .isInstanceOf(Response.Done.class);

        assertThat(cluster.advance(Duration.ofSeconds(10)).runningTasks(turn))
                .extracting(task -> FakeCluster.image(task, cluster.view))
                .containsExactly("web:2");
        assertThat(causes()).isEmpty();
    }

    @Test
    void aStoredSpecAboveTheLimitRunsAndCanBeScaledButNotGrow() {
        String labels = ", \"Labels\": {\"a\": \"%s\"}";
        Id<Service> web = store(replicatedSpec("web", 1, "web:1", labels.formatted("x".repeat(600_000))));
        electLeader();

        assertThat(cluster.update(web, replicatedSpec("web", 3, "web:10", labels.formatted("x".repeat(600_000)))))
                .isInstanceOf(Response.Done.class);
        assertThat(cluster.advance(Duration.ofSeconds(20)).runningTasks(web)).hasSize(3);
        assertThat(cluster.update(web, replicatedSpec("web", 3, "web:10", labels.formatted("x".repeat(610_000)))))
                .asString()
                .contains("limit of 500KiB");
    }

    @Test
    void networksAndNodesKeepRoomForTheLeadersChanges() {
        Map<String, String> labels = Map.of("a", "x".repeat(1_500_000));
        Node node = cluster.view.nodes().require(WORKER);
        String network = "{'Name': 'net', 'Driver': 'overlay', 'Labels': {'a': '%s'}}".formatted(labels.get("a"));

        assertThat(cluster.submit(new Command.CreateNetwork(new Id<>("net"), read(network, Network.NetworkSpec.class))))
                .asString()
                .contains("network net is too large");
        var spec = new Node.NodeSpec("", labels, Node.Role.WORKER, Node.Availability.ACTIVE);
        assertThat(cluster.submit(
                        new Command.UpdateNode(WORKER, node.meta().version().index(), spec)))
                .asString()
                .contains("node node1 is too large");
    }

    /// Returns a service for the worker with 24 configs of its own, which take 32 MB in its orders.
    private ServiceSpec withConfigs(String name) {
        String data = "eHh4".repeat(341_000);
        Config.ConfigSpec template = read("{'Name': 'x', 'Data': '%s'}".formatted(data), Config.ConfigSpec.class);
        String files = IntStream.range(0, 24)
                .mapToObj(number -> name + number)
                .map(config -> {
                    var spec = new Config.ConfigSpec(config, Map.of(), template.data(), template.templating());
                    cluster.submit(new Command.CreateConfig(new Id<>(config), spec));
                    return "{'ConfigID': '%1$s', 'ConfigName': '%1$s', 'File': {'Name': '%1$s'}}".formatted(config);
                })
                .collect(Collectors.joining(","));
        String json =
                "{'Name': '%s', 'Mode': {'Replicated': {'Replicas': 1}}, 'TaskTemplate': {'Placement': {'Constraints': ['node.id==node1']}, 'ContainerSpec': {'Image': 'web:1', 'Configs': [%s]}}}";
        return read(json.formatted(name, files), ServiceSpec.class);
    }

    @Test
    void aNodeGetsNoTaskThatWouldMakeItsOrdersTooLargeForTheLink() {
        Id<Service> first = cluster.create(withConfigs("a"));
        Id<Service> second = cluster.create(withConfigs("b"));
        Id<Service> small = cluster.create(FakeCluster.globalSpec("small", "web:1"));
        cluster.settle();

        assertThat(cluster.runningTasks(first)).hasSize(1);
        assertThat(cluster.runningTasks(small)).hasSize(2);
        Task waiting = cluster.liveTasks(second).getFirst();
        assertThat(waiting.status().err()).contains("no daemon memory for more secrets");

        Task third =
                cluster.settle().liveTasks(cluster.create(withConfigs("c"))).getFirst();
        store(waiting.assignedTo(WORKER, cluster.now), third.assignedTo(WORKER, cluster.now));
        assertThat(causes()).anyMatch(cause -> cause.contains("too large for one message"));
    }
}
