package io.panal.simulator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.panal.api.codec.Codec;
import io.panal.api.model.Cluster;
import io.panal.api.model.Problem;
import io.panal.api.model.SwarmBackupState.Attempt;
import io.panal.api.model.Volume;
import io.panal.api.volume.Repositories;
import io.panal.core.manager.control.Command;
import io.panal.core.manager.control.Response;
import io.panal.core.manager.control.VolumeRequest;
import io.panal.core.volume.StateBackupSchedule;
import io.panal.simulator.SimulatedRepository.Behaviour;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.node.ObjectNode;

/// Tests backups of volumes and of the cluster state in the simulator, and the problems reported to users.
class BackupsTest {
    private static final String ROWS = "rows,io.panal.backup.to=s3";
    private static final String SCHEDULED = ROWS + ",io.panal.backup.schedule=5 0 * * *";
    private static final String AUTHOR = "io.panal.backup.author";

    private final World world = new World(1);
    private final SimulatedSwarm swarm = SimulatedSwarm.of(world, 1, 1);
    private final VolumeUser user = new VolumeUser(swarm);
    private final SimulatedRepository repository = swarm.volumeInvariants().repository();

    @BeforeEach
    void createRepository() {
        user.createRepository();
    }

    private void deploy(String mount) {
        assertThat(user.submit(user.deployCommand(VolumeUser.spec("db", "db:1", 1, "", mount))))
                .isInstanceOf(Response.Done.class);
    }

    private String problems() {
        return String.join("; ", user.problems().stream().map(Problem::cause).toList());
    }

    /// Backs up the test volume with the specified size in bytes.
    ///
    /// @return the size that the leader's backup order names as plausible
    private long backUp(long bytes, boolean acceptsSize) {
        repository.resize(bytes);
        user.submit(new Command.ChangeVolume("rows", new VolumeRequest.BackUp(world.freshName(), "", acceptsSize)));
        return repository.snapshots().getLast().order().plausibleBytes();
    }

    private Cluster cluster() {
        return swarm.view().cluster().orElseThrow();
    }

    private Command update(Map<String, String> labels, Optional<Attempt> backup) {
        var keys = new Command.FreshKeys(new Cluster.JoinTokens("", ""), Optional.empty(), Optional.empty());
        return new Command.UpdateCluster(
                cluster().meta().version().index(), cluster().spec().withLabels(labels), keys, backup);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "WORKS,''",
        "FAILS,the last backup of volume rows failed.*",
        "HANGS,the backup of volume rows is overdue.*"
    })
    void aScheduleGivesABackupOrAProblem(Behaviour behaviour, String expected) {
        deploy(SCHEDULED);
        repository.changeBehaviour(behaviour);
        BackupInvariant.check(swarm);
        assertThat(problems()).matches(expected);
    }

    @Test
    void theInvariantFindsAScheduleThatTheLeaderHasLost() {
        deploy(ROWS);
        assertThatThrownBy(() -> BackupInvariant.check(swarm, List.of(VolumeUser.spec("db", "db:1", 1, "", SCHEDULED))))
                .hasMessageContaining("rows has neither");
    }

    @Test
    void theNodeLearnsWhichSnapshotIsProvenAndWhichHasFailedButALostCheckSaysNothing() {
        deploy(ROWS);
        String proven = backUpAndCheck(Behaviour.WORKS);
        backUpAndCheck(Behaviour.HANGS);
        SimulatedMachine owner = user.ownerOf("rows");
        user.submit(new Command.ChangeVolume("rows", new VolumeRequest.Cancel()));
        assertThat(user.volume("rows").backups().failedSnapshot()).isEmpty();
        String failed = backUpAndCheck(Behaviour.FAILS);
        backUpAndCheck(Behaviour.HANGS);
        user.submit(new Command.ChangeVolume("rows", new VolumeRequest.Cancel()));
        repository.changeBehaviour(Behaviour.WORKS);
        SimulatedMachine other = swarm.machines().get(1 - swarm.machines().indexOf(owner));
        // The simulator breaks some transfers off.
        for (int attempt = 0; attempt < 3 && !user.volume("rows").isOwnedBy(other.id()); attempt++) {
            user.submit(user.moveCommand("rows", other));
        }

        backUp(1000, false);

        assertThat(user.ownerOf("rows")).isEqualTo(other);
        assertThat(repository.snapshots().getLast().order().proven()).isEqualTo(proven);
        assertThat(repository.snapshots().getLast().order().failed()).isEqualTo(failed);
    }

    /// Makes a backup, begins a check that behaves as given, and returns the snapshot's ID.
    private String backUpAndCheck(Behaviour check) {
        repository.changeBehaviour(Behaviour.WORKS);
        backUp(1000, false);
        repository.changeBehaviour(check);
        user.submit(new Command.ChangeVolume("rows", new VolumeRequest.Verify(world.freshName(), "", "true")));
        return user.volume("rows").backups().lastGood().orElseThrow().result();
    }

    @Test
    void aFirstDumpIsComparedWithTheFilesBeforeIt() {
        deploy(ROWS);
        backUp(5_000_000, false);
        deploy(ROWS + ",io.panal.backup.dump=false | gzip");

        assertThat(backUp(20, false)).isEqualTo(5_000_000);
    }

    @Test
    void aShrunkenBackupStaysAProblemUntilItsSizeIsAccepted() {
        deploy(ROWS + ",io.panal.backup.dump=pg_dump");
        backUp(500_000_000, false);
        for (int count = 0; count < 3; count++) {
            assertThat(backUp(20, false)).isEqualTo(500_000_000);
            assertThat(problems()).contains("has 20 bytes instead of 500000000");
        }
        assertThat(backUp(20, true)).isZero();
        assertThat(backUp(20, false)).isEqualTo(20);
        assertThat(problems()).isEmpty();
    }

    @ParameterizedTest(name = "with a backup: {0}")
    @CsvSource({"true", "false"})
    void aCheckThatHangsOrCannotBeginIsOverdue(boolean hasBackup) {
        deploy(ROWS + ",io.panal.backup.verify=5 0 * * *");
        if (hasBackup) {
            backUp(20, false);
        }
        repository.changeBehaviour(Behaviour.HANGS);
        world.advance(Duration.ofMinutes(60));
        assertThat(problems()).isEmpty();
        world.advance(Duration.ofMinutes(10));
        assertThat(problems()).isEqualTo("the check of the backup of volume rows is overdue");
    }

    @ParameterizedTest(name = "{2} minutes after [{0}] [{1}]")
    @CsvSource(delimiter = '|', textBlock = """
            ''   | ''           | 6  | false | ''
            ''   | ''           | 11 | true  | ''
            ''   | ''           | 71 | true  | the backup of the swarm is overdue
            full | ''           | 6  | true  | the last backup of the swarm failed: full
            ''   | it lacks app | 6  | false | the swarm's state is saved, but it lacks app
            """)
    void onlyAFailedBackupOfTheStateIsRepeated(
            String error, String warning, int minutes, boolean isDue, String expected) {
        user.submit(update(
                Map.of("io.panal.backup.to", "s3", "io.panal.backup.schedule", "10 0 * * *"),
                Optional.of(new Attempt(world.now(), error, warning))));
        world.advance(Duration.ofMinutes(minutes));
        assertThat(StateBackupSchedule.dueSince(swarm.view(), world.now()).isPresent())
                .isEqualTo(isDue);
        assertThat(problems()).isEqualTo(expected);
    }

    @Test
    void aRestoredSwarmKeepsItsNameInTheLogOfThePreviousRelease() {
        Cluster restored = cluster().withBackups(cluster().backups().withAuthor("id.7"));
        ObjectNode stored = (ObjectNode) Codec.BINARY.parse(Codec.BINARY.write(restored));
        stored.remove("Backups");
        stored.withObject("/Spec/Labels")
                .put(AUTHOR, "id.7")
                .put("io.panal.backup.last", "1970-01-01T00:00:09Z")
                .put("io.panal.backup.error", "full");
        Cluster read = Codec.BINARY.read(Codec.BINARY.write(stored), Cluster.class);
        assertThat(Repositories.author(read)).isEqualTo("id.7");
        assertThat(read.backups().last()).contains(new Attempt(Instant.ofEpochSecond(9), "full", ""));
        assertThat(read.spec().labels()).isEmpty();
    }

    @Test
    void aRestoredSwarmKeepsItsNameInUpdatesFromThePreviousRelease() {
        assertThat(user.submit(update(Map.of(AUTHOR, "id.7"), Optional.empty())))
                .isInstanceOf(Response.Done.class);
        user.submit(update(Map.of(), Optional.empty()));
        assertThat(swarm.view().cluster().orElseThrow().backups().author()).isEqualTo("id.7");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ''               | 0a1b old ones stay | GOOD      | old ones stay
            full             | 0a1b               | FAILED    | ''
            it was cancelled | 0a1b               | CANCELLED | ''
            """)
    void anOutcomeOfThePreviousReleaseIsClassifiedWhenItIsRead(
            String error, String result, Volume.Ending ending, String warning) {
        byte[] stored = Codec.BINARY.write(Map.of("ID", "run", "At", Instant.EPOCH, "Error", error, "Result", result));
        assertThat(Codec.BINARY.read(stored, Volume.Outcome.class))
                .isEqualTo(new Volume.Outcome("run", Instant.EPOCH, ending, error, "0a1b", warning, Optional.empty()));
    }
}
