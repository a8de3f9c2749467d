package io.panal.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.model.Service;
import io.panal.api.model.TaskState;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests `panal stack deploy` when tasks fail, requests are lost, or other users make concurrent changes.
class StackFaultsTest {
    private final SimulatedSwarm swarm = SimulatedSwarm.of(new World(1), 1, 2);
    private final StackClient client = new StackClient(swarm, swarm.machines().getFirst());

    @BeforeEach
    void describeImages() {
        swarm.images().configure("job", new ImageBehaviour.Script.Exits(0, Duration.ofSeconds(3)));
        swarm.images().configure("bad", new ImageBehaviour.Script.Exits(7, Duration.ofSeconds(3)));
        swarm.images().configure("sick", new ImageBehaviour.Script.HealthCheck(Optional.empty(), Optional.empty()));
    }

    private void assertDeploySucceeds(String file) {
        assertThat(client.deploy(file)).as(client.takeOutput()).isZero();
    }

    /// Deploys a compose file, asserts exit status 1, and returns the output.
    private String assertDeployFails(String file) {
        int status = client.deploy(file, "--timeout=40s");
        String printed = client.takeOutput();
        assertThat(status).as(printed).isEqualTo(1);
        return printed;
    }

    /// Returns the image of each running task of the service, without the digest.
    private List<String> runningImages(String name) {
        Service service = swarm.view().serviceNamed(name).orElseThrow();
        return swarm.view().tasksOf(service.id()).stream()
                .filter(task -> task.status().state() == TaskState.RUNNING)
                .flatMap(task -> swarm.view().revisionOf(task).spec().containerSpec().stream())
                .map(container -> container.image().replaceAll("@.*", ""))
                .toList();
    }

    /// Registers a callback that runs just before the `number`th request whose path contains `part`.
    private void beforeRequest(int number, String part, StackClient.RequestInterceptor act) {
        var seen = new AtomicInteger();
        client.setInterceptor((all, request) -> {
            if (request.contains(part) && seen.incrementAndGet() == number) {
                act.before(all, request);
            }
        });
    }

    @Test
    void aNewVersionDoesNotStartBeforeItsMigrationHasSucceeded() {
        String file = """
                services:
                  app: {image: "%s", depends_on: {migration: {condition: service_completed_successfully}}}
                  migration: {image: "%s", restart: "no"}
                """;
        assertDeploySucceeds(file.formatted("app:1", "job:1"));

        assertThat(assertDeployFails(file.formatted("app:2", "bad:2"))).contains("non-zero exit (7)");

        assertThat(runningImages("shop_app")).containsExactly("app:1");
    }

    @Test
    void aDeploymentDoesNotWaitForAPermanentlyFailedMigration() {
        int status = client.deploy("""
                services:
                  proxy: {image: app, depends_on: [app]}
                  app: {image: app, depends_on: {migration: {condition: service_completed_successfully}}}
                  migration: {image: bad, restart: "no"}
                """);

        assertThat(status).isEqualTo(1);
        assertThat(swarm.world().now()).isBefore(World.BEGINNING.plusSeconds(120));
    }

    @ParameterizedTest(name = "{0}, required {1}")
    @CsvSource({"replicated, true", "replicated, false", "global, true"})
    void aDependencyThatNeverBecomesHealthyIsNamed(String mode, boolean required) {
        String printed = assertDeployFails("""
                services:
                  app: {image: app, deploy: {mode: %s}, depends_on: {db: {condition: service_healthy, required: %s}}}
                  db: {image: sick}
                """.formatted(mode, required));

        assertThat(printed).contains("pending, waits for service shop_db to be healthy");
        assertThat(runningImages("shop_app")).isEmpty();
    }

    @Test
    void aLostUpdateIsRepeatedWhileAPortMoves() {
        String file = """
                services:
                  a: {image: app, ports: ["%d:80"]}
                  b: {image: app, ports: ["%d:80"]}
                  c: {image: "%s"}
                """;
        assertDeploySucceeds(file.formatted(8080, 8081, "app:1"));
        beforeRequest(3, "/update", (_, _) -> {
            throw new IOException("connection reset");
        });

        assertDeploySucceeds(file.formatted(8081, 8082, "app:2"));

        assertThat(runningImages("shop_c")).containsExactly("app:2");
    }

    @Test
    void aPortMovesToAServiceFromOneThatDependsOnIt() {
        String file = "services: {app: {image: app, depends_on: [db], ports: [%s]}, db: {image: db, ports: [%s]}}";
        assertDeploySucceeds(file.formatted("'80:80'", ""));

        assertDeploySucceeds(file.formatted("", "'80:80'"));
    }

    @Test
    void anUpdateThatWasBegunEarlierAndIsRolledBackIsNoSuccess() {
        String file = "services: {app: {image: '%s', deploy: {update_config: {failure_action: rollback}}}}";
        assertDeploySucceeds(file.formatted("app:1"));
        client.deploy(file.formatted("bad:2"), "--detach");

        assertThat(assertDeployFails(file.formatted("bad:2")))
                .contains("rolled back", "shop_app.1: failed, task: non-zero exit (7)");

        assertDeploySucceeds(file.formatted("app:1"));
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "service update -d --image app:3 shop_app, another client changed service shop_app",
        "service rm shop_app,                      another client removed service shop_app"
    })
    void aServiceThatSomebodyReplacesDuringTheWaitIsNoSuccess(String command, String message) {
        var other = new StackClient(swarm, swarm.machines().getFirst());
        beforeRequest(1, "/tasks", (_, _) -> other.panal(command.split(" ")));

        assertThat(assertDeployFails("services: {app: {image: 'app:1'}}")).contains(message);
    }

    @Test
    void aGlobalServiceIsAwaitedOnAllNodes() {
        String file = "services: {app: {image: '%s', deploy: {mode: global, update_config: {delay: 20s}}}}";
        assertDeploySucceeds(file.formatted("app:1"));

        assertDeploySucceeds(file.formatted("app:2"));

        assertThat(runningImages("shop_app")).containsExactly("app:2", "app:2", "app:2");
    }

    @Test
    void aWaitingUpdateNamesTheDependency() {
        String file = "services: {app: {image: '%s', depends_on: {db: {condition: service_healthy}}}, db: {image: %s}}";
        assertDeploySucceeds(file.formatted("app:1", "db"));

        assertThat(assertDeployFails(file.formatted("app:2", "sick")))
                .contains("shop_app: waits for service shop_db to be healthy");
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            encrypted: "", com.docker.network.driver.mtu: 1400
            com.docker.network.driver.overlay.vxlanid_list: 5000
            """)
    void aNetworkWithOptionsIsDeployedTwice(String options) {
        String file = "{services: {app: {image: app}}, networks: {default: {driver_opts: {%s}}}}".formatted(options);
        assertDeploySucceeds(file);

        assertDeploySucceeds(file);
    }

    @Test
    void aRightThatIsNotAllowedIsRefusedBeforeAnythingChanges() {
        String file =
                "services: {app: {image: app}, probe: {image: app, pid: host}, vpn: {image: app, privileged: true}}";

        assertThat(assertDeployFails(file))
                .contains("shop_probe", "shop_vpn", "panal swarm update --allow pid,privileged");
        assertThat(client.takeChanges()).isEmpty();

        client.panal("swarm", "update", "--allow", "pid,privileged");
        assertDeploySucceeds(file);
        client.panal("swarm", "update", "--allow", "");
        assertDeploySucceeds(file);
    }

    @ParameterizedTest(name = "{1}: {2}")
    @CsvSource(delimiter = '|', textBlock = """
            image: app | image: app, shm_size: 1g                    | its tasks are replaced
            image: app | image: app, post_start: [{command: warm}]   | its tasks are replaced
            image: app | image: app, deploy: {labels: {team: blue}}  | its tasks keep running
            image: app | image: app, deploy: {placement: {constraints: [node.role==worker]}} | its tasks are replaced on nodes that no longer fit
            image: job, deploy: {mode: global-job} | image: job, deploy: {mode: global-job, labels: {a: b}} | it runs again
            """)
    void aDryRunSaysWhatBecomesOfTheTasks(String previous, String next, String fate) {
        assertDeploySucceeds("services: {app: {%s}}".formatted(previous));

        client.deploy("services: {app: {%s}}".formatted(next), "--dry-run");

        assertThat(client.takeOutput()).startsWith("~ service shop_app: " + fate + "\n");
    }

    @Test
    void aWrongLabelIsRefusedBeforeAnythingChanges() {
        assertThat(assertDeployFails("services: {app: {image: app, deploy: {labels: {io.panal.depends-on: db}}}}"))
                .contains(":1:", "io.panal.depends-on: write a JSON object");
        assertThat(client.takeChanges()).isEmpty();
    }
}
