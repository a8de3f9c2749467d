package io.panal.core.manager.scheduler;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.codec.Codec;
import io.panal.api.model.Id;
import io.panal.api.model.Meta;
import io.panal.api.model.Node;
import io.panal.api.model.PortConfig;
import io.panal.api.model.Revision;
import io.panal.api.model.Service;
import io.panal.api.model.Task;
import io.panal.api.model.TaskSpec;
import io.panal.api.model.TaskState;
import io.panal.api.model.TaskStatus;
import io.panal.core.ClockJumps;
import io.panal.core.manager.turn.IdGenerator;
import io.panal.core.manager.turn.Limits;
import io.panal.core.manager.turn.Moment;
import io.panal.core.manager.turn.Turn;
import io.panal.core.store.Batch;
import io.panal.core.store.Change;
import io.panal.core.store.View;
import io.panal.core.volume.UnclaimedVolumes;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Verifies how the [Scheduler] places tasks: spreading, preferences, reservations, host ports, platforms and
/// nodes with recent failures.
class SchedulerTest {
    private static final Instant NOW = Instant.parse("2026-01-01T00:00:00Z");
    private static final long GIB = 1L << 30;

    private final List<Change> state = new ArrayList<>();

    private void addNode(String id, String rack) {
        addNode(id, rack, Node.Availability.ACTIVE);
    }

    private void addNode(String id, String rack, Node.Availability availability) {
        state.add(new Change.Put(Node.create(new Id<>(id), Node.Role.WORKER, "")
                .withSpec(new Node.NodeSpec("", Map.of("rack", rack), Node.Role.WORKER, availability))
                .markReady(
                        new Node.Description(
                                id,
                                new TaskSpec.Platform("x86_64", "linux"),
                                new TaskSpec.Resources(4_000_000_000L, 8 * GIB, List.of()),
                                new Node.Engine("28", Map.of(), List.of(new Node.Plugin("Volume", "local"))),
                                new Node.TlsInfo("", "", ""),
                                List.of()),
                        "10.9.9.9")));
    }

    private void addService(String name, String task, PortConfig... hostPorts) {
        TaskSpec spec = Codec.JSON.read(
                "{\"ContainerSpec\": {\"Image\": \"web:1\"}%s}".formatted(task).getBytes(StandardCharsets.UTF_8),
                TaskSpec.class);
        state.add(new Change.Put(
                new Revision(new Id<>(name), Meta.UNSTAMPED, new Id<>(name), spec, List.of(hostPorts), "")));
    }

    private static Task task(String service, int slot) {
        return Task.create(
                        new Id<>("%s%04d".formatted(service, slot)),
                        new Task.Origin(new Id<Service>(service), slot, new Id<>(service), 0),
                        TaskState.RUNNING,
                        NOW)
                .withAllocation(List.of(), NOW);
    }

    private void addPendingTasks(String service, int tasks) {
        for (int slot = 1; slot <= tasks; slot++) {
            state.add(new Change.Put(task(service, slot)));
        }
    }

    private void addAssignedTask(String service, int slot, String node) {
        state.add(new Change.Put(task(service, slot).assignedTo(new Id<>(node), NOW)));
    }

    private View runScheduler() {
        View view = View.EMPTY.after(new Batch(NOW, state));
        Turn turn = new Turn(view, new Moment(NOW, ClockJumps.NONE), new IdGenerator(1), Limits.DEFAULT);
        Scheduler.reconcile(turn, new TreeSet<>(), new UnclaimedVolumes());
        return turn.view();
    }

    /// Returns the number of a service's tasks on each node, as a string such as `a=2 b=1`.
    private static String tasksPerNode(View view, String service) {
        return view.tasksOf(new Id<>(service)).stream()
                .flatMap(task -> task.nodeId().stream())
                .collect(Collectors.groupingBy(Id::value, java.util.TreeMap::new, Collectors.counting()))
                .entrySet()
                .stream()
                .map(Object::toString)
                .collect(Collectors.joining(" "));
    }

    private static Optional<String> pendingReason(View view, String service) {
        return view.tasksOf(new Id<>(service)).stream()
                .map(task -> task.status().err())
                .filter(err -> !err.isEmpty())
                .findFirst();
    }

    @Test
    void nodesAreRankedByTheServicesTaskCountAndThenByTotalTaskCount() {
        addNode("a", "1");
        addNode("b", "1");
        addNode("c", "1");
        addService("other", "");
        addAssignedTask("other", 1, "a");
        addAssignedTask("other", 2, "a");
        addAssignedTask("other", 3, "b");
        addService("web", "");
        addPendingTasks("web", 4);

        assertThat(tasksPerNode(runScheduler(), "web")).isEqualTo("a=1 b=1 c=2");
    }

    @Test
    void aPreferenceBalancesOverItsLabel() {
        addNode("a", "1");
        addNode("b", "2");
        addNode("c", "2");
        addNode("d", "2");
        addService(
                "web",
                ", \"Placement\": {\"Preferences\": [{\"Spread\": {\"SpreadDescriptor\": \"node.labels.rack\"}}]}");
        addPendingTasks("web", 6);

        assertThat(tasksPerNode(runScheduler(), "web")).isEqualTo("a=3 b=1 c=1 d=1");
    }

    @Test
    void reservationsAreNeverExceeded() {
        addNode("a", "1");
        addNode("b", "1");
        addService("web", ", \"Resources\": {\"Reservations\": {\"MemoryBytes\": %d}}".formatted(3 * GIB));
        addPendingTasks("web", 5);

        View view = runScheduler();

        assertThat(tasksPerNode(view, "web")).isEqualTo("a=2 b=2");
        assertThat(pendingReason(view, "web")).contains("no suitable node (insufficient resources on 2 nodes)");
    }

    @Test
    void theMostFrequentReasonIsListedFirst() {
        addNode("a", "1", Node.Availability.PAUSE);
        addNode("b", "1");
        addNode("c", "1");
        addService("web", ", \"Placement\": {\"Constraints\": [\"node.labels.rack==2\"]}");
        addPendingTasks("web", 1);

        assertThat(pendingReason(runScheduler(), "web"))
                .contains("no suitable node (scheduling constraints not satisfied on 2 nodes;"
                        + " 1 node not available for new tasks)");
    }

    @Test
    void aHostPortIsTakenOnceOnEachNode() {
        addNode("a", "1");
        addNode("b", "1");
        addService("web", "", new PortConfig("", PortConfig.Protocol.TCP, 80, 8080, PortConfig.PublishMode.HOST));
        addPendingTasks("web", 3);

        View view = runScheduler();

        assertThat(tasksPerNode(view, "web")).isEqualTo("a=1 b=1");
        assertThat(pendingReason(view, "web")).contains("no suitable node (host-mode port already in use on 2 nodes)");
    }

    private static PortConfig hostPort(String name) {
        return new PortConfig(name, PortConfig.Protocol.TCP, 80, 8080, PortConfig.PublishMode.HOST);
    }

    @ParameterizedTest(name = "{1} beside {0}")
    @CsvSource({
        "@127.0.0.1, @127.0.0.2,  a=1",
        "@127.0.0.1, b@127.0.0.1, ''",
        "@127.0.0.1, all,         ''",
        "@0.0.0.0,   @127.0.0.1,  ''"
    })
    void aHostPortIsTakenOnceOnEachAddress(String running, String waiting, String placed) {
        addNode("a", "1");
        addService("old", "", hostPort(running));
        addAssignedTask("old", 1, "a");
        addService("web", "", hostPort(waiting));
        addPendingTasks("web", 1);

        assertThat(tasksPerNode(runScheduler(), "web")).isEqualTo(placed);
    }

    @Test
    void theNodeWithTheAddressOfAHostPortComesFirst() {
        addNode("a", "1");
        state.add(new Change.Put(Node.create(new Id<>("b"), Node.Role.WORKER, "")
                .markReady(
                        Codec.JSON.read(
                                "{\"Platform\":{},\"Resources\":{},\"Engine\":{},\"HostAddresses\":[\"192.0.2.7\"]}"
                                        .getBytes(StandardCharsets.UTF_8),
                                Node.Description.class),
                        "10.9.9.8")));
        addService("old", "");
        addAssignedTask("old", 1, "b");
        addService("web", "", hostPort("@192.0.2.7"));
        addPendingTasks("web", 1);

        assertThat(tasksPerNode(runScheduler(), "web")).isEqualTo("b=1");
    }

    @Test
    void noNodeTakesMoreReplicasThanAllowed() {
        addNode("a", "1");
        addNode("b", "1");
        addService("web", ", \"Placement\": {\"MaxReplicas\": 2}");
        addPendingTasks("web", 6);

        View view = runScheduler();

        assertThat(tasksPerNode(view, "web")).isEqualTo("a=2 b=2");
        assertThat(pendingReason(view, "web")).contains("no suitable node (max replicas per node limit exceed)");
    }

    @Test
    void anImageForAnotherPlatformFitsNowhere() {
        addNode("a", "1");
        addService("web", ", \"Placement\": {\"Platforms\": [{\"Architecture\": \"arm64\", \"OS\": \"linux\"}]}");
        addPendingTasks("web", 1);

        assertThat(pendingReason(runScheduler(), "web")).contains("no suitable node (unsupported platform on 1 node)");
    }

    @Test
    void aVolumesDriverMustBeOnTheNode() {
        addNode("a", "1");
        String mount = """
                {"Type": "volume", "Target": "/data", "VolumeOptions": {"DriverConfig": {"Name": "%s"}}}""";
        for (String driver : List.of("local", "nfs")) {
            state.add(new Change.Put(new Revision(
                    new Id<>(driver),
                    Meta.UNSTAMPED,
                    new Id<>(driver),
                    Codec.JSON.read(
                            "{\"ContainerSpec\": {\"Image\": \"web:1\", \"Mounts\": [%s]}}"
                                    .formatted(mount.formatted(driver))
                                    .getBytes(StandardCharsets.UTF_8),
                            TaskSpec.class),
                    List.of(),
                    "")));
            addPendingTasks(driver, 1);
        }

        View view = runScheduler();

        assertThat(tasksPerNode(view, "local")).isEqualTo("a=1");
        assertThat(pendingReason(view, "nfs")).contains("no suitable node (missing plugin on 1 node)");
    }

    @Test
    void aNodeWhereTheServiceFailedOftenIsTriedLast() {
        addNode("a", "1");
        addNode("b", "1");
        addService("web", "");
        addAssignedTask("web", 9, "b");
        for (int slot = 10; slot < 13; slot++) {
            state.add(new Change.Put(task("web", slot)
                    .assignedTo(new Id<>("a"), NOW)
                    .withDesiredState(TaskState.SHUTDOWN)
                    .withReportedStatus(TaskStatus.of(NOW, TaskState.FAILED, "started"))));
        }
        state.add(new Change.Put(task("web", 1)));

        assertThat(runScheduler().tasks().require(new Id<>("web0001")).nodeId()).contains(new Id<>("b"));
    }

    @Test
    void aNodeThatRejectedATaskWithABindMountOnceIsTriedLast() {
        addNode("a", "1");
        addNode("b", "1");
        TaskSpec spec = Codec.JSON.read("""
                {"ContainerSpec": {"Image": "web:1", "Mounts": [{"Type": "bind", "Source": "/a", "Target": "/a"}]}}
                """.getBytes(StandardCharsets.UTF_8), TaskSpec.class);
        state.add(new Change.Put(new Revision(new Id<>("web"), Meta.UNSTAMPED, new Id<>("web"), spec, List.of(), "")));
        addAssignedTask("web", 9, "b");
        state.add(new Change.Put(task("web", 10)
                .assignedTo(new Id<>("a"), NOW)
                .withDesiredState(TaskState.SHUTDOWN)
                .withReportedStatus(TaskStatus.of(NOW, TaskState.REJECTED, "preparing"))));
        state.add(new Change.Put(task("web", 1)));

        assertThat(runScheduler().tasks().require(new Id<>("web0001")).nodeId()).contains(new Id<>("b"));
    }

    @Test
    void withoutNodesThereIsNoSuitableNode() {
        addService("web", "");
        addPendingTasks("web", 1);

        assertThat(pendingReason(runScheduler(), "web")).contains("no suitable node");
    }
}
