package io.panal.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.api.model.Task;
import io.panal.core.manager.control.Command;
import io.panal.core.manager.control.Response;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests the user-visible behaviour of pinned volumes, which bind a task to the node with the data. The simulated
/// swarm has three workers and a drained manager.
class PinnedVolumesTest {
    private final SimulatedSwarm swarm = SimulatedSwarm.of(new World(1), 1, 3);
    private final VolumeUser user = new VolumeUser(swarm);

    @BeforeEach
    void keepTasksOffTheManager() {
        user.submit(user.availabilityCommand(swarm.machines().getFirst(), Node.Availability.DRAIN));
    }

    private Response deploy(String name, int replicas, String... mounts) {
        return user.submit(user.deployCommand(VolumeUser.spec(name, "db:1", replicas, "", mounts)));
    }

    private SimulatedMachine otherThan(SimulatedMachine one) {
        return swarm.machines().stream()
                .skip(1)
                .filter(machine -> !machine.equals(one))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void aTaskWaitsForItsVolumesNodeAndReturnsToIt() {
        deploy("db", 1, "rows");
        SimulatedMachine owner = user.ownerOf("rows");

        swarm.crash(owner);
        swarm.world().advance(Duration.ofMinutes(1));
        assertThat(user.placements("db"))
                .singleElement()
                .asString()
                .startsWith("volume rows is on %s, which is down".formatted(owner.name()))
                .contains("panal volume forget rows");

        swarm.restart(owner);
        user.submit(user.availabilityCommand(owner, Node.Availability.DRAIN));
        assertThat(user.placements("db"))
                .singleElement()
                .asString()
                .contains("which is drained: make the node active", "panal volume move rows NODE");

        user.submit(user.availabilityCommand(owner, Node.Availability.ACTIVE));
        assertThat(user.placements("db")).containsExactly(owner.name());
    }

    @Test
    void anUpdateStaysOnTheNodeAndStopsFirst() {
        assertThat(((Response.Done) deploy("db", 1, "rows")).warnings())
                .singleElement()
                .asString()
                .contains("stop-first");
        Task before = user.liveTasks("db").getFirst();

        user.submit(user.deployCommand(VolumeUser.spec("db", "db:2", 1, "", "rows")));

        assertThat(user.liveTasks("db")).singleElement().isNotEqualTo(before);
        assertThat(user.placements("db")).containsExactly(user.ownerOf("rows").name());
    }

    @Test
    void aVolumeWithManyWritersIsUpdatedStartFirst() {
        String mount = "files,io.panal.volume.writers=many";
        swarm.volumeInvariants().markShared("files");
        deploy("web", 1, mount);

        swarm.await(swarm.managers().getFirst(), user.deployCommand(VolumeUser.spec("web", "db:2", 1, "", mount)));

        assertThat(user.liveTasks("web")).hasSize(2);
        swarm.world().advance(Duration.ofMinutes(1));
        assertThat(user.placements("web")).containsExactly(user.ownerOf("files").name());
    }

    @Test
    void scalingDownWarnsIfASlotThatStaysCannotRun() {
        deploy("db", 3, "rows-{{.Task.Slot}}");
        swarm.crash(user.ownerOf("rows-1"));
        swarm.world().advance(Duration.ofMinutes(1));

        assertThat(deploy("db", 1, "rows-{{.Task.Slot}}").toString()).contains("one that stays cannot run", "rows-1");
    }

    @Test
    void servicesThatShareAVolumeRunAndMoveTogetherWhateverTheirRestartPolicy() {
        swarm.volumeInvariants().markShared("files");
        deploy("db", 1, "rows", "files");
        user.submit(user.deployCommand(VolumeUser.spec(
                "indexer", "db:1", 1, "\"RestartPolicy\": {\"Condition\": \"none\"}", "files", "index")));
        SimulatedMachine target = otherThan(user.ownerOf("rows"));
        assertThat(user.placements("indexer")).isEqualTo(user.placements("db"));

        user.submit(user.moveCommand("rows", target));

        assertThat(Stream.of("rows", "files", "index").map(user::ownerOf)).containsOnly(target);
        assertThat(user.placements("indexer")).isEqualTo(user.placements("db")).containsExactly(target.name());
    }

    @Test
    void aDrainMovesAVolumeThatAllowsItAndTheTaskRunsWhileItIsCopied() {
        deploy("db", 1, "rows,io.panal.volume.move=drain");
        SimulatedMachine source = user.ownerOf("rows");

        swarm.await(swarm.managers().getFirst(), user.availabilityCommand(source, Node.Availability.DRAIN));
        assertThat(user.volume("rows").transfer()).isPresent();
        assertThat(user.placements("db")).containsExactly(source.name());

        swarm.world().advance(Duration.ofMinutes(3));
        assertThat(user.placements("db"))
                .containsExactly(user.ownerOf("rows").name())
                .doesNotContain(source.name());
    }

    @Test
    void eachSlotHasItsOwnVolumeAndTheLastSlotsGoFirst() {
        deploy("db", 3, "rows-{{.Task.Slot}}");
        List<String> places = user.placements("db");
        assertThat(places).doesNotHaveDuplicates();

        deploy("db", 1, "rows-{{.Task.Slot}}");
        assertThat(user.placements("db")).containsExactly(user.ownerOf("rows-1").name());
        deploy("db", 3, "rows-{{.Task.Slot}}");
        assertThat(user.placements("db")).isEqualTo(places);
    }

    @ParameterizedTest(name = "{0} replicas with {1}")
    @CsvSource(delimiter = '|', textBlock = """
            3 | cache
            1 | cache,io.panal.volume.pin=false
            1 | cache-{{.Node.ID}}
            1 | cache-{{.Task.ID}}
            """)
    void otherVolumesStayAsInDocker(int replicas, String mount) {
        deploy("web", replicas, mount);

        assertThat(user.placements("web"))
                .hasSize(replicas)
                .doesNotHaveDuplicates()
                .allMatch(place -> place.contains("worker"));
        assertThat(swarm.view().volumes().all()).isEmpty();
    }

    @Test
    void aServiceThatIsScaledDownToOneTaskIsPinnedWhereItRuns() {
        deploy("web", 3, "files");
        deploy("web", 1, "files");

        assertThat(user.placements("web")).containsExactly(user.ownerOf("files").name());
        assertThat(deploy("web", 2, "files"))
                .isInstanceOf(Response.Refused.class)
                .asString()
                .contains("io.panal.volume.writers=many");
    }

    @Test
    void abandonedDataIsNotUsedWhenItsNodeReturns() {
        deploy("db", 1, "rows");
        SimulatedMachine lost = user.ownerOf("rows");
        swarm.crash(lost);
        swarm.world().advance(Duration.ofMinutes(1));
        assertThat(user.submit(new Command.RemoveNode(lost.id(), false)).toString())
                .contains("has the data of volume rows", "--force");

        user.submit(user.forget(user.volume("rows")));
        swarm.restart(lost);
        swarm.world().advance(Duration.ofMinutes(1));

        assertThat(user.placements("db"))
                .containsExactly(user.ownerOf("rows").name())
                .doesNotContain(lost.name());
        assertThat(user.volume("rows").nodes()).hasSize(1);
    }

    @Test
    void aSecondMoveAndANodeThatDoesNotSuitAreRefused() {
        user.submit(user.deployCommand(VolumeUser.spec(
                "db",
                "db:1",
                1,
                "\"Placement\": {\"Constraints\": [\"node.hostname!=docker-swarm-worker-3\"]}",
                "rows")));
        SimulatedMachine target = otherThan(user.ownerOf("rows"));

        assertThat(user.submit(user.moveCommand("rows", swarm.machines().getLast()))
                        .toString())
                .contains("does not meet node.hostname!=");
        assertThat(swarm.await(swarm.managers().getFirst(), user.moveCommand("rows", target)))
                .isInstanceOf(Response.Done.class);
        assertThat(user.submit(user.moveCommand("rows", target)).toString()).contains("is moving to " + target.name());
    }

    @ParameterizedTest(name = "{1}")
    @CsvSource(delimiter = '|', textBlock = """
            1 | io.panal.volume.mov=drain                             | did you mean io.panal.volume.move?
            1 | io.panal.volume.move=always                           | write never or drain
            1 | io.panal.backup.schedule=@daily                       | it needs the label io.panal.backup.to
            1 | io.panal.backup.schedule=often,io.panal.backup.to=s3  | is not a schedule
            1 | io.panal.backup.to=s3                                 | secret s3, the repository for backups, does not exist
            1 | io.panal.backup.by=dump                               | needs a command
            1 | io.panal.backup.keep=last=0                           | write a number above 0
            2 | io.panal.backup.schedule=@daily,io.panal.backup.to=s3 | only a pinned volume is backed up
            """)
    void volumeLabelsThatCannotBeHonouredAreRejected(int replicas, String labels, String reason) {
        assertThat(deploy("db", replicas, "rows," + labels))
                .isInstanceOfSatisfying(
                        Response.Refused.class,
                        refused -> assertThat(refused.why()).contains(reason));
    }

    @Test
    void aScheduledBackupMissedWhileItsNodeWasDownRunsLater() {
        user.createRepository();
        deploy("db", 1, "rows,io.panal.backup.schedule=10 0 * * *,io.panal.backup.to=s3");
        SimulatedMachine owner = user.ownerOf("rows");
        swarm.crash(owner);
        swarm.world().advance(Duration.ofMinutes(12));
        assertThat(user.volume("rows").backups().current()).isEmpty();

        swarm.restart(owner);
        swarm.world().advance(Duration.ofSeconds(10));

        assertThat(user.volume("rows").backups().lastGood()).isPresent();
        assertThat(user.submit(new Command.RemoveSecret(new Id<>("secret"))).toString())
                .contains("in use by the following service: db");
    }
}
