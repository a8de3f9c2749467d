package io.panal.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.model.Node;
import io.panal.api.model.Problem;
import io.panal.api.model.RemedyAction;
import io.panal.api.model.Standby;
import io.panal.core.manager.control.Command;
import io.panal.core.volume.VolumeClaims;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests the user-visible behaviour of standbys (a volume's replica on another node) and of manual and automatic
/// failover.
class StandbysTest {
    private static final String MANUAL = "rows,io.panal.volume.standby=60s";
    private static final String AUTO = MANUAL + ",io.panal.volume.takeover=auto";
    private static final String WORKERS = "\"Placement\": {\"Constraints\": [\"node.role==worker\"]}";

    private final SimulatedSwarm swarm = SimulatedSwarm.of(new World(1), 3, 3);
    private final VolumeUser user = new VolumeUser(swarm);
    private final StackClient client = new StackClient(swarm, swarm.machines().getFirst());

    private String deploy(String... mounts) {
        return user.submit(user.deployCommand(VolumeUser.spec("db", "db", 1, WORKERS, mounts)))
                .toString();
    }

    private SimulatedMachine standby() {
        Standby standby = user.volume("rows").standby().orElseThrow();
        return swarm.machines().stream()
                .filter(machine -> machine.id().equals(standby.node()))
                .findFirst()
                .orElseThrow();
    }

    private String name(SimulatedMachine machine) {
        return swarm.view().nodes().require(machine.id()).hostname();
    }

    private void advanceSeconds(int seconds) {
        swarm.world().advance(Duration.ofSeconds(seconds));
    }

    private String panal(int status, String words) {
        int ended = client.panal(words.split(" "));
        String printed = client.takeOutput();
        assertThat(ended).as(printed).isEqualTo(status);
        return printed;
    }

    private String problems() {
        return user.problems().stream()
                .map(problem -> problem.severity().name() + " " + problem.cause() + " " + problem.cure())
                .toList()
                .toString();
    }

    private int copies() {
        return swarm.machines().stream()
                .mapToInt(machine ->
                        swarm.volumeInvariants().diskOf(machine.id()).standbys().count())
                .sum();
    }

    @Test
    void aManualFailoverReportsTheDataLossAndCoversAllVolumesOfTheTask() {
        deploy(MANUAL, "log");
        SimulatedMachine owner = user.ownerOf("rows");
        String second = name(standby());
        assertThat(panal(0, "volume ls")).contains("STANDBY").containsPattern(second + ", \\d+ s old");
        assertThat(panal(1, "volume takeover -f rows")).contains("which is up", "panal volume move");
        assertThat(user.problems()).isEmpty();

        swarm.crash(owner);
        advanceSeconds(600);
        assertThat(user.placements("db").getFirst()).contains("panal volume takeover");
        assertThat(panal(1, "volume takeover rows")).contains("stays as it was", "--force");
        assertThat(panal(2, "node what-if " + second)).contains("its only standby is on this node");
        assertThat(panal(2, "node what-if --drain " + second)).contains("panal volume takeover rows");

        assertThat(panal(0, "volume takeover -f rows"))
                .contains("has log, rows as of", "will be lost", "switch it off");
        assertThat(user.placements("db")).containsExactly(second);
        advanceSeconds(30);
        assertThat(user.volume("log").standby().flatMap(Standby::copy)).isPresent();
    }

    @Test
    void theLeaderFailsOverAfterFencingAndWarns() {
        swarm.volumeInvariants().markFenced("rows");
        deploy(AUTO);
        String second = name(standby());

        HostFault.ISOLATED.apply(swarm, user.ownerOf("rows"));
        advanceSeconds(40);

        assertThat(user.placements("db")).containsExactly(second);
        assertThat(user.problems()).anySatisfy(problem -> {
            assertThat(problem.cause()).contains("has taken over");
            assertThat(problem.follows()).isEmpty();
        });
        assertThat(problems()).contains("WARNING the standby");
    }

    @Test
    void aFailoverIsOfferedOnlyWhileTheStandbyCouldStart() {
        deploy(MANUAL);
        SimulatedMachine second = standby();
        swarm.crash(user.ownerOf("rows"));
        advanceSeconds(60);
        assertThat(user.problems()).flatMap(Problem::actions).containsExactly(RemedyAction.FAIL_OVER_VOLUME);

        panal(0, "node update --availability pause " + name(second));
        assertThat(user.problems()).isNotEmpty().flatMap(Problem::actions).isEmpty();
    }

    @Test
    void aStandbyThatIsTooOldRequiresAManualFailover() {
        assertThat(deploy(AUTO + ",io.panal.volume.takeover.loss=20s")).contains("then waits for you");
        swarm.crash(user.ownerOf("rows"));
        advanceSeconds(120);
        assertThat(problems())
                .containsPattern(
                        "does not happen by itself, because it lacks up to \\d\\ds of writes, and \\S+ allows 20s");
        panal(0, "volume takeover -f rows");
    }

    @Test
    void anUnfencedWriterPreventsAutomaticFailover() {
        String shared = "files,io.panal.volume.writers=many";
        swarm.volumeInvariants().markShared("files");
        deploy(AUTO, shared);
        user.submit(user.deployCommand(VolumeUser.spec("indexer", "db", 1, "", shared)));
        assertThat(problems()).contains("service indexer writes to it without a fence");

        HostFault.ISOLATED.apply(swarm, user.ownerOf("rows"));
        advanceSeconds(120);
        assertThat(user.volume("rows").home().epoch()).isOne();
    }

    @ParameterizedTest(name = "back after {0} s: epoch {1}")
    @CsvSource({"180, 1", "220, 2"})
    void aRebootLosesNoRow(int seconds, long epoch) {
        deploy(AUTO);
        SimulatedMachine owner = user.ownerOf("rows");
        swarm.crash(owner);
        swarm.await(swarm.managers().getFirst(), new Command.PartNode(owner.id()));
        Instant deadline = swarm.world().now().truncatedTo(ChronoUnit.SECONDS).plusSeconds(210);
        assertThat(problems()).contains("unless the node serves it again by " + deadline);
        assertThat(panal(1, "volume takeover rows")).contains("was stopped in order");
        advanceSeconds(seconds);
        swarm.restart(owner);
        advanceSeconds(30);
        assertThat(user.volume("rows").home().epoch()).isEqualTo(epoch);
        assertThat(user.placements("db")).containsExactly(name(user.ownerOf("rows")));
    }

    @Test
    void aStandbyLeavesANodeThatTheSwarmNoLongerAllows() {
        deploy(MANUAL);
        SimulatedMachine first = standby();
        panal(0, "swarm update --copy-nodes node.labels.data==true");
        advanceSeconds(5);
        assertThat(copies()).isZero();
        assertThat(problems()).contains("io.panal.volume.copy-nodes allows no second node");

        panal(0, "node update --label-add data=true " + name(first));
        advanceSeconds(30);
        assertThat(standby()).isEqualTo(first);
        assertThat(copies()).isOne();
        assertThat(user.problems()).isEmpty();

        panal(0, "node update --label-rm data " + name(first));
        advanceSeconds(5);
        assertThat(copies()).isZero();
        assertThat(panal(1, "swarm update --copy-nodes node.hostname==a")).contains("node.labels");
        assertThat(client.panal("swarm", "update", "--copy-nodes", "")).isZero();
        advanceSeconds(30);
        assertThat(copies()).isOne();
    }

    @Test
    void aVolumeCanNarrowButNotWidenTheSwarmsCopyNodes() {
        assertThat(deploy(MANUAL + ",io.panal.volume.copy-nodes=node.labels.data==true"))
                .contains("gets no standby");
        assertThat(copies()).isZero();
        panal(0, "swarm update --copy-nodes node.role==manager");
        deploy(MANUAL + ",io.panal.volume.copy-nodes=node.role==worker");
        advanceSeconds(30);
        assertThat(copies()).isZero();
    }

    @Test
    void aForbiddenStandbyStaysWhileItIsTheOnlyCopy() {
        deploy(MANUAL);
        swarm.crash(user.ownerOf("rows"));
        advanceSeconds(60);
        panal(0, "swarm update --copy-nodes node.role==manager");
        advanceSeconds(60);
        panal(0, "volume takeover -f rows");
    }

    @Test
    void aDrainCopiesToNoForbiddenNode() {
        panal(0, "swarm update --copy-nodes node.role==manager");
        deploy("rows,io.panal.volume.move=drain");
        SimulatedMachine owner = user.ownerOf("rows");
        int _ = client.panal("node", "update", "--availability", "drain", name(owner));
        advanceSeconds(120);
        assertThat(user.ownerOf("rows")).isEqualTo(owner);
        assertThat(problems()).contains("io.panal.volume.copy-nodes allows no node");

        panal(0, "swarm update --copy-nodes node.role==worker");
        advanceSeconds(120);
        assertThat(user.ownerOf("rows")).isNotEqualTo(owner);
    }

    @Test
    void aManagersVolumeHasItsStandbyOnAManagerAlthoughWorkersAreIdle() {
        String managers = WORKERS.replace("worker", "manager");
        user.submit(user.deployCommand(VolumeUser.spec("web", "web", 6, managers)));
        user.submit(user.deployCommand(VolumeUser.spec("db", "db", 1, managers, "rows")));
        user.submit(user.deployCommand(VolumeUser.spec("db", "db", 1, "", MANUAL)));
        assertThat(swarm.view().nodes().require(standby().id()).isManager()).isTrue();
    }

    @Test
    void aStoppedServiceTriggersNoFailover() {
        deploy(AUTO);
        panal(0, "service scale db=0");
        swarm.crash(user.ownerOf("rows"));
        advanceSeconds(120);
        assertThat(user.volume("rows").home().epoch()).isOne();
    }

    @Test
    void aLostStandbyIsAProblemAndIsReplacedAndDeleted() {
        deploy(MANUAL);
        SimulatedMachine first = standby();
        swarm.crash(first);
        advanceSeconds(60);
        assertThat(problems()).contains("could not take over: node %s is down".formatted(name(first)));
        advanceSeconds(120);
        swarm.restart(first);
        advanceSeconds(30);
        assertThat(standby()).isNotEqualTo(first);
        assertThat(copies()).isOne();

        deploy("rows");
        assertThat(copies()).isZero();
        assertThat(user.volume("rows").transfers().standbys()).isEmpty();
    }

    @Test
    void thePreviousStandbyIsUsedIfItsReplacementNeverCompleted() {
        deploy(MANUAL);
        SimulatedMachine first = standby();
        SimulatedMachine owner = user.ownerOf("rows");
        swarm.drop(swarm.machines().subList(3, 6), List.of(owner), SimulatedNetwork.TOTAL_LOSS);
        swarm.crash(first);
        advanceSeconds(240);
        assertThat(problems()).contains("is late, and has no whole copy: the copy broke off");

        swarm.crash(owner);
        swarm.restart(first);
        advanceSeconds(30);
        panal(0, "volume takeover -f rows");
        assertThat(user.placements("db")).containsExactly(name(first));
    }

    @Test
    void noChangeOfTheServiceDeletesTheOnlyCopy() {
        deploy(MANUAL, "log");
        String second = name(standby());
        panal(0, "service rm db");
        advanceSeconds(90);
        swarm.crash(user.ownerOf("rows"));
        advanceSeconds(30);
        deploy("rows", "log");
        deploy(MANUAL, "log");
        panal(0, "volume takeover -f log");
        assertThat(user.placements("db")).containsExactly(second);
    }

    @Test
    void roundsEndWithTheServiceAfterItsLastWritesAndResumeWithIt() {
        deploy(MANUAL);
        panal(0, "service rm db");
        advanceSeconds(120);
        Standby last = user.volume("rows").standby().orElseThrow();
        assertThat(last.copy().orElseThrow().at())
                .isAfterOrEqualTo(user.volume("rows").standbys().lastWriteAt().orElseThrow());

        advanceSeconds(600);
        assertThat(user.volume("rows").standby()).contains(last);
        assertThat(user.problems()).isEmpty();

        deploy(MANUAL);
        advanceSeconds(30);
        assertThat(user.volume("rows").standby().orElseThrow().copy()).isNotEqualTo(last.copy());
    }

    @Test
    void aRecoveryUsesTheStandby() {
        deploy(MANUAL, "log");
        String second = name(standby());
        swarm.crash(user.ownerOf("rows"));
        advanceSeconds(30);
        assertThat(panal(0, "swarm recover -f")).contains("The standby on " + second);
        assertThat(user.placements("db")).containsExactly(second);
    }

    @Test
    void membersArePausedOneAtATimeAndStillUpdated() {
        String mount = "m-{{.Task.Slot}},io.panal.volume.standby=5s";
        for (String image : List.of("db:1", "db:2")) {
            swarm.await(
                    swarm.managers().getFirst(),
                    user.deployCommand(
                            VolumeUser.withBudget(VolumeUser.spec("db", image, 3, "", mount), 1, "stop-first", 1)));
            for (int second = 0; second < 90; second++) {
                advanceSeconds(1);
                assertThat(swarm.view().volumes().all().stream()
                                .filter(volume -> volume.mayPause()
                                        && VolumeClaims.tasksMounting(volume, swarm.view()).stream()
                                                .anyMatch(task -> task.isDesired()
                                                        && task.status().isReady())))
                        .hasSizeLessThan(2);
            }
        }
        assertThat(user.liveTasks("db"))
                .hasSize(3)
                .allMatch(task -> swarm.view().revisionOf(task).imageName().equals("db:2"));
        assertThat(problems()).doesNotContain("late");
    }

    @ParameterizedTest(name = "{4}")
    @CsvSource(delimiter = '|', textBlock = """
            1 | 0 | 1 | 60s                               | the swarm has only one
            3 | 1 | 1 | 60s                               | does not meet node.role==worker
            2 | 0 | 1 | 60s,io.panal.volume.takeover=auto | add a node and run
            2 | 2 | 1 | 60s,io.panal.volume.takeover=auto | needs three managers
            1 | 2 | 1 | 1s                                | from 5s to 168h, such as 60s
            1 | 2 | 2 | 60s                               | only a pinned volume has a standby
            """)
    void standbyLabelsThatCannotBeHonouredAreRejected(
            int managers, int workers, int replicas, String labels, String reason) {
        var small = new VolumeUser(SimulatedSwarm.of(new World(1), managers, workers));
        var spec = VolumeUser.spec(
                "db", "db", replicas, workers == 0 ? "" : WORKERS, "rows,io.panal.volume.standby=" + labels);
        assertThat(small.submit(small.deployCommand(spec)).toString()).contains(reason);
        assertThat(small.swarm().view().serviceNamed("db")).isEmpty();
    }

    @Test
    void aStandbyWithoutRoomIsRefused() {
        deploy("rows");
        swarm.machines()
                .forEach(
                        machine -> swarm.volumeInvariants().diskOf(machine.id()).reportFreeSpace(0));
        advanceSeconds(1);
        assertThat(deploy(MANUAL)).contains("no suitable second node has room");
    }

    @Test
    void aSlowRoundIsAProblemAndRefusesAShorterInterval() {
        deploy("rows,io.panal.volume.standby=6s");
        standby().slowDown(30);
        advanceSeconds(400);
        assertThat(problems()).contains("more than a tenth of its interval");
        assertThat(deploy("rows,io.panal.volume.standby=5s")).contains("the interval cannot be 5 s");
    }

    @Test
    void aServiceTakesANewImageWhileNoSecondNodeIsUp() {
        deploy(MANUAL);
        swarm.machines().subList(3, 6).stream()
                .filter(machine -> !machine.equals(user.ownerOf("rows")))
                .forEach(swarm::crash);
        advanceSeconds(30);
        panal(0, "service update --no-resolve-image --image db:2 db");
    }

    @Test
    void aBlackoutDoesNotAgeTheCopyAndAllOutputsReportTheSameLoss() {
        deploy(AUTO);
        SimulatedMachine owner = user.ownerOf("rows");
        Instant copiedAt = user.volume("rows")
                .standby()
                .flatMap(Standby::copy)
                .orElseThrow()
                .at();
        swarm.world().advance(Duration.between(swarm.world().now(), copiedAt.plusSeconds(36)));
        swarm.machines().forEach(swarm::crash);
        advanceSeconds(1200);
        swarm.machines().stream().filter(machine -> !machine.equals(owner)).forEach(swarm::restart);
        advanceSeconds(10);
        swarm.log().transferLeadership();
        advanceSeconds(40);

        long seconds = Long.parseLong(
                panal(0, "volume inspect -f {{.Standby.LossSeconds}} rows").strip());
        assertThat(seconds).isBetween(36L, 36L + 28);
        String loss = Standby.describeLoss(Duration.ofSeconds(seconds));
        assertThat(List.of(panal(0, "volume ls"), panal(1, "volume takeover rows"), problems()))
                .allSatisfy(text -> assertThat(text).contains(loss));
        advanceSeconds(60);
        assertThat(problems()).contains("has taken over from %s, and lacks %s".formatted(name(owner), loss));
    }

    @ParameterizedTest(name = "{0}: {1}")
    @CsvSource({"READ_ONLY, It lacks no write", "UNREADABLE, It lacks up to"})
    void aUserFailsOverFromADeadDiskAndNoBackoffDelaysTheSuccessor(DiskState disk, String loss) {
        deploy(MANUAL, "log");
        SimulatedMachine owner = user.ownerOf("rows");
        String second = name(standby());
        swarm.images().configure("db", new ImageBehaviour.Script.PullFails("read-only file system"));
        swarm.kill(user.liveTasks("db").getFirst());
        advanceSeconds(200);
        assertThat(swarm.view().tasks().all()).anyMatch(task -> task.pace().crashes() > 9);
        swarm.changeDisk(owner, disk);
        swarm.images().reset("db");
        advanceSeconds(65);
        assertThat(problems()).contains("whose disk takes no writes", "panal volume takeover rows");
        assertThat(panal(0, "volume ls")).contains("Unwritable");

        assertThat(panal(0, "volume takeover -f rows")).contains(loss);

        assertThat(user.placements("db")).containsExactly(second);
        Instant failover =
                user.volume("rows").standbys().takeover().orElseThrow().at();
        assertThat(user.liveTasks("db").getFirst().pace().runningSince().orElseThrow())
                .isBefore(failover.plusSeconds(2));
    }

    @Test
    void anEmptyDirectoryFromBeforeTheFirstStartIsNoStandby() {
        swarm.images().configure("db", new ImageBehaviour.Script.PullFails("the registry is slow"));
        deploy(AUTO);
        for (int second = 0; second < 120; second += 3) {
            advanceSeconds(3);
            assertThat(user.volume("rows").standby().flatMap(Standby::copy)).isEmpty();
        }
        assertThat(user.volume("rows").standby().orElseThrow().round().number()).isPositive();

        swarm.images().reset("db");
        assertThat(swarm.world().runUntil(() -> !swarm.runningTasks().isEmpty(), Duration.ofMinutes(3)))
                .isTrue();
        assertThat(panal(2, "node what-if " + name(user.ownerOf("rows")))).contains("no whole copy");
        advanceSeconds(15);
        assertThat(user.volume("rows").standby().flatMap(Standby::copy)).isPresent();
    }

    @ParameterizedTest(name = "{0}: moves {1}")
    @CsvSource(
            delimiter = '|',
            value = {"log | true", "log,io.panal.volume.move=never | false"})
    void aDrainHandsAllVolumesOverUnlessALabelForbidsIt(String companion, boolean moves) {
        deploy(MANUAL, companion);
        SimulatedMachine owner = user.ownerOf("rows");
        SimulatedMachine expected = moves ? standby() : owner;
        assertThat(panal(moves ? 0 : 2, "node what-if --drain " + name(owner)))
                .contains(moves ? "moves to " + name(expected) : "stays on the node");

        user.submit(user.availabilityCommand(owner, Node.Availability.DRAIN));

        assertThat(List.of(user.ownerOf("rows"), user.ownerOf("log"))).containsOnly(expected);
        assertThat(problems()).doesNotContain("has taken over");
    }

    @Test
    void theElectionCountsTowardsTheLeaseOfALeaderThatLosesItsPower() {
        var scenario = new DatabaseScenario(SimulatedSwarm.withRaft(new World(1), 3, 0), "60s", "");
        SimulatedMachine leader = scenario.swarm.machine("leader").orElseThrow();
        scenario.user.submit(scenario.user.moveCommand("rows", leader));
        assertThat(scenario.owner()).isEqualTo(leader);

        scenario.swarm.crash(leader);
        scenario.swarm.world().advance(Duration.ofMillis(33_500));

        assertThat(scenario.owner()).isNotEqualTo(leader);
    }

    @Test
    void aFullDiskUsesUpNoRestartAttempt() {
        user.submit(user.deployCommand(
                VolumeUser.spec("db", "db", 1, WORKERS + ", \"RestartPolicy\": {\"MaxAttempts\": 2}", AUTO)));
        String second = name(standby());

        swarm.changeDisk(user.ownerOf("rows"), DiskState.FULL);
        advanceSeconds(50);

        assertThat(user.placements("db")).containsExactly(second);
    }

    /// Verifies that after a cluster-wide power failure no task is assigned to a volume's node that has not yet
    /// returned. A new leader expires a manager's lease before marking that manager down (found by seed 1924).
    @ParameterizedTest(name = "back after {0} s: epoch {1}")
    @CsvSource({"75, 1", "100, 2"})
    void afterABlackoutNoTaskIsAssignedToAnUnresponsiveOwner(int seconds, long epoch) {
        var scenario = new DatabaseScenario(SimulatedSwarm.of(new World(1), 3, 0), "60s", "");
        SimulatedMachine owner = scenario.owner();
        scenario.swarm.machines().forEach(scenario.swarm::crash);
        scenario.invariants.advance(Duration.ofMinutes(20));

        scenario.swarm.machines().stream()
                .filter(machine -> !machine.equals(owner))
                .forEach(scenario.swarm::restart);
        scenario.invariants.advance(Duration.ofSeconds(seconds));
        scenario.swarm.restart(owner);
        scenario.invariants.advance(Duration.ofSeconds(10));

        assertThat(scenario.user.volume("rows").home().epoch()).isEqualTo(epoch);
        assertThat(scenario.isServed()).isTrue();
    }
}
