package io.panal.core.manager.scheduler;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.codec.Codec;
import io.panal.api.model.Id;
import io.panal.api.model.Meta;
import io.panal.api.model.Node;
import io.panal.api.model.PortConfig;
import io.panal.api.model.Revision;
import io.panal.api.model.Service;
import io.panal.api.model.ServiceSpec;
import io.panal.api.model.Task;
import io.panal.api.model.TaskSpec;
import io.panal.api.model.TaskState;
import io.panal.core.store.Batch;
import io.panal.core.store.Change;
import io.panal.core.store.View;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Verifies the reasons that [NodeSuitability] gives when a task does not fit on a node.
///
/// The node has 4 CPUs and 8 GiB, of which the service `db` uses 3 CPUs and 6.5 GiB. `db` also uses port 5432.
class NodeSuitabilityTest {
    private static final Instant NOW = Instant.parse("2026-01-01T00:00:00Z");
    private static final PortConfig PORT =
            new PortConfig("", PortConfig.Protocol.TCP, 5432, 5432, PortConfig.PublishMode.HOST);

    private static Node node() {
        return Node.create(new Id<>("a"), Node.Role.WORKER, "")
                .withSpec(new Node.NodeSpec("", Map.of("disk", "hdd"), Node.Role.WORKER, Node.Availability.ACTIVE))
                .markReady(
                        new Node.Description(
                                "a",
                                new TaskSpec.Platform("x86_64", "linux"),
                                new TaskSpec.Resources(4_000_000_000L, 8L << 30, List.of()),
                                new Node.Engine("28", Map.of(), List.of(new Node.Plugin("Volume", "local"))),
                                new Node.TlsInfo("", "", ""),
                                List.of()),
                        "10.9.9.9");
    }

    private static Service service(String name, TaskSpec task) {
        var spec = new ServiceSpec(
                name,
                Map.of(),
                task,
                ServiceSpec.Mode.REPLICATED_ONCE,
                Optional.empty(),
                Optional.empty(),
                List.of(),
                Optional.empty());
        return Service.create(new Id<>(name), spec, new Id<>(name), NOW);
    }

    private static TaskSpec task(String more) {
        return Codec.JSON.read(
                "{\"ContainerSpec\": {\"Image\": \"x\"}%s}".formatted(more).getBytes(StandardCharsets.UTF_8),
                TaskSpec.class);
    }

    private static Optional<String> unsuitabilityReason(Node node, String more, PortConfig... hostPorts) {
        TaskSpec db = task(", \"Resources\": {\"Reservations\": {\"NanoCPUs\": 3000000000, \"MemoryBytes\": %d}}"
                .formatted((13L << 30) / 2));
        TaskSpec web = task(more);
        Service webService = service("web", web);
        View view = View.EMPTY.after(new Batch(
                NOW,
                List.of(
                        new Change.Put(node),
                        new Change.Put(service("db", db)),
                        new Change.Put(webService),
                        new Change.Put(revision("db", db, PORT)),
                        new Change.Put(revision("web", web, hostPorts)),
                        new Change.Put(Task.create(
                                        new Id<>("db1"),
                                        new Task.Origin(new Id<>("db"), 1, new Id<>("db"), 0),
                                        TaskState.RUNNING,
                                        NOW)
                                .assignedTo(new Id<>("a"), NOW)))));
        return NodeSuitability.of(webService, view).getFirst().reason();
    }

    private static Revision revision(String service, TaskSpec spec, PortConfig... hostPorts) {
        return new Revision(new Id<>(service), Meta.UNSTAMPED, new Id<>(service), spec, List.of(hostPorts), "");
    }

    @ParameterizedTest(name = "{1}")
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            "Resources": {"Reservations": {"NanoCPUs": 1500000000}}        | needs 1.5 CPU, has 1 of 4 free
            "Resources": {"Reservations": {"MemoryBytes": 2147483648}}     | needs 2 GiB of memory, has 1.5 GiB of 8 GiB free
            "Resources": {"Reservations": {"GenericResources": [{"DiscreteResourceSpec": {"Kind": "gpu", "Value": 2}}]}} | needs 2 gpu, has 0 of 0 free
            "Placement": {"Constraints": ["node.labels.disk==ssd"]}        | does not meet node.labels.disk==ssd
            "Placement": {"Platforms": [{"OS": "linux", "Architecture": "arm64"}]} | is linux/x86_64, and the image is for linux/arm64
            """)
    void theFirstUnmetRequirementIsReportedWithItsValues(String expected, String reason) {
        assertThat(unsuitabilityReason(node(), ", " + expected)).contains(reason);
    }

    @Test
    void aPortInUseIsReportedWithItsService() {
        assertThat(unsuitabilityReason(node(), "", PORT)).contains("port 5432/tcp is taken by db");
    }

    @Test
    void anUnavailableNodeIsReportedWithTheReason() {
        assertThat(unsuitabilityReason(node().withState(Node.State.DOWN, "heartbeat failure"), ""))
                .contains("is down: heartbeat failure");
        assertThat(unsuitabilityReason(
                        node().withSpec(new Node.NodeSpec("", Map.of(), Node.Role.WORKER, Node.Availability.DRAIN)),
                        ""))
                .contains("takes no new tasks: its availability is drain");
    }

    @Test
    void aNodeWithRoomHasNoReason() {
        assertThat(unsuitabilityReason(node(), "")).isEmpty();
    }
}
