package io.panal.core.manager;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.codec.Codec;
import io.panal.api.model.Id;
import io.panal.api.model.Network;
import io.panal.api.model.Node;
import io.panal.api.model.PortConfig;
import io.panal.api.model.ServiceSpec;
import io.panal.api.model.Task;
import io.panal.api.model.TaskState;
import io.panal.api.model.TaskStatus;
import io.panal.core.agent.Report;
import io.panal.core.manager.control.Command;
import io.panal.core.manager.control.GuestControl;
import io.panal.core.manager.control.Response;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Verifies the guarantees of `docs/reference/security.md` about a worker that an attacker controls.
class CompromisedWorkerTest {
    private static final Id<Node> HONEST = new Id<>("node1");
    private static final Id<Node> HOSTILE = new Id<>("node2");

    private final FakeCluster cluster = FakeCluster.of(2);
    private Task honestTask;

    @BeforeEach
    void deploy() {
        createNetwork("closed", false);
        createNetwork("open", true);
        var service = cluster.create(Codec.JSON.read("""
                {"Name": "db", "TaskTemplate": {"ContainerSpec": {"Image": "db:1"}, "Networks": [{"Target": "closed"}],
                 "Placement": {"Constraints": ["node.id==node1"]}}}
                """.getBytes(StandardCharsets.UTF_8), ServiceSpec.class));
        honestTask = cluster.settle().runningTasks(service).getFirst();
    }

    private void createNetwork(String name, boolean attachable) {
        var ipam = new Network.Ipam(
                "", Map.of(), List.of(Network.Subnet.of(attachable ? "10.7.0.0/16" : "10.8.0.0/24", "", "")));
        cluster.submit(new Command.CreateNetwork(
                new Id<>(name),
                new Network.NetworkSpec(
                        name,
                        Map.of(),
                        "overlay",
                        Map.of("encrypted", ""),
                        false,
                        attachable,
                        false,
                        false,
                        Optional.of(ipam))));
    }

    private static Command attach(String id, Id<Node> node, String network) {
        return new Command.HostGuest(new Id<>(id), node, id, network, List.of(id), "");
    }

    private void report(Id<Node> node, Task task, TaskStatus status) {
        cluster.deliver(new ManagerEvent.Reported(
                node, cluster.nodes.get(node).session, List.of(new Report(task.id(), status))));
        cluster.settle();
    }

    @Test
    void aWorkerGetsNoNetworkThatItDoesNotUse() {
        assertThat(cluster.submit(attach("spy", HOSTILE, "closed"))).isInstanceOf(Response.Denied.class);
        cluster.settle();

        assertThat(cluster.nodes.get(HONEST).lastOrders.orElseThrow().network().overlays())
                .anyMatch(overlay -> overlay.encrypted());
        assertThat(cluster.nodes.get(HOSTILE).lastOrders.orElseThrow().network().overlays())
                .noneMatch(overlay -> overlay.encrypted());
    }

    @Test
    void reportsAboutAnotherNodesTaskAreIgnored() {
        TaskStatus failed = TaskStatus.of(cluster.now, TaskState.FAILED, "forged");

        report(HOSTILE, honestTask, failed);
        assertThat(cluster.view.tasks().require(honestTask.id()).status().state())
                .isEqualTo(TaskState.RUNNING);

        report(HONEST, honestTask, failed);
        assertThat(cluster.view.tasks().require(honestTask.id()).status().state())
                .isEqualTo(TaskState.FAILED);
    }

    @Test
    void aWorkerCannotReplaceAnotherNodesContainer() {
        cluster.submit(attach("guest", HONEST, "open"));

        assertThat(cluster.submit(attach("guest", HOSTILE, "open"))).isInstanceOf(Response.Conflict.class);
        assertThat(cluster.view.guests().require(new Id<>("guest")).node()).isEqualTo(HONEST);
    }

    @Test
    void aWorkerCannotFillTheStateWithContainers() {
        cluster.submitConcurrently(IntStream.rangeClosed(0, GuestControl.GUESTS_PER_NODE)
                .mapToObj(number -> attach("guest" + number, HOSTILE, "open"))
                .toList());

        assertThat(cluster.view.guests().size()).isEqualTo(GuestControl.GUESTS_PER_NODE);
        assertThat(cluster.submit(attach("other", HONEST, "open"))).isInstanceOf(Response.Done.class);
    }

    @Test
    void aWorkerCannotFillTheStateWithContainerNames() {
        List<String> names = Collections.nCopies(200, "a");
        cluster.submitConcurrently(IntStream.range(0, 250)
                .<Command>mapToObj(number ->
                        new Command.HostGuest(new Id<>("guest" + number), HOSTILE, "c" + number, "open", names, ""))
                .toList());

        assertThat(cluster.view.guests().size()).isBetween(100, 200);
        assertThat(cluster.submit(attach("other", HONEST, "open"))).isInstanceOf(Response.Done.class);
    }

    @Test
    void aWorkerCannotFillTheStateWithUnrequestedPorts() {
        PortConfig port = Codec.JSON.read("{\"TargetPort\": 80}".getBytes(StandardCharsets.UTF_8), PortConfig.class);

        report(
                HONEST,
                honestTask,
                TaskStatus.of(cluster.now, TaskState.RUNNING, "many").withPorts(Collections.nCopies(10_000, port)));

        TaskStatus stored = cluster.view.tasks().require(honestTask.id()).status();
        assertThat(stored.message()).isEqualTo("many");
        assertThat(stored.portStatus().ports()).isEmpty();
    }
}
