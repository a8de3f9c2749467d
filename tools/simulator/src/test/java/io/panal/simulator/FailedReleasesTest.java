package io.panal.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.model.Problem;
import io.panal.api.model.Service;
import io.panal.api.model.ServiceSpec.UpdateConfig;
import io.panal.api.model.Task;
import io.panal.api.model.TaskState;
import io.panal.core.health.Observation;
import io.panal.core.health.Problems;
import io.panal.simulator.ImageBehaviour.Script;
import io.panal.simulator.ReleasedShop.Fault;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests that the swarm keeps the previous release alive until a new one has succeeded.
class FailedReleasesTest {
    private static final String START_FIRST = "update_config: {order: start-first}";
    private static final String PAUSE = "update_config: {failure_action: pause}";

    private final SimulatedSwarm swarm = SimulatedSwarm.of(new World(1), 1, 2);
    private final World world = swarm.world();
    private final StackClient client = new StackClient(swarm, swarm.machines().getFirst());

    private ReleasedShop deployFirst(String settings) {
        var shop = new ReleasedShop(swarm, client, settings);
        shop.expect(0, 1, Fault.NONE);
        world.advance(Duration.ofSeconds(10));
        return shop;
    }

    private List<String> problems() {
        return Problems.of(new Observation(
                        swarm.view(), swarm.machines().getFirst().id(), world.now(), Duration.ZERO, Map.of(), Map.of()))
                .stream()
                .map(Problem::cause)
                .filter(cause -> cause.startsWith("service shop_"))
                .toList();
    }

    private SimulatedMachine machineOf(Task task) {
        return swarm.machines().stream()
                .filter(machine -> machine.id().equals(task.nodeId().orElseThrow()))
                .findFirst()
                .orElseThrow();
    }

    static Stream<Arguments> faultsAndSettings() {
        return Stream.of(Fault.values())
                .filter(fault -> fault != Fault.NONE)
                .flatMap(fault -> Stream.of("", START_FIRST, "replicas: 3").map(line -> Arguments.of(fault, line)));
    }

    @ParameterizedTest
    @MethodSource("faultsAndSettings")
    void thePreviousVersionRunsAfterAFailureAndOutlivesACrash(Fault fault, String settings) {
        ReleasedShop shop = deployFirst(settings);
        List<String> before = shop.images("web");

        shop.expect(fault == Fault.EXITS_AFTER_THE_MONITOR ? 0 : 1, 2, fault, "--timeout=3m");
        world.advance(Duration.ofMinutes(2));

        assertThat(shop.images("web")).isEqualTo(before);
        shop.serving("web").forEach(swarm::kill);
        world.advance(Duration.ofMinutes(2));
        assertThat(shop.images("web")).isEqualTo(before);
        assertThat(shop.images("api")).containsExactly("api:latest");
        assertThat(problems()).isNotEmpty();
        shop.expect(0, 3, Fault.NONE);
        assertThat(shop.images("web")).containsOnly("web:3");
        assertThat(problems()).isEmpty();
    }

    static Stream<Arguments> earlyFaultsWithoutAnOrder() {
        return Stream.of(Fault.values())
                .filter(fault -> fault != Fault.NONE && fault != Fault.EXITS_AFTER_THE_MONITOR)
                .filter(fault -> fault != Fault.EXITS_AT_ONCE)
                .flatMap(fault -> Stream.of(
                                "", "update_config: {delay: 1s}", "replicas: 2\n      update_config: {parallelism: 0}")
                        .map(line -> Arguments.of(fault, line)));
    }

    @ParameterizedTest
    @MethodSource("earlyFaultsWithoutAnOrder")
    void aFailedReleaseNeverStopsTheOnlyTasksOfASite(Fault fault, String settings) {
        ReleasedShop shop = deployFirst(settings);
        List<Task> before = shop.serving("web");

        shop.expect(1, 2, fault, "--timeout=3m");
        world.advance(Duration.ofMinutes(1));

        assertThat(shop.service("web").isRolledBack()).isTrue();
        assertThat(shop.serving("web"))
                .extracting(Task::id)
                .isEqualTo(before.stream().map(Task::id).toList());
    }

    /// Deploys a new version of a service, and returns the most tasks of it that have run at once.
    private int countOverlap(String service) {
        String file = "services: {web: {image: 'web:%d', " + service + "}}\nvolumes: {data: {}}";
        assertThat(client.deploy(file.formatted(1))).as(client::takeOutput).isZero();
        assertThat(client.deploy(file.formatted(2), "--detach")).isZero();
        int most = 0;
        for (int step = 0; step < 3000; step++) {
            world.advance(Duration.ofMillis(10));
            most = Math.max(most, swarm.runningTasks().size());
        }
        assertThat(client.expect(0, "stack history --format {{.Verdict}} shop")).startsWith("succeeded\nsucceeded");
        return most;
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            2 | deploy: {labels: {io.panal.https: 'shop.test:80'}}
            2 | deploy: {labels: {io.panal.https: 'shop.test:80'}}, volumes: ['/etc:/data:ro'], tmpfs: [/tmp]
            1 | deploy: {labels: {io.panal.https: 'shop.test:80'}, update_config: {order: stop-first}}
            1 | deploy: {labels: {io.panal.https: 'shop.test:80'}}, volumes: ['/etc:/data']
            1 | deploy: {labels: {io.panal.https: 'shop.test:80'}}, volumes: ['data:/data']
            1 | ports: ['80:80']
            2 | deploy: {labels: {io.panal.https: 'shop.test:80'}, replicas: 2}
            """)
    void onlyASiteThatWritesNoFilesRunsTwiceUnasked(int most, String service) {
        assertThat(countOverlap(service)).isEqualTo(most);
    }

    @Test
    void aSiteThatFitsOnlyOnceIsStoppedFirst() {
        String node = swarm.machines().getLast().name();
        long memory = swarm.view()
                .nodes()
                .require(swarm.machines().getLast().id())
                .description()
                .orElseThrow()
                .resources()
                .memoryBytes();

        assertThat(countOverlap("""
                        deploy: {labels: {io.panal.https: 'shop.test:80'}, placement: {constraints: [node.hostname==%s]},
                        resources: {reservations: {memory: '%d'}}}""".formatted(node, memory / 3 * 2).replace('\n', ' ')))
                .isEqualTo(1);
    }

    @Test
    void aScalingAndAPatchLeaveTheChoicesOfAReleaseOpen() {
        ReleasedShop shop = deployFirst("update_config: {delay: 1s}");
        Optional<UpdateConfig> stored = shop.service("web").spec().updateConfig();

        client.expect(0, "service scale shop_web=2");
        client.expect(0, "route maintenance on --stack shop");

        assertThat(shop.service("web").spec().updateConfig()).isEqualTo(stored);
    }

    @ParameterizedTest
    @ValueSource(strings = {"order: stop-first", "failure_action: pause"})
    void aFileThatNewlyStatesDockersDefaultChangesTheService(String setting) {
        deployFirst("");
        var shop = new ReleasedShop(swarm, client, "update_config: {%s}".formatted(setting));

        shop.expect(0, 1, Fault.NONE);

        assertThat(shop.service("web").spec().updateConfig()).isPresent();
        client.takeChanges();
        shop.expect(0, 1, Fault.NONE);
        assertThat(client.takeChanges()).isEmpty();
    }

    @Test
    void anUpdateThatMustNotRollBackStillReplacesTheOldTasksByTheirOwnVersion() {
        ReleasedShop shop = deployFirst(PAUSE);
        shop.expect(1, 2, Fault.MIGRATION_FAILS);

        swarm.kill(shop.serving("web").getFirst());
        world.advance(Duration.ofSeconds(10));

        assertThat(shop.images("web")).containsExactly("web:1");
        assertThat(shop.service("web").spec().taskTemplate().image()).startsWith("web:2");
    }

    @Test
    void aFileThatAsksForAPauseGetsIt() {
        ReleasedShop shop = deployFirst(PAUSE);

        shop.expect(1, 2, Fault.EXITS_AT_ONCE);

        assertThat(shop.service("web").isPaused()).isTrue();
    }

    @Test
    void aSecondDeploymentRunsTheFailedMigrationAgain() {
        ReleasedShop shop = deployFirst("");
        shop.expect(1, 2, Fault.MIGRATION_FAILS);
        swarm.images().configure("bad-migration", new Script.Exits(0, Duration.ofSeconds(1)));

        shop.expect(0, 2, Fault.MIGRATION_FAILS);

        assertThat(shop.images("web")).containsExactly("web:2");
        client.takeChanges();
        shop.expect(0, 2, Fault.MIGRATION_FAILS);
        assertThat(client.takeChanges()).isEmpty();
    }

    @Test
    void aFailedMigrationIsNotRolledBack() {
        ReleasedShop shop = deployFirst("");

        shop.expect(1, 2, Fault.MIGRATION_FAILS);
        world.advance(Duration.ofMinutes(1));

        assertThat(swarm.view().tasksOf(shop.service("migrate").id()))
                .extracting(task -> task.status().state())
                .containsExactly(TaskState.FAILED);
    }

    @ParameterizedTest
    @EnumSource(names = {"IS_UNHEALTHY", "RESPONDS_WITH_500", "FITS_NO_NODE", "EXITS_AFTER_THE_MONITOR"})
    void aReleaseOverAnUnfinishedOneReturnsToTheVersionThatWorked(Fault first) {
        ReleasedShop shop = deployFirst("");
        shop.expect(0, 2, first, "--detach");
        world.advance(Duration.ofSeconds(4));

        shop.expect(1, 3, Fault.EXITS_AT_ONCE);

        assertThat(shop.images("web")).containsExactly("web:1");
    }

    @Test
    void aServiceWithoutATaskRollsBackIfItsNewTaskWaitsForAFailedService() {
        ReleasedShop shop = deployFirst("update_config: {order: stop-first}");
        shop.expect(0, 2, Fault.IS_UNHEALTHY, "--detach");
        assertThat(world.runUntil(() -> shop.serving("web").isEmpty(), Duration.ofSeconds(10)))
                .isTrue();

        shop.expect(1, 3, Fault.DEPENDENCY_IS_UNHEALTHY);
        world.advance(Duration.ofSeconds(20));

        assertThat(shop.images("web")).containsExactly("web:1");
    }

    @Test
    void aDeploymentWithAMissingImageWaitsForTheRollback() {
        String file = "services: {web: {image: '%s'}}";
        swarm.images().configure("missing", new Script.PullFails("not found"));
        assertThat(client.deploy(file.formatted("web"))).isZero();
        client.takeOutput();

        assertThat(client.deploy(file.formatted("missing"))).isEqualTo(1);

        assertThat(client.takeOutput())
                .contains("the previous version of shop_web runs again", "not found")
                .doesNotContain("restart policy", "service update --force", "stack rollback");
    }

    @Test
    void aTaskThatRespondsWith500GetsNoTrafficWhenTheNextReleaseBegins() {
        ReleasedShop shop = deployFirst("");
        shop.expect(0, 2, Fault.RESPONDS_WITH_500, "--detach");
        world.advance(Duration.ofSeconds(10));

        shop.expect(0, 3, Fault.DEPENDENCY_IS_UNHEALTHY, "--detach");

        assertThat(world.runUntil(() -> !shop.images("web").equals(List.of("web:1")), Duration.ofMinutes(1)))
                .as(() -> "serving: " + shop.images("web"))
                .isFalse();
    }

    @Test
    void aFirstVersionThatNeverWorkedDoesNotReturn() {
        var shop = new ReleasedShop(swarm, client, "");
        shop.expect(1, 1, Fault.IS_UNHEALTHY, "--timeout=1m");

        shop.expect(1, 2, Fault.EXITS_AT_ONCE, "--timeout=1m");

        assertThat(shop.service("web").spec().taskTemplate().image()).startsWith("bad-exit");
    }

    @Test
    void aTaskThatRespondsOnlyWith500GetsNoTraffic() {
        ReleasedShop shop = deployFirst(START_FIRST);
        Task old = shop.serving("web").getFirst();

        assertThat(shop.expect(1, 2, Fault.RESPONDS_WITH_500)).contains("GET / responds with 500");

        assertThat(shop.serving("web")).extracting(Task::id).containsExactly(old.id());
        assertThat(swarm.view().tasksOf(shop.service("web").id()))
                .filteredOn(task -> task.pace().runningSince().isPresent())
                .hasSize(1);
    }

    @Test
    void aRootPathThatHasAlwaysFailedStopsNoRelease() {
        var shop = new ReleasedShop(swarm, client, "");
        shop.expect(0, 1, Fault.RESPONDS_WITH_500);
        world.advance(Duration.ofMinutes(1));

        shop.expect(0, 2, Fault.RESPONDS_WITH_500);
    }

    @Test
    void aLabelTurnsTheRequestOff() {
        String file =
                "services: {web: {image: %s, deploy: {labels: {io.panal.https: 'shop.test:80', io.panal.update.probe: '%s'}}}}";
        swarm.images().configure("broken", new Script.ServerErrors());
        assertThat(client.deploy(file.formatted("web", true))).isZero();

        assertThat(client.deploy(file.formatted("broken", false))).isZero();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 100, 1500, 1700, 1900, 2100, 2300, 2500, 3000, 4000})
    void aPowerCutDuringAnUpdateFailsNoRelease(int millis) {
        ReleasedShop shop = deployFirst("replicas: 3");
        shop.expect(0, 2, Fault.NONE, "--detach");
        world.advance(Duration.ofMillis(millis));

        swarm.machines().forEach(swarm::crash);
        swarm.machines().forEach(swarm::restart);
        world.advance(Duration.ofMinutes(2));

        assertThat(shop.service("api").updateStatus().orElseThrow().state()).isEqualTo(Service.UpdateState.COMPLETED);
        assertThat(shop.images("web")).containsExactly("web:2", "web:2", "web:2");
    }

    @Test
    void aMigrationThatAPowerCutHasEndedRunsAgainOnlyWithTheNextDeployment() {
        ReleasedShop shop = deployFirst("");
        shop.expect(0, 2, Fault.NONE, "--detach");
        assertThat(world.runUntil(() -> !shop.serving("migrate").isEmpty(), Duration.ofSeconds(5)))
                .isTrue();

        swarm.machines().forEach(swarm::crash);
        swarm.machines().forEach(swarm::restart);
        world.advance(Duration.ofMinutes(2));

        assertThat(shop.images("web")).containsExactly("web:1");
        shop.expect(0, 2, Fault.NONE);
        assertThat(shop.images("web")).containsExactly("web:2");
    }

    @Test
    void aLostNodeHidesNoBadVersion() {
        ReleasedShop shop = deployFirst("placement: {constraints: [node.role==worker]}");
        shop.expect(0, 2, Fault.IS_UNHEALTHY, "--detach");
        Service web = shop.service("web");
        assertThat(world.runUntil(
                        () -> swarm.view().tasksFrom(web.revision()).stream()
                                .anyMatch(task -> task.status().hasProcess()),
                        Duration.ofMinutes(1)))
                .isTrue();

        swarm.crash(machineOf(swarm.view().tasksFrom(web.revision()).iterator().next()));
        world.advance(Duration.ofMinutes(2));

        assertThat(shop.images("web")).containsExactly("web:1");
    }

    @Test
    void aPausedUpdateWhoseTasksRecoverEndsWithStatusOne() {
        ReleasedShop shop = deployFirst(PAUSE);
        client.setInterceptor((_, _) -> {
            if (shop.service("web").isPaused()) {
                swarm.images().reset("bad-exit");
                world.advance(Duration.ofSeconds(10));
            }
        });

        shop.expect(1, 2, Fault.EXITS_AT_ONCE);

        client.setInterceptor((_, _) -> {});
        assertThat(shop.images("web")).containsExactly("bad-exit:2");
        shop.expect(0, 2, Fault.EXITS_AT_ONCE);
        assertThat(problems()).isEmpty();
    }

    @Test
    void aFailedVerdictIsAProblemUntilTheNextRelease() {
        String file = "services: {web: {image: crash}}";
        swarm.images().configure("crash", new Script.Exits(1, Duration.ofSeconds(1)));
        assertThat(client.deploy(file, "--timeout=1m")).isOne();
        world.advance(Duration.ofMinutes(61));
        swarm.images().reset("crash");
        world.advance(Duration.ofMinutes(5));

        assertThat(problems()).singleElement().asString().contains("release 1 of stack shop has failed");

        assertThat(client.deploy(file)).isZero();
        assertThat(problems()).isEmpty();
    }

    @Test
    void aDrainStartsTheSuccessorOfAStartFirstServiceFirst() {
        swarm.images().configure("web", new Script.HealthCheck(Optional.of(Duration.ofSeconds(8)), Optional.empty()));
        ReleasedShop shop = deployFirst(START_FIRST);
        Task old = shop.serving("web").getFirst();

        client.expect(0, "node update --availability drain " + machineOf(old).name());

        assertThat(world.runUntil(() -> shop.serving("web").isEmpty(), Duration.ofSeconds(30)))
                .isFalse();
        assertThat(shop.serving("web"))
                .singleElement()
                .matches(task -> !task.nodeId().equals(old.nodeId()));
    }

    @Test
    void aDrainEndsAlsoIfNoNodeTakesTheSuccessor() {
        ReleasedShop shop = deployFirst(START_FIRST + "\n      placement: {constraints: [node.role==manager]}");

        client.expect(
                0,
                "node update --availability drain "
                        + swarm.machines().getFirst().name());
        world.advance(Duration.ofSeconds(5));

        assertThat(shop.serving("web")).isEmpty();
    }

    @Test
    void aStartFirstUpdateStopsFirstIfEachNodeHasItsLimitOfReplicas() {
        ReleasedShop shop =
                deployFirst(START_FIRST + "\n      replicas: 3\n      placement: {max_replicas_per_node: 1}");

        shop.expect(0, 2, Fault.NONE, "--timeout=1m");

        assertThat(shop.images("web")).containsExactly("web:2", "web:2", "web:2");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ''                       | 1
            ', restart: "no"'        | 1
            ', restart: on-failure:2' | 3
            """)
    void aScheduledJobThatFailsRunsOnceUnlessItsFileAsksForMore(String restart, int runs) {
        swarm.images().configure("mail", new Script.Exits(2, Duration.ofSeconds(1)));
        String file = "jobs: {mail: {image: mail, triggers: {schedule: ['0 * * * *']}%s}}".formatted(restart);
        assertThat(client.deploy(file)).as(client.takeOutput()).isZero();

        assertThat(world.runUntil(() -> swarm.view().tasks().size() > 0, Duration.ofMinutes(61)))
                .isTrue();
        world.advance(Duration.ofMinutes(10));

        assertThat(swarm.view().tasks().all()).hasSize(runs).allMatch(Task::isEnded);
        assertThat(problems()).singleElement().asString().contains("a task has failed");
    }
}
