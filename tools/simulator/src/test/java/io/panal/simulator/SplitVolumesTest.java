package io.panal.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.codec.Codec;
import io.panal.api.model.Deployment;
import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.api.model.ServiceSpec;
import io.panal.api.model.Task;
import io.panal.api.model.Volume;
import io.panal.core.manager.control.Command;
import io.panal.core.manager.mounts.DataLocation;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.node.ObjectNode;

/// Tests that the tasks which mount one named volume see the same files, unless a label says otherwise.
class SplitVolumesTest {
    private static final String WEB = "web: {image: web, volumes: ['uploads:/0'], deploy: {replicas: %d}}";
    private static final String TOGETHER = "labels: {io.panal.volume.writers: many}";
    private static final String APART = "labels: {io.panal.volume.pin: 'false'}";

    private final SimulatedSwarm swarm = SimulatedSwarm.of(new World(1), 1, 2);
    private final StackClient client = new StackClient(swarm, swarm.machines().getFirst());

    @BeforeEach
    void allowSeveralWriters() {
        swarm.volumeInvariants().markShared("shop_uploads");
    }

    private String deploy(int status, String services, String volume, String... options) {
        client.takeOutput();
        int ended = client.deploy("services: {%s}\nvolumes: {uploads: {%s}}".formatted(services, volume), options);
        String output = client.takeOutput();
        assertThat(ended).as(output).isEqualTo(status);
        return output;
    }

    private Stream<Task> liveTasks() {
        return swarm.view().tasks().all().stream().filter(Task::isLive);
    }

    private List<Id<Node>> nodesInUse() {
        return liveTasks().flatMap(task -> task.nodeId().stream()).distinct().toList();
    }

    /// Starts two replicas as the stock client does, and lets each write to its node's volume.
    private void startSplit() {
        ObjectNode spec = (ObjectNode) Codec.JSON.tree(
                VolumeUser.spec("shop_web", "web", 2, "", "shop_uploads,com.docker.stack.namespace=shop"));
        spec.putObject("Labels").put(Deployment.STACK, "shop");
        new VolumeUser(swarm)
                .submit(new Command.CreateService(new Id<>("web"), Codec.JSON.bind(spec, ServiceSpec.class), "")
                        .withDeployment(Deployment.ofId("run")));
        swarm.world().advance(Duration.ofMinutes(1));
        assertThat(nodesInUse())
                .hasSize(2)
                .allSatisfy(node -> swarm.volumeInvariants()
                        .diskOf(node)
                        .setContent(DataLocation.ofVolume("shop_uploads"), Volume.Content.FILLED));
    }

    @ParameterizedTest(name = "{0}")
    @ValueSource(
            strings = {
                "web: {image: web, volumes: ['uploads:/0'], deploy: {replicas: 2}}",
                "web: {image: web, volumes: ['uploads:/0'], scale: 2}",
                "web: {image: web, volumes: ['uploads:/0'], deploy: {replicas: 2, mode: replicated-job}}",
                "web: {image: web, volumes: ['uploads:/0'], scale: 2}, one: {image: one, volumes: ['uploads:/0']}"
            })
    void severalWritersAreRefusedUntilTheFileSaysWhereTheyRun(String services) {
        assertThat(deploy(1, services, "", "--dry-run")).contains("different files");
        assertThat(deploy(1, services, "", "--leave-data", "shop_uploads"))
                .contains("io.panal.volume.writers=many", "io.panal.volume.pin=false");
        assertThat(client.takeChanges()).isEmpty();

        deploy(0, services, TOGETHER, "--detach");
        swarm.world().advance(Duration.ofMinutes(1));
        assertThat(nodesInUse()).hasSize(1);
    }

    @ParameterizedTest(name = "{0} {1}")
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            'uploads:/0'    | replicas: 3  | labels: {io.panal.volume.pin: 'false'}
            'uploads:/0'    | replicas: 3  | name: 'uploads-{{.Task.Slot}}'
            'uploads:/0'    | replicas: 3  | name: 'uploads-{{.Node.ID}}'
            'uploads:/0'    | replicas: 3  | driver_opts: {type: nfs, o: addr=10.0.0.9, device: ':/a'}
            'uploads:/0'    | mode: global | ``
            'uploads:/0:ro' | replicas: 3  | ``
            """)
    void tasksWhoseVolumesAreMeantToBeApartOrAreSharedSpread(String mount, String deploy, String volume) {
        deploy(0, "web: {image: web, volumes: [%s], deploy: {%s}}".formatted(mount, deploy), volume);

        assertThat(nodesInUse()).hasSize(3);
    }

    @Test
    void aConstraintThatNamesOneNodeKeepsReplicasTogether() {
        deploy(
                0,
                "web: {image: web, volumes: ['uploads:/0'], deploy: {replicas: 2, placement: {constraints: [node.hostname==%s]}}}"
                        .formatted(swarm.machines().getLast().name()),
                "");
    }

    @ParameterizedTest(name = "{0}")
    @ValueSource(
            strings = {
                "writer: {image: writer, volumes: ['uploads:/0']}",
                "admin: {image: writer, volumes: ['uploads:/0']}",
                "writer: {image: writer, volumes: ['uploads:/0'], depends_on: [web]}",
                "writer: {image: writer, volumes: ['uploads:/0'], deploy: {update_config: {order: start-first}}}"
            })
    void readersRunWhereTheirWriterDoes(String writer) {
        deploy(0, "web: {image: web, volumes: ['uploads:/0:ro'], scale: 3}, " + writer, "");
        swarm.world().advance(Duration.ofMinutes(1));

        assertThat(nodesInUse()).hasSize(1);
    }

    @Test
    void readersJoinAWriterThatComesLater() {
        String readers = "web: {image: web, volumes: ['uploads:/0:ro'], scale: 3}";
        deploy(0, readers, "");

        deploy(0, readers + ", writer: {image: writer, volumes: ['uploads:/0']}", "");
        swarm.world().advance(Duration.ofMinutes(1));

        assertThat(nodesInUse()).hasSize(1);
    }

    @Test
    void readersRunWhereAScheduledJobWillWrite() {
        String file = """
                services: {web: {image: web, volumes: ['uploads:/0:ro'], scale: 3}}
                jobs: {export: {image: export, volumes: ['uploads:/0'], triggers: {schedule: ['*/5 * * * *']}}}
                volumes: {uploads: {}}
                """;
        assertThat(client.deploy(file)).as(client.takeOutput()).isZero();
        swarm.world().advance(Duration.ofMinutes(7));

        assertThat(nodesInUse())
                .containsExactly(swarm.view()
                        .volumeNamed("shop_uploads")
                        .flatMap(Volume::owner)
                        .orElseThrow());
    }

    @Test
    void theCommandsOfAServiceRefuseToo() {
        String mount = "type=volume,source=uploads,target=/data";
        assertThat(client.expect(1, "service create --name a --replicas 2 --mount %s web".formatted(mount)))
                .contains("different files");

        client.expect(0, "service create -d --name a --replicas 0 --mount %s web".formatted(mount));
        assertThat(client.expect(1, "service scale a=2")).contains("different files");
        assertThat(client.expect(1, "service update --replicas 2 a")).contains("different files");
        assertThat(client.expect(
                        1, "service update --label-add io.panal.scale.max=3 --label-add io.panal.scale.cpu=1 a"))
                .contains("io.panal.volume.writers=many");

        client.expect(0, "service create -d --name b --replicas 2 web");
        assertThat(client.expect(1, "service update --mount-add %s b".formatted(mount)))
                .contains("different files");
    }

    @Test
    void aStackThatRunsSplitGoesOnAndKeepsItsNodesWhenTheFileSaysSo() {
        startSplit();
        List<Task> tasks = liveTasks().toList();
        List<Id<Node>> nodes = nodesInUse();

        assertThat(new VolumeUser(swarm).problems()).singleElement().asString().contains("WARNING", "shop_uploads");
        assertThat(deploy(1, WEB.formatted(2), "")).contains("each node has its own");
        assertThat(liveTasks()).containsExactlyElementsOf(tasks);
        client.expect(0, "service update --env-add A=1 shop_web");

        deploy(0, WEB.formatted(2), APART);
        assertThat(nodesInUse()).containsExactlyInAnyOrderElementsOf(nodes);
        assertThat(new VolumeUser(swarm).problems()).isEmpty();
    }

    @Test
    void aStackThatRunsSplitComesTogetherOnlyAfterItsUserHasChosenTheFiles() {
        startSplit();
        String scale = "service scale --leave-data shop_uploads shop_web=1";

        assertThat(deploy(1, WEB.formatted(2), TOGETHER)).contains("docker cp", "panal " + scale);
        assertThat(deploy(1, WEB.formatted(1), "")).contains("panal " + scale);
        assertThat(client.expect(1, "service scale shop_web=1")).contains("add --leave-data shop_uploads");
        assertThat(client.takeChanges()).isEmpty();

        List<Id<Node>> first = liveTasks()
                .filter(task -> task.origin().slot() == 1)
                .flatMap(task -> task.nodeId().stream())
                .toList();
        client.expect(0, scale);
        deploy(0, WEB.formatted(2), TOGETHER);
        assertThat(nodesInUse()).isEqualTo(first);
    }
}
