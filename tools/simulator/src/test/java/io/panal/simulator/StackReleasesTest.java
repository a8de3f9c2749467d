package io.panal.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.model.Problem;
import io.panal.api.model.RemedyAction;
import io.panal.core.health.Observation;
import io.panal.core.health.Problems;
import io.panal.core.store.Snapshot;
import io.panal.core.store.StackHistory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests a stack's release history, the recorded outcome of each release, and `stack rollback`.
class StackReleasesTest {
    private static final String WEB = """
            services:
              web:
                image: %s
                configs: [page]
                deploy: {update_config: {failure_action: rollback, order: start-first}}
            configs: {page: {content: "%s"}}
            """;

    private final SimulatedSwarm swarm = SimulatedSwarm.of(new World(1), 3, 1);
    private final StackClient client = new StackClient(swarm, swarm.machines().get(1));

    StackReleasesTest() {
        swarm.images().configure("bad", new ImageBehaviour.Script.Exits(3, Duration.ofSeconds(1)));
        swarm.images().configure("once", new ImageBehaviour.Script.Exits(0, Duration.ofSeconds(1)));
    }

    private String assertStatusAndTakeOutput(int status, int expected) {
        String printed = client.takeOutput();
        assertThat(status).as(printed).isEqualTo(expected);
        return printed;
    }

    private String panal(String words, int status) {
        return assertStatusAndTakeOutput(client.panal(words.split(" ")), status);
    }

    private void deploy(String file, int status) {
        assertStatusAndTakeOutput(client.deploy(file, "--prune", "--timeout", "2m"), status);
    }

    private List<String> history() {
        return panal("stack history --format {{.Release}}:{{.Verdict}} shop", 0)
                .lines()
                .toList();
    }

    private List<Problem> problems() {
        return Problems.of(new Observation(
                        swarm.view(),
                        swarm.machines().getFirst().id(),
                        swarm.world().now(),
                        Duration.ZERO))
                .stream()
                .filter(problem -> problem.object().type().equals("service"))
                .toList();
    }

    private void applyRemedy() {
        assertThat(problems()).hasSize(1);
        panal(problems().getFirst().cure().split("`")[1].replaceFirst("\\w+ ", ""), 0);
        assertThat(problems()).isEmpty();
    }

    private void assertStackMatches(String file) {
        assertThat(assertStatusAndTakeOutput(client.deploy(file, "--dry-run"), 0))
                .doesNotContain("+ ", "~ ");
    }

    @Test
    void aBadReleaseIsAProblemUntilTheWholeStackIsRolledBack() {
        deploy(WEB.formatted("web", "1"), 0);
        assertThat(history()).containsExactly("1:succeeded");
        deploy(WEB.formatted("bad", "2").replace("services:", "services:\n  more: {image: web}"), 1);
        swarm.world().advance(Duration.ofMinutes(3));

        assertThat(problems().getFirst().cause()).contains("release 2 of stack shop was rolled back", "exit (3)");
        assertThat(problems().getFirst().actions()).containsExactly(RemedyAction.ROLL_BACK_STACK);
        applyRemedy();

        assertThat(swarm.view().serviceNamed("shop_more")).isEmpty();
        swarm.world().advance(Duration.ofSeconds(2));
        assertThat(history()).containsExactly("3:succeeded", "2:rolled back", "1:succeeded");
    }

    @Test
    void deployingThePreviousFileEndsTheProblem() {
        deploy(WEB.formatted("web", "1"), 0);
        deploy(WEB.formatted("bad", "1"), 1);
        assertThat(problems().getFirst().cure()).contains("keep the restored one");
        assertThat(problems().getFirst().actions()).containsExactly(RemedyAction.KEEP_SERVICE);
        deploy(WEB.formatted("web", "1"), 0);

        assertThat(problems()).isEmpty();
        assertThat(history()).startsWith("3:succeeded");
    }

    @Test
    void onlyAnAutomaticRollbackIsAProblem() {
        panal("service create --name lone --update-failure-action rollback web", 0);
        panal("service update --image web:2 lone", 0);
        panal("service rollback -d lone", 0);
        swarm.world().advance(Duration.ofMinutes(1));
        assertThat(problems()).isEmpty();

        panal("service update -d --image bad lone", 0);
        swarm.world().advance(Duration.ofMinutes(1));

        assertThat(problems().getFirst().cause()).contains("its update was rolled back", "exit (3)");
        applyRemedy();
    }

    @Test
    void aRollbackRestoresPrunedConfigVersionsEvenIfTheNameIsTaken() {
        for (int version = 1; version <= 4; version++) {
            deploy(WEB.formatted("web:" + version, version), 0);
        }
        for (int version : List.of(1, 2, 4, 1)) {
            panal("stack rollback shop " + version, 0);
            assertStackMatches(WEB.formatted("web:" + version, version));
        }
        assertThat(swarm.view().configs().all()).hasSize(4);
    }

    @Test
    void aPrunedServiceReturnsWithItsSecretAndNetwork(@TempDir Path directory) throws IOException {
        String first =
                "{services: {old: {image: web, ports: ['81:80'], secrets: [key], networks: [back]}}, networks: {back: {}}, secrets: {key: {file: %s}}}"
                        .formatted(Files.writeString(directory.resolve("key"), "sesame"));
        deploy(first, 0);
        deploy("services: {web: {image: web, ports: ['81:80']}}", 0);
        assertThat(swarm.view().secrets().all()).isEmpty();
        assertThat(Snapshot.read(Snapshot.write(swarm.view())).revisions().all())
                .containsExactlyElementsOf(swarm.view().revisions().all());

        assertThat(panal("stack rollback shop", 0)).contains("Removing service shop_web", "Creating service shop_old");
        assertStackMatches(first);

        panal("stack rm shop", 0);
        assertThat(new StackHistory("shop", swarm.view()).entryRevisions()).isEmpty();
    }

    @Test
    void aRollbackThatCannotCompleteChangesNothing() {
        deploy("services: {a: {image: web}, b: {image: web, ports: ['81:80']}}", 0);
        deploy(WEB.formatted("web", "1"), 0);
        deploy(WEB.formatted("web", "2"), 0);
        panal("service create --name other -p 81:80 web", 0);
        panal("config rm shop_page", 0);
        long version = swarm.view().version();

        assertThat(panal("stack rollback shop 1", 1)).contains("nothing was changed", "port '81'");
        assertThat(panal("stack rollback shop 2", 1)).contains("config shop_page was removed");
        assertThat(panal("stack rollback shop 9", 1)).contains("has no release 9");
        assertThat(swarm.view().version()).isEqualTo(version);
    }

    @Test
    void badReleasesDoNotEvictTheLastGoodRelease() {
        deploy(WEB.formatted("web", "good"), 0);
        for (int version = 2; version <= 25; version++) {
            deploy(WEB.formatted("bad", version), 1);
        }

        assertThat(history()).hasSize(20).startsWith("25:rolled back").endsWith("1:succeeded");
        assertThat(new StackHistory("shop", swarm.view()).entryRevisions()).hasSizeLessThanOrEqualTo(60);
        assertThat(panal("stack rollback shop", 0)).contains("to release 1\n");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            web  | mode: global                                 | succeeded
            web  | replicas: 0                                  | succeeded
            once | mode: replicated-job                         | succeeded
            once | restart_policy: {condition: none}            | succeeded
            once | restart_policy: {delay: 1h}                  | succeeded
            bad  | replicas: 1                                  | failed
            bad  | restart_policy: {condition: none}            | failed
            web  | placement: {constraints: [node.labels.a==b]} | failed
            """)
    void aNewLeaderRecordsTheOutcomeOfARelease(String image, String deploy, String verdict) {
        assertStatusAndTakeOutput(
                client.deploy("services: {web: {image: %s, deploy: {%s}}}".formatted(image, deploy), "-d"), 0);

        panal("node demote " + swarm.machines().getFirst().name(), 0);
        swarm.world().advance(Duration.ofMinutes(12));

        assertThat(history()).containsExactly("1:" + verdict);
    }

    @Test
    void aDeploymentThatIsRefusedHalfwayHasFailed() {
        panal("service create --name shop_b web", 0);
        deploy("services: {a: {image: web}, b: {image: web}}", 1);
        swarm.world().advance(Duration.ofMinutes(1));

        assertThat(panal("stack history shop", 0)).containsPattern("failed .* shop_b: the swarm has refused");
    }

    @Test
    void repeatedRollbacksGoFurtherBackAndOnlyANumberReturnsToASkippedRelease() {
        for (int version = 1; version <= 4; version++) {
            deploy(WEB.formatted("web:" + version, version), 0);
        }

        assertThat(panal("stack rollback -d shop", 0)).contains("to release 3\n");
        assertThat(panal("stack rollback shop", 0))
                .contains("Skipping release 4: somebody has rolled back from it", "to release 2\n");
        assertThat(panal("stack rollback shop", 0)).contains("to release 1\n");
        assertThat(panal("stack rollback shop", 1)).contains("that nobody has rolled back from");

        panal("stack rollback shop 4", 0);
        assertStackMatches(WEB.formatted("web:4", 4));
        panal("stack rollback shop", 0);
        assertStackMatches(WEB.formatted("web:1", 1));
    }

    @Test
    void aRollbackSkipsAReleaseWhoseServiceWasRolledBack() {
        deploy(WEB.formatted("web:1", 1), 0);
        deploy(WEB.formatted("web:2", 1), 0);
        panal("service rollback -d shop_web", 0);
        deploy(WEB.formatted("web:3", 1), 0);

        assertThat(panal("stack rollback shop", 0)).contains("Skipping release 2: rolled back", "to release 1\n");
    }

    @Test
    void aMessageIsOneLimitedLineAndAnUnchangedStackSaysThatItRecordsNone() {
        String bee = Character.toString(0x1f41d);
        assertStatusAndTakeOutput(
                client.deploy(WEB.formatted("web", 1), "-m", "a\033[2J\n&b=" + bee.repeat(50_000)), 0);
        assertThat(assertStatusAndTakeOutput(client.deploy(WEB.formatted("web", 1), "-m", "again"), 0))
                .contains("no release records this message");
        deploy(WEB.formatted("web", 2), 0);
        panal("stack rollback -m undo shop", 0);

        assertThat(panal("stack history --no-trunc --format {{.Release}}:{{.Message}} shop", 0)
                        .lines())
                .containsExactly("3:undo", "2:", "1:a [2J &b=" + bee.repeat(191) + "...");
        assertThat(Snapshot.read(Snapshot.write(swarm.view())).revisions().all())
                .containsExactlyElementsOf(swarm.view().revisions().all());
    }
}
