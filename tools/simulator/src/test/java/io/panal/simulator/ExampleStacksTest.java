package io.panal.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.model.Service;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Tests that each stack in `examples/stacks` can be deployed, updated and removed on a simulated swarm.
class ExampleStacksTest {
    private static final String VARIABLES = "--env-file=src/test/resources/compose/examples.env";

    private final SimulatedSwarm swarm = SimulatedSwarm.of(new World(1), 3, 1);
    private final StackClient client = new StackClient(swarm, swarm.machines().getFirst());

    static List<Path> stacks() throws IOException {
        try (Stream<Path> files = Files.list(Path.of("../..", "examples", "stacks"))) {
            return files.sorted().toList();
        }
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("stacks")
    void isDeployedUpdatedAndRemoved(Path stack) throws IOException {
        for (String label : List.of("forge=true", "queue=true", "database=primary")) {
            client.panal("node", "update", "--label-add", label, "docker-swarm-worker-1");
        }
        // The image alone determines whether a simulated task exits, so the only job gets a separate image.
        swarm.images().configure("job", new ImageBehaviour.Script.Exits(0, Duration.ofSeconds(1)));
        String file = Files.readString(stack).replaceFirst("(queues:\\s+image: )\\S+", "$1job:1");

        assertThat(deploy(file)).contains("POST /services/create");
        assertThat(deploy(file.replaceAll("(?m)^ +image: \\S+", "$0-next")))
                .hasSameSizeAs(swarm.view().services().all());

        assertThat(client.panal("stack", "rm", "shop")).as(client.takeOutput()).isZero();
        swarm.settle();
        assertThat(swarm.view().tasks().all()).isEmpty();
    }

    /// Deploys a compose file twice, and asserts that the second deployment finds everything running and changes
    /// nothing.
    ///
    /// @return the mutating requests of the first deployment
    private List<String> deploy(String file) {
        assertThat(client.deploy(file, VARIABLES, "--detach"))
                .as(client.takeOutput())
                .isZero();
        List<String> changes = client.takeChanges();
        while (swarm.view().services().all().stream().anyMatch(ExampleStacksTest::isUpdating)) {
            assertThat(swarm.world().now()).isBefore(World.BEGINNING.plus(Duration.ofMinutes(10)));
            swarm.world().advance(Duration.ofSeconds(5));
        }
        assertThat(client.deploy(file, VARIABLES)).as(client.takeOutput()).isZero();
        assertThat(client.takeChanges()).isEmpty();
        return changes;
    }

    private static boolean isUpdating(Service service) {
        return service.updateStatus()
                .filter(update -> update.completedAt().isEmpty())
                .isPresent();
    }
}
