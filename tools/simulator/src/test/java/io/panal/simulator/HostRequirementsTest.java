package io.panal.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.model.HostCheckResults;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests that the scheduler, standby placement, volume moves, `what-if` and `doctor` all treat a node that lacks a
/// bind source consistently.
class HostRequirementsTest {
    private static final String PATH = "/srv/certs";
    private static final String MISSING_SOURCE_MESSAGE = "lacks the bind source " + PATH;
    private static final String DATABASE = """
            services:
              db:
                image: postgres:15
                volumes: ["db:/var/lib/postgresql/data", "%s:/certs:ro"]
                deploy: {placement: {constraints: [node.role==worker]}}
            volumes:
              db:
                labels: {io.panal.volume.standby: 60s, io.panal.volume.takeover: auto}
            """;
    private static final String WEB = """
            services:
              web:
                image: nginx
                volumes: [%s]
                deploy: {replicas: 3, update_config: {failure_action: rollback}}
            """;

    private final SimulatedSwarm swarm = SimulatedSwarm.of(new World(1), 3, 3);
    private final List<SimulatedMachine> workers = swarm.machines().subList(3, 6);
    private final VolumeUser user = new VolumeUser(swarm);
    private final StackClient client = new StackClient(swarm, swarm.machines().getFirst());

    private void deploy(String file) {
        assertThat(client.deploy(file)).as(client::takeOutput).isZero();
        advanceSeconds(30);
    }

    private void advanceSeconds(int seconds) {
        swarm.world().advance(Duration.ofSeconds(seconds));
    }

    private void keepPathOnlyOn(SimulatedMachine host) {
        swarm.machines().forEach(machine -> machine.removePath(PATH));
        host.createPath(PATH);
    }

    @ParameterizedTest
    @CsvSource({"0, ''", "1, ''", "2, ''", "0, /{{.Node.Hostname}}", "1, /{{.Node.Hostname}}", "2, /{{.Task.Slot}}"})
    void aVolumeAndItsStandbyGoToNodesThatHaveTheSource(int index, String suffix) {
        SimulatedMachine lacking = workers.get(index);
        lacking.removePath(
                PATH + suffix.replace("{{.Node.Hostname}}", lacking.name()).replace("{{.Task.Slot}}", "1"));
        deploy(DATABASE.formatted(PATH + suffix));

        assertThat(user.volume("shop_db").nodes()).hasSize(2).doesNotContain(lacking.id());
        assertThat(user.problems()).noneMatch(problem -> problem.cause().contains("standby"));
        assertThat(client.expect(1, "volume move shop_db " + lacking)).contains(MISSING_SOURCE_MESSAGE);
        SimulatedMachine owner = user.ownerOf("shop_db");
        client.expect(0, "node what-if " + owner);

        swarm.crash(owner);
        advanceSeconds(60);
        assertThat(user.placements("shop_db"))
                .containsExactly(user.ownerOf("shop_db").name());
    }

    @Test
    void aStandbyWaitsForASecondNodeWithTheSource() {
        keepPathOnlyOn(workers.getLast());
        deploy(DATABASE.formatted(PATH));

        assertThat(user.problems()).anyMatch(problem -> problem.cause().contains(MISSING_SOURCE_MESSAGE));
        assertThat(client.expect(2, "node what-if " + workers.getLast())).contains(MISSING_SOURCE_MESSAGE);

        workers.getFirst().createPath(PATH);
        advanceSeconds(90);
        assertThat(user.problems()).noneMatch(problem -> problem.cause().contains("standby"));
        client.expect(0, "node what-if " + workers.getLast());
    }

    @Test
    void noFailoverGoesToANodeWhoseSourceHasVanishedAlsoAfterItsRestart() {
        deploy(DATABASE.formatted(PATH));
        SimulatedMachine owner = user.ownerOf("shop_db");
        List<SimulatedMachine> others =
                workers.stream().filter(worker -> !worker.equals(owner)).toList();
        keepPathOnlyOn(owner);
        advanceSeconds(10);
        assertThat(user.problems()).anyMatch(problem -> problem.cause().contains(MISSING_SOURCE_MESSAGE));
        assertThat(client.expect(2, "node what-if " + owner)).contains(MISSING_SOURCE_MESSAGE);

        swarm.crash(owner);
        advanceSeconds(50);
        others.forEach(swarm::crash);
        others.forEach(swarm::restart);
        advanceSeconds(10);
        assertThat(user.ownerOf("shop_db")).isEqualTo(owner);
        assertThat(client.expect(1, "volume takeover -f shop_db")).contains(MISSING_SOURCE_MESSAGE);

        others.forEach(worker -> worker.createPath(PATH));
        advanceSeconds(20);
        assertThat(user.placements("shop_db"))
                .containsExactly(user.ownerOf("shop_db").name());
    }

    @Test
    void tasksWithoutVolumesAvoidNodesWithoutTheSourceAndWhatIfNamesThePath() {
        SimulatedMachine host = workers.getLast();
        keepPathOnlyOn(host);
        deploy(WEB.formatted(PATH + ":/certs:ro"));

        assertThat(user.placements("shop_web")).hasSize(3).containsOnly(host.name());
        assertThat(client.expect(2, "node what-if " + host)).contains("the service stops", MISSING_SOURCE_MESSAGE);
        assertThat(client.expect(2, "node what-if --drain " + host)).contains(MISSING_SOURCE_MESSAGE);
    }

    @Test
    void anUpdateToAPathThatNoNodeHasIsRejectedAndRollsBack() {
        swarm.machines().forEach(machine -> machine.removePath(PATH));
        client.expect(0, "service create -d --name other --replicas 0 --mount type=bind,dst=/a,src=" + PATH + " nginx");
        deploy(WEB.formatted(""));

        assertThat(client.deploy(WEB.formatted(PATH + ":/certs:ro"))).isOne();

        assertThat(swarm.view().serviceNamed("shop_web").orElseThrow().isRolledBack())
                .isTrue();
        assertThat(client.expect(0, "service ps --no-trunc shop_web"))
                .contains("bind source path does not exist: " + PATH);
    }

    @Test
    void aStandbyIsCheckedAlsoWhenOtherServicesFillTheChecklist() {
        List<String> paths =
                IntStream.range(0, 300).mapToObj(number -> "/srv/" + number).toList();
        paths.forEach(workers.getFirst()::removePath);
        client.expect(
                0,
                paths.stream()
                        .map(" --mount type=bind,src=%1$s,dst=%1$s"::formatted)
                        .collect(Collectors.joining("", "service create -d --name other --replicas 0", " nginx")));
        keepPathOnlyOn(workers.getLast());
        deploy(DATABASE.formatted(PATH));

        assertThat(user.volume("shop_db").nodes())
                .containsExactly(workers.getLast().id());
        assertThat(swarm.view()
                        .nodes()
                        .require(workers.getFirst().id())
                        .hostChecks()
                        .orElseThrow()
                        .missing())
                .hasSize(HostCheckResults.REQUIREMENTS_MAX);
        assertThat(swarm.view().managers())
                .as("nodes that lack nothing, and that the database's constraint excludes")
                .allSatisfy(node -> assertThat(node.hostChecks()).contains(HostCheckResults.NONE));
    }
}
