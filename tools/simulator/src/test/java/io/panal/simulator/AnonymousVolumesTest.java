package io.panal.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.codec.Release;
import io.panal.api.model.Id;
import io.panal.api.model.Service;
import io.panal.api.model.Task;
import io.panal.api.model.TaskState;
import io.panal.core.store.Kind;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests that a service with one replica keeps the files of its anonymous volumes, and says where they stay when
/// it cannot. The simulator itself rejects a second writer. `ImageVolumesTest` tests the node's part.
class AnonymousVolumesTest {
    private static final String LEFT = "files left behind";

    private final SimulatedSwarm swarm = SimulatedSwarm.of(new World(1), 1, 3);
    private final StackClient client = new StackClient(swarm, swarm.machines().getFirst());

    /// Runs commands, separated by semicolons, and lets the swarm act after each.
    private void run(String commands) {
        for (String command : commands.split("; ")) {
            client.expect(0, command);
            advance(40);
        }
    }

    private void advance(int seconds) {
        swarm.world().advance(Duration.ofSeconds(seconds));
    }

    /// Creates the service, writes a row, and makes its node the busiest, so that the spread strategy avoids it.
    private SimulatedMachine createWithRow(String options) {
        create("/data", options);
        write("row");
        advance(10);
        SimulatedMachine home = machineOf(task());
        run("service create -d --name load --replicas 3 --constraint node.hostname==" + home.name() + " web");
        return home;
    }

    private void create(String path, String options) {
        run("service create -d --name db --constraint node.role==worker --mount type=volume,dst=%s %sdb"
                .formatted(path, options.isEmpty() ? "" : options + " "));
    }

    private Service service() {
        return swarm.view().serviceNamed("db").orElseThrow();
    }

    private List<Task> tasks() {
        return swarm.view().tasksOf(service().id()).stream()
                .filter(task -> task.isLive() && task.status().state() == TaskState.RUNNING)
                .toList();
    }

    private Task task() {
        assertThat(tasks()).hasSize(1);
        return tasks().getFirst();
    }

    private SimulatedMachine machineOf(Task task) {
        return swarm.machines().stream()
                .filter(machine -> machine.id().equals(task.nodeId().orElseThrow()))
                .findFirst()
                .orElseThrow();
    }

    private SimulatedAnonymousVolumes volumesOn(SimulatedMachine machine) {
        return swarm.agentOn(machine).containers().anonymousVolumes();
    }

    private void write(String row) {
        volumesOn(machineOf(task())).write(task().id(), row);
    }

    private List<String> rows() {
        return volumesOn(machineOf(task())).read(task().id());
    }

    private List<String> events() {
        return swarm.view().decisions().entries().stream()
                .filter(entry -> entry.summary().action().equals(LEFT))
                .map(entry -> entry.summary().formatDetails())
                .toList();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            '' | service update -d --env-add A=b db
            '' | service update -d --image db:2 db; service rollback -d db
            '' | service scale -d db=0; service scale -d db=1
            '' | swarm update --task-history-limit 0; service update -d --force db; service update -d --force db
            '' | swarm update --task-history-limit 0; service scale -d db=0; service update -d --image db:2 --replicas 1 db
            '' | service scale -d db=3; service update -d --force db; service scale -d db=1
            '' | service update -d --mount-add type=volume,src=more,dst=/more db
            '' | service update -d --update-failure-action rollback --image crashing db
            '' | service update -d --image crashing db; service update -d --image db:2 db
            --update-order start-first | service update -d --env-add A=b db
            --update-order start-first | service update -d --update-failure-action rollback --image crashing db
            --update-order start-first --publish mode=host,target=5432,published=5432 | service update -d --force db
            --publish mode=host,target=5432,published=5432 | service update -d --force db
            """)
    void theFilesSurvive(String options, String commands) {
        swarm.images().configure("crashing", new ImageBehaviour.Script.Exits(1, Duration.ofSeconds(1)));
        createWithRow(options);
        Task before = task();

        run(commands);

        assertThat(task().id()).isNotEqualTo(before.id());
        assertThat(rows()).containsExactly("row");
        assertThat(events()).isEmpty();
    }

    @Test
    void aCrashLoopStaysWithItsFiles() {
        createWithRow("");
        for (int crash = 0; crash < 8; crash++) {
            swarm.kill(task());
            advance(20);
        }
        assertThat(rows()).containsExactly("row");
    }

    @Test
    void aServiceWaitsForItsNodeToReboot() {
        SimulatedMachine home = createWithRow("");

        assertThat(swarm.shutDown(home)).isTrue();
        advance(120);
        assertThat(client.expect(0, "service ps --no-trunc db"))
                .contains("volume at /data is on %s, which may be restarting".formatted(home.name()));
        swarm.restart(home);
        advance(20);

        assertThat(rows()).containsExactly("row");
        assertThat(events()).isEmpty();
    }

    @Test
    void aServiceWaitsForItsNodeAfterAPowerFailureOfAll() {
        SimulatedMachine home = createWithRow("");

        swarm.machines().forEach(swarm::crash);
        swarm.machines().stream().filter(machine -> !machine.equals(home)).forEach(swarm::restart);
        advance(50);
        swarm.restart(home);
        advance(30);

        assertThat(rows()).containsExactly("row");
    }

    @ParameterizedTest
    @ValueSource(strings = {"/data", "/var/cache/nginx"})
    void aServiceWithoutDataDoesNotWaitForAReboot(String path) {
        create(path, "");
        if (path.contains("cache")) {
            write("page");
            advance(10);
        }

        assertThat(swarm.shutDown(machineOf(task()))).isTrue();
        advance(5);

        assertThat(tasks()).hasSize(1);
    }

    @Test
    void theFilesSurviveRestartsOfTheDaemonsWithoutANewTask() {
        SimulatedMachine home = createWithRow("");
        Task before = task();

        swarm.restart(home);
        swarm.restart(swarm.machines().getFirst());
        advance(30);
        assertThat(task().id()).isEqualTo(before.id());
        run("service update -d --force db");

        assertThat(rows()).containsExactly("row");
    }

    @ParameterizedTest
    @ValueSource(strings = {"crash", "power off", "drain", "constraint"})
    void aServiceMovesAndAnEventSaysWhatStayedBehind(String cause) {
        SimulatedMachine home = createWithRow("");
        String volume = task().status().anonymousVolumes().getFirst().name();

        switch (cause) {
            case "crash" -> swarm.crash(home);
            case "power off" -> assertThat(swarm.shutDown(home)).isTrue();
            case "drain" -> run("node update --availability drain " + home.name());
            default -> run("service update -d --constraint-add node.hostname!=%s db".formatted(home.name()));
        }
        advance(240);

        assertThat(rows()).isEmpty();
        assertThat(events()).containsExactly("path=/data node=%s volume=%s".formatted(home.name(), volume));

        write("later");
        swarm.restart(home);
        run("node update --availability active %s; service update -d --force db".formatted(home.name()));
        assertThat(rows()).containsExactly("later");
        assertThat(volumesOn(home).protects(service().id())).isTrue();

        run("service update -d --constraint-rm node.hostname!=%1$s --constraint-add node.hostname==%1$s db"
                .formatted(home.name()));
        assertThat(rows()).containsExactly("row");
        assertThat(events()).hasSize(2);
    }

    @Test
    void aFailedUpdateToAnotherNodeReturnsToTheFiles() {
        swarm.images().configure("crashing", new ImageBehaviour.Script.Exits(1, Duration.ofSeconds(2)));
        SimulatedMachine home = createWithRow("--update-failure-action rollback");

        run("service update -d --image crashing --constraint-add node.hostname!=%s db".formatted(home.name()));

        assertThat(rows()).containsExactly("row");
        assertThat(events()).isEmpty();
    }

    @Test
    void aRebalanceLeavesTheServiceWithItsFilesAndWhatIfNamesThem() {
        SimulatedMachine home = createWithRow("");

        assertThat(client.expect(0, "node rebalance db")).contains("files in an anonymous volume");
        client.panal("node", "what-if", home.name());

        assertThat(client.takeOutput()).contains("/data is an anonymous volume");
        assertThat(rows()).containsExactly("row");
    }

    @Test
    void aDroppedMountIsAnEventAndARollbackFindsTheFiles() {
        createWithRow("");

        assertThat(client.expect(1, "service update -d --mount-rm /data db")).contains("would leave its data behind");
        run("service update -d --mount-rm /data --leave-data db:/data db");
        assertThat(events()).hasSize(1);
        run("service rollback -d db");

        assertThat(rows()).containsExactly("row");
    }

    @ParameterizedTest
    @CsvSource({"'type=volume,src=rows', 0", "'type=volume,src=rows,volume-nocopy', 1", "type=tmpfs, 1"})
    void onlyAMountThatGetsACopyMayTakeTheFilesPlace(String mount, int status) {
        SimulatedMachine home = createWithRow("");

        client.expect(status, "service update -d --mount-add %s,dst=/data db".formatted(mount));
        advance(40);

        assertThat(machineOf(task())).isEqualTo(home);
    }

    @ParameterizedTest
    @CsvSource({"/var/cache/nginx, true", "/app/logs, true", "/tmp, true", "/data, false"})
    void aStartFirstUpdateHasNoDowntimeWithoutData(String path, boolean writes) {
        create(path, "--update-order start-first");
        if (writes) {
            write("line");
            advance(10);
        }
        Task before = task();

        client.expect(0, "service update -d --force db");
        boolean hadNoTask = swarm.world().runUntil(() -> swarm.runningTasks().isEmpty(), Duration.ofSeconds(40));

        assertThat(hadNoTask).isFalse();
        assertThat(task().id()).isNotEqualTo(before.id());
        assertThat(events()).isEmpty();
    }

    @Test
    void aStartFirstUpdateKeepsFilesThatTheLeaderHasNotHeardOf() {
        create("/data", "--update-order start-first");

        write("row");
        run("service update -d --force db");

        assertThat(rows()).containsExactly("row");
        assertThat(service().updateStatus().orElseThrow().state()).isEqualTo(Service.UpdateState.COMPLETED);
    }

    @Test
    void aFileThatIsWrittenDuringTheStopIsKept() {
        create("/data", "");
        Task old = task();
        SimulatedContainers containers = swarm.agentOn(machineOf(old)).containers();

        client.expect(0, "service update -d --force db");
        assertThat(swarm.world().runUntil(() -> containers.stopRequests().contains(old.id()), Duration.ofSeconds(9)))
                .isTrue();
        containers.anonymousVolumes().write(old.id(), "dump");
        advance(20);

        assertThat(rows()).containsExactly("dump");
    }

    @ParameterizedTest
    @ValueSource(strings = {"--renew-anon-volumes", "--label-add io.panal.anonymous-volumes.renew=1"})
    void aRenewalStartsAfreshOnce(String option) {
        createWithRow("");

        run("service update -d %s db".formatted(option));
        assertThat(rows()).isEmpty();
        write("later");
        run("service update -d --force --label-rm io.panal.anonymous-volumes.renew db; service rollback -d db");

        assertThat(rows()).containsExactly("later");
    }

    @Test
    void aDeploymentRenewsOnlyTheServicesWithAnonymousVolumes() {
        String file = "services: {db: {image: db, volumes: [/data]}, web: {image: web}}";
        assertThat(client.deploy(file)).as(client::takeOutput).isZero();
        advance(10);
        List<Id<Task>> before = swarm.runningTasks();

        assertThat(client.deploy(file, "--renew-anon-volumes"))
                .as(client::takeOutput)
                .isZero();
        assertThat(swarm.runningTasks()).hasSize(2).filteredOn(before::contains).hasSize(1);

        client.takeOutput();
        assertThat(client.deploy(file, "--dry-run")).isZero();
        assertThat(client.takeOutput()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "--label io.panal.anonymous-volumes.keep=false",
                "--replicas 2",
                "--mode global",
                "--mode replicated-job"
            })
    void otherServicesStartEachTaskAfresh(String options) {
        create("/data", options);
        tasks().forEach(task -> volumesOn(machineOf(task)).write(task.id(), "row"));

        run("service update -d --force db");

        assertThat(tasks())
                .isNotEmpty()
                .allSatisfy(task ->
                        assertThat(volumesOn(machineOf(task)).read(task.id())).isEmpty());
        assertThat(swarm.view().table(Kind.VOLUME_HOME).size()).isZero();
    }

    @Test
    void theLastOfSeveralReplicasKeepsItsFiles() {
        create("/data", "--replicas 3");
        run("service scale -d db=1");
        write("row");

        run("service scale -d db=0; service scale -d db=1");

        assertThat(rows()).containsExactly("row");
    }

    @Test
    void aNodeProtectsTheFilesUntilTheServiceIsRemoved() {
        SimulatedMachine home = createWithRow("");
        Id<Service> id = service().id();

        run("service scale -d db=0");
        assertThat(volumesOn(home).protects(id)).isTrue();
        run("service rm db");

        assertThat(volumesOn(home).protects(id)).isFalse();
        assertThat(swarm.view().table(Kind.VOLUME_HOME).size()).isZero();
    }

    @Test
    void aTaskFromBeforeTheUpgradeRunsOnAndPassesItsFilesOn() {
        SimulatedMachine last = swarm.machines().getLast();
        last.setRelease(Release.OLDEST_SUPPORTED);
        swarm.restart(last);
        advance(10);
        createWithRow("--constraint node.hostname!=" + last.name());
        Task before = task();
        assertThat(Release.neededBy(before)).isEmpty();
        assertThat(swarm.view().table(Kind.VOLUME_HOME).size()).isZero();

        last.setRelease(Release.CURRENT);
        swarm.restart(last);
        advance(20);
        assertThat(task().id()).isEqualTo(before.id());
        run("service scale -d db=0; service scale -d db=1");

        assertThat(rows()).containsExactly("row");
    }
}
