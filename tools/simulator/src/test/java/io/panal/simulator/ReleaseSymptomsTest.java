package io.panal.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.model.Problem;
import io.panal.api.model.RequestCounts;
import io.panal.api.model.Service;
import io.panal.api.model.ServiceSpec;
import io.panal.api.model.Task;
import io.panal.api.model.TaskState;
import io.panal.core.agent.LoadReport;
import io.panal.core.agent.TrafficReport;
import io.panal.core.agent.Upward;
import io.panal.core.health.ObjectConditions;
import io.panal.core.health.Observation;
import io.panal.core.health.Problems;
import io.panal.core.traffic.RouteHistory;
import io.panal.core.traffic.RouteTraffic;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests how closed ports, failed requests and late crashes change a release's verdict and the command's status.
class ReleaseSymptomsTest {
    private static final String WEB =
            "services: {web: {image: %s, deploy: {replicas: 2, labels: {io.panal.https: 'shop.test:%d'}}}}";
    private static final String GUARDED = """
            services:
              web:
                image: %s
                deploy:
                  labels: {io.panal.https: 'shop.test:80', io.panal.update.max-5xx: 10%%}
                  update_config: {order: start-first, failure_action: rollback, monitor: 30s}
                  rollback_config: {order: start-first}
              db: {image: '%s'}
            """;

    private final SimulatedSwarm swarm = SimulatedSwarm.of(new World(1), 3, 0);
    private final World world = swarm.world();
    private final StackClient client = new StackClient(swarm, swarm.machines().get(1));
    /// The compose file, with places for the image and the port.
    private String template = WEB;
    /// The requests that each task gets in two seconds.
    private int requests = 10;
    /// The number of these requests that fail, whatever the image.
    private int errors;
    /// The time after which a task listens on port 80.
    private Duration startTime = Duration.ZERO;

    ReleaseSymptomsTest() {
        reportPeriodically();
    }

    private void reportPeriodically() {
        swarm.view()
                .serviceNamed("shop_web")
                .ifPresent(web -> swarm.machines().forEach(machine -> report(web, machine)));
        world.schedule(Duration.ofSeconds(2), this::reportPeriodically);
    }

    /// Sends what a node's proxy would report. The image `broken` responds only with 500.
    private void report(Service web, SimulatedMachine machine) {
        int port = web.spec().routeClaim().routes().getFirst().port();
        List<TrafficReport.OfRoute> routes = new ArrayList<>();
        List<TrafficReport.OfTask> tasks = new ArrayList<>();
        List<TrafficReport.ClosedPort> closed = new ArrayList<>();
        for (Task task : swarm.view().tasksOn(machine.id())) {
            if (!task.isDesired() || task.status().state() != TaskState.RUNNING) {
                continue;
            }
            boolean listens =
                    !task.pace().runningSince().orElseThrow().plus(startTime).isAfter(world.now());
            boolean isClosed = !listens || port != 80;
            if (isClosed) {
                closed.add(new TrafficReport.ClosedPort(task.id(), port, listens, "port %d is closed".formatted(port)));
            }
            boolean isBroken =
                    isClosed || swarm.view().revisionOf(task).imageName().contains("broken");
            var counts = new RequestCounts(requests, isBroken ? requests : errors, 0, 0, 0);
            if (requests > 0) {
                routes.add(new TrafficReport.OfRoute(web.id(), "shop.test", counts));
                tasks.add(new TrafficReport.OfTask(task.id(), counts));
            }
        }
        var report = new LoadReport(
                Map.of(), Map.of(), List.of(), Optional.empty(), Optional.of(new TrafficReport(routes, tasks, closed)));
        swarm.agentOn(machine).link().ifPresent(link -> link.sendToManager(new Upward.OfLoad(report)));
    }

    private String deploy(String image, int port, int status, String... options) {
        int actual = client.deploy(template.formatted(image, port), options);
        String output = client.takeOutput();
        assertThat(actual).as(output).isEqualTo(status);
        return output;
    }

    private List<String> verdictsAfter(int seconds) {
        world.advance(Duration.ofSeconds(seconds));
        return client.expect(0, "stack history --format {{.Verdict}} shop")
                .lines()
                .toList();
    }

    /// Returns the problems that the leader would list if the route's requests failed now.
    private List<Problem> problems() {
        var counts = new RequestCounts(20, 20, 0, 0, 0);
        var failure = new RouteHistory.Failure(world.now(), world.now(), counts, true);
        List<RouteHistory.Sample> samples = List.of(new RouteHistory.Sample(world.now(), counts));
        var route = new RouteTraffic.Key(
                swarm.view().serviceNamed("shop_web").orElseThrow().id(), "shop.test");
        return Problems.of(new Observation(
                swarm.view(),
                swarm.machines().getFirst().id(),
                world.now(),
                Duration.ZERO,
                Map.of(),
                Map.of(route, new RouteHistory(counts, samples, samples, Optional.of(failure)))));
    }

    /// Returns the level of each object, and the state of the stack's release, as the leader sends them.
    private List<String> conditions() {
        var observation =
                new Observation(swarm.view(), swarm.machines().getFirst().id(), world.now(), Duration.ZERO);
        return ObjectConditions.of(observation, Problems.of(observation)).stream()
                .filter(condition -> !condition.object().type().equals("route")
                        || condition.level().hasProblem())
                .map(condition -> "%s %s%s"
                        .formatted(
                                condition.object().type(),
                                condition.level().word(),
                                condition
                                        .release()
                                        .map(state -> " " + state.word())
                                        .orElse("")))
                .toList();
    }

    @Test
    void aFailedReleaseTroublesItsStackServiceAndRouteAlsoWithoutVisitors() {
        template = WEB.replace("labels: {", "update_config: {failure_action: pause}, labels: {");
        deploy("web", 80, 0);
        world.advance(Duration.ofMinutes(10));
        assertThat(conditions()).containsExactly("stack well", "service well");

        deploy("broken", 80, 1);
        requests = 0;
        world.advance(Duration.ofMinutes(10));
        assertThat(conditions()).containsExactly("stack warning failed", "service warning", "route warning");

        client.expect(0, "stack rollback -d shop");
        assertThat(conditions()).startsWith("stack changing returning");
        world.advance(Duration.ofMinutes(10));
        assertThat(conditions()).containsExactly("stack well returned", "service well");

        client.expect(0, "service scale shop_web=0");
        world.advance(Duration.ofMinutes(1));
        assertThat(conditions()).containsExactly("stack idle", "service idle");
    }

    private void changeLeader() {
        client.expect(0, "node demote " + swarm.machines().getFirst().name());
    }

    @Test
    void aHealthyReleaseTakesOnlyItsMonitoringPeriodAndWritesNothingLater() {
        deploy("web", 80, 0);
        Instant started = swarm.view().tasks().all().stream()
                .flatMap(task -> task.pace().runningSince().stream())
                .max(Instant::compareTo)
                .orElseThrow();
        assertThat(Duration.between(started, world.now())).isLessThan(Duration.ofMillis(5600));
        long version = swarm.view().version();

        assertThat(verdictsAfter(400)).containsExactly("succeeded");
        assertThat(swarm.view().version()).isEqualTo(version);
    }

    @ParameterizedTest
    @CsvSource({
        "broken, 80, 10, got a status of 5xx",
        "web, 8080, 10, port 8080 is closed",
        "web, 8080, 0, port 8080 is closed"
    })
    void aReleaseThatServesNothingIsRolledBack(String image, int port, int load, String cause) {
        requests = load;
        deploy("web", 80, 0);
        ServiceSpec good = swarm.view().serviceNamed("shop_web").orElseThrow().spec();

        for (int attempt = 0; attempt < 2; attempt++) {
            assertThat(deploy(image, port, 1)).contains("the previous version of shop_web runs again", cause);
            assertThat(swarm.view().serviceNamed("shop_web").orElseThrow().spec())
                    .isEqualTo(good);
        }
        assertThat(verdictsAfter(60)).containsExactly("rolled back", "rolled back", "succeeded");
    }

    @ParameterizedTest
    @CsvSource({
        "broken, 80, 10, got a status of 5xx",
        "web, 8080, 10, port 8080 is closed",
        "web, 8080, 0, port 8080 is closed"
    })
    void aReleaseThatMayNotRollBackFailsAndNoRollbackReturnsToIt(String image, int port, int load, String cause) {
        template = WEB.replace("labels: {", "update_config: {failure_action: pause}, labels: {");
        requests = load;
        deploy("web", 80, 0);

        assertThat(deploy(image, port, 1))
                .contains("release 2 of stack shop has failed", cause, "output of shop_web.")
                .endsWith("To return to release 1, run: panal stack rollback shop\n");
        assertThat(deploy(image, port, 1)).contains("release 2 of stack shop has failed");
        requests = 0;
        changeLeader();
        for (int second = 0; second < 100; second += 2) {
            assertThat(verdictsAfter(2)).containsExactly("failed", "succeeded");
        }

        requests = load;
        assertThat(client.expect(0, "stack rollback shop")).contains("to release 1");
        assertThat(client.expect(1, "stack rollback shop")).contains("has no earlier release");
        assertThat(verdictsAfter(60)).containsExactly("succeeded", "failed", "succeeded");
    }

    @Test
    void aQuietSiteFailsAtItsFirstRequests() {
        requests = 0;
        deploy("broken", 80, 0);
        assertThat(verdictsAfter(900)).containsExactly("succeeded");

        requests = 2;

        assertThat(verdictsAfter(4)).containsExactly("failed");
    }

    @ParameterizedTest
    @CsvSource({"70, 10, 0", "70, 0, 0", "150, 10, 1", "150, 0, 1"})
    void aSlowStartIsAwaitedAndNeverCondemnedForGood(int startSeconds, int load, int status) {
        startTime = Duration.ofSeconds(startSeconds);
        requests = load;

        assertThat(deploy("java", 80, status)).contains("Waiting: shop_web: port 80 is closed");

        assertThat(verdictsAfter(status * 35)).containsExactly("succeeded");
        for (int second = 0; second < 40; second += 2) {
            assertThat(verdictsAfter(2)).containsExactly("succeeded");
        }
    }

    @Test
    void aSlowStartDoesNotExcuseLaterErrors() {
        startTime = Duration.ofSeconds(20);
        assertThat(deploy("broken", 80, 1)).contains("got a status of 5xx").doesNotContain("stack rollback");
    }

    @ParameterizedTest
    @CsvSource({"240, false, failed", "120, true, failed", "400, false, succeeded"})
    void aRoutesProblemCountsInTheFirstFiveMinutesUntilItEnds(int delay, boolean hasElection, String verdict) {
        deploy("web", 80, 0);
        if (hasElection) {
            changeLeader();
        }
        assertThat(verdictsAfter(delay)).containsExactly("succeeded");

        errors = 4;
        assertThat(verdictsAfter(45)).containsExactly(verdict);
        assertThat(verdictsAfter(120)).containsExactly(verdict);
        errors = 0;
        assertThat(verdictsAfter(45)).containsExactly("succeeded");
    }

    @Test
    void someProvokedErrorsAreOnlyAWarning() {
        requests = 20;
        errors = 1;
        assertThat(deploy("web", 80, 0))
                .containsPattern("Warning: shop_web: \\d+ of \\d+ requests got a status of 5xx");
        errors = 20;
        assertThat(verdictsAfter(10)).containsExactly("succeeded");
        errors = 1;
        assertThat(verdictsAfter(60)).containsExactly("succeeded");
    }

    @ParameterizedTest
    @CsvSource({"2, 0, succeeded", "10, 1, failed"})
    void earlierErrorsAreNotBlamedOnAReleaseThatStillServes(int failing, int status, String verdict) {
        deploy("web", 80, 0);
        world.advance(Duration.ofMinutes(6));
        errors = failing;
        world.advance(Duration.ofMinutes(1));

        deploy("web:2", 80, status);

        assertThat(verdictsAfter(90)).containsExactly(verdict, "succeeded");
    }

    @Test
    void aNewLeaderDuringTheCommandStillFailsTheRelease() {
        world.schedule(
                Duration.ofSeconds(4), () -> swarm.stopDaemon(swarm.machines().getFirst()));
        assertThat(deploy("broken", 80, 1)).contains("has failed");
    }

    @Test
    void aReleaseInDoubtDoesNotSucceedByBeingReplaced() {
        assertThat(deploy("web", 8080, 1, "--timeout", "15s")).contains("does not work yet");
        deploy("web", 80, 0);
        assertThat(verdictsAfter(60)).containsExactly("succeeded", "superseded");
    }

    @Test
    void aManualChangeNeitherFailsNorRepairsARelease() {
        deploy("web", 80, 0);
        client.expect(0, "service update -d --image broken shop_web");
        assertThat(verdictsAfter(90)).containsExactly("succeeded");
        deploy("web", 8080, 1);
        client.expect(0, "service update -d --label-add io.panal.https=shop.test:80 shop_web");
        assertThat(verdictsAfter(60)).containsExactly("failed", "succeeded");
    }

    @Test
    void aCrashLoopAfterTheMonitoringPeriodFailsTheRelease() {
        swarm.images().configure("late", new ImageBehaviour.Script.Exits(3, Duration.ofSeconds(20)));
        deploy("late", 80, 0);
        world.advance(Duration.ofMinutes(2));
        for (int second = 0; second < 300; second += 10) {
            assertThat(verdictsAfter(10)).containsExactly("failed");
        }
    }

    @ParameterizedTest
    @CsvSource({"web, 1", "web, 8", "web:2, 1", "web:2, 8"})
    void aDeploymentDoesNotSucceedBetweenTwoCrashesOfAnUnchangedService(String image, int secondsToCrash) {
        String file = "services: {app: {image: '%s'}, worker: {image: late}}";
        swarm.images().configure("late", new ImageBehaviour.Script.Exits(3, Duration.ofSeconds(secondsToCrash)));
        assertThat(client.deploy(file.formatted("web"), "--detach")).isZero();
        world.advance(Duration.ofMinutes(1));

        assertThat(client.deploy(file.formatted(image), "--timeout", "3m")).isEqualTo(1);

        assertThat(client.takeOutput()).contains("shop_worker", "exit (3)");
    }

    @ParameterizedTest
    @CsvSource({"1", "8"})
    void aFailedDeploymentDoesNotWaitForAnotherServicesCrashLoop(int secondsToCrash) {
        String file = "services: {app: {image: '%s'}, worker: {image: late}}";
        swarm.images().configure("late", new ImageBehaviour.Script.Exits(3, Duration.ofSeconds(secondsToCrash)));
        swarm.images().configure("crash", new ImageBehaviour.Script.Exits(4, Duration.ofSeconds(1)));
        assertThat(client.deploy(file.formatted("web"), "--detach")).isZero();
        world.advance(Duration.ofMinutes(2));
        Instant start = world.now();

        assertThat(client.deploy(file.formatted("crash"), "--timeout", "10m")).isEqualTo(1);

        assertThat(Duration.between(start, world.now())).isLessThan(Duration.ofMinutes(2));
        assertThat(client.takeOutput()).contains("shop_worker", "exit (4)");
    }

    @Test
    void aCommandThatIsMeantToRepeatDoesNotFailADeployment() {
        String file = "services: {poller: {image: poll, restart: always}}";
        swarm.images().configure("poll", new ImageBehaviour.Script.Exits(0, Duration.ofSeconds(20)));
        assertThat(client.deploy(file)).isZero();
        world.advance(Duration.ofMinutes(2));

        assertThat(client.deploy(file)).as(client.takeOutput()).isZero();
    }

    @Test
    void aDeploymentSucceedsOnceACrashLoopHasEnded() {
        String file = "services: {worker: {image: late}}";
        swarm.images().configure("late", new ImageBehaviour.Script.Exits(3, Duration.ofSeconds(8)));
        assertThat(client.deploy(file, "--detach")).isZero();
        world.advance(Duration.ofMinutes(1));
        swarm.images().reset("late");

        assertThat(client.deploy(file)).isZero();

        assertThat(client.takeOutput()).contains("Stack shop runs").doesNotContain("Problem");
    }

    @Test
    void aDeploymentAwaitsItsRollbackAndBlamesNoEarlierRelease() {
        swarm.images().configure("crash", new ImageBehaviour.Script.Exits(3, Duration.ofSeconds(1)));
        assertThat(client.deploy(GUARDED.formatted("web", "db"))).isZero();
        assertThat(client.deploy(GUARDED.formatted("crash", "db"))).isEqualTo(1);
        assertThat(client.takeOutput()).contains("exit (3)").doesNotContain("stack rollback");

        assertThat(client.deploy(GUARDED.formatted("broken", "db"))).isEqualTo(1);

        assertThat(client.takeOutput())
                .containsOnlyOnce("Waiting for its rollback")
                .contains("the previous version of shop_web runs again", "\nshop_web: update rolled back due to 5xx")
                .doesNotContain("stack rollback", "exit (3)");
        assertThat(client.expect(0, "service ps -f desired-state=running shop_web"))
                .doesNotContain("broken");
    }

    @Test
    void aPartlyRolledBackStackGetsTheCommandThatReturnsTheRest() {
        assertThat(client.deploy(GUARDED.formatted("web", "db"))).isZero();

        assertThat(client.deploy(GUARDED.formatted("broken", "db:2"))).isEqualTo(1);

        assertThat(client.takeOutput()).endsWith("To return to release 1, run: panal stack rollback shop\n");
    }

    @Test
    void noRemedyUndoesAStackRollback() {
        deploy("web", 80, 0);
        deploy("web:2", 80, 0);
        world.advance(Duration.ofMinutes(2));
        assertThat(problems().toString()).contains("service rollback");

        client.expect(0, "stack rollback -d shop");
        world.advance(Duration.ofMinutes(2));

        assertThat(problems().toString()).contains("service logs").doesNotContain("service rollback");
    }

    @Test
    void errorsRollBackWithTheLabelAndWithout() {
        String file = WEB.replace("labels: {", "update_config: {failure_action: rollback}, labels: {");
        deploy("web", 80, 0);
        assertThat(client.deploy(
                        file.formatted("broken", 80).replace("labels: {", "labels: {io.panal.update.max-5xx: 10%, ")))
                .isEqualTo(1);
        assertThat(client.takeOutput()).contains("rolled back", "output of shop_web.");
        world.advance(Duration.ofMinutes(1));
        assertThat(client.deploy(file.formatted("broken", 80))).isEqualTo(1);

        assertThat(verdictsAfter(90)).containsExactly("rolled back", "rolled back", "succeeded");
    }
}
