package io.panal.program.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/// Tests the migration of a Compose project between real Docker and Panal on one server.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ComposeMigrationIT {
    private static final String DOCKER = "export DOCKER_HOST=unix:///run/docker.sock; ";
    private static final String PANAL = "export DOCKER_HOST=unix:///run/panal/docker.sock; ";
    private static final String SQL = "docker exec $(docker ps -qf name=shop.db) psql -U postgres -Atc ";
    private static final String DESCRIBE = """
            docker exec front sh -ec 'env | sort; cat /version /settings/* /state/file /www/seeds /disk/seeds
                stat -c "%F %u %a" /pipe /state/pipe /app /setup; ls /queue /spool /setup
                find /tree | sort | xargs stat -c "%n %F"
                stat -c "%u %g %a" /state /state/file; ! touch /www/file 2>/dev/null'
            docker exec shop-sidecar-1 wget -qO- http://front
            docker inspect -f '{{.HostConfig.RestartPolicy.Name}}' shop-db-1
            """;

    private final List<String> rows = new ArrayList<>();
    private MachineFixture place;
    private ImageRegistry registry;
    private String description;

    @BeforeAll
    void startProject() throws IOException {
        MachineDocker docker = MachineDocker.fetch();
        place = MachineFixture.make();
        place.create("one");
        registry = ImageRegistry.start(place, "library/postgres:15", "busybox");
        docker.start(place, "one");
        DockerSwarm.openFirewalls(place, List.of("one"));
        run("REGISTRY=%s:5000\n".formatted(place.host())
                + Files.readString(Path.of("src/test/resources/migration/project.sh")));
        run(SQL + "'create table rows (name text)'");
        write(DOCKER, "before");
        description = run(DESCRIBE);
        assertThat(description)
                .contains("pa$word \"{{.Node.ID}}\"", "built", "from-the-file", "70 71 640", "always", "/tree/anew/new")
                .doesNotContain("once", "/tree/gone", "/tree/anew/old");
    }

    @AfterAll
    void remove() {
        Optional.ofNullable(registry).ifPresent(ImageRegistry::close);
        Optional.ofNullable(place).ifPresent(MachineFixture::close);
    }

    private ProcessResult attempt(String script) {
        ProcessResult ran = place.runInside("one", "set -e; cd /root; " + script);
        System.out.printf("$ %s%n%s", script, ran.output());
        return ran;
    }

    private String run(String script) {
        return attempt(script).requireSuccess();
    }

    private String expectRefusal(String script) {
        ProcessResult ran = attempt(script);
        assertThat(ran.status()).as(ran.output()).isOne();
        return ran.output();
    }

    private String readGuideBlock(int number) throws IOException {
        String block = Files.readString(Guide.page("guides/migrate.md"))
                .split("\n## Migrate from Docker Compose\n", 2)[1]
                .split("```sh\n")[number];
        return block.substring(0, block.indexOf("```")).replace("10.0.0.1", place.address("one"));
    }

    private void killAfter(String command, String output) {
        ProcessResult ran = attempt(
                ": >log; %s >log 2>&1 & until grep -q '%s' log; do kill -0 $!; sleep 0.05; done; kill -9 $!; wait $!"
                        .formatted(command, output));
        assertThat(ran.status()).as(run("cat log")).isEqualTo(137);
    }

    private void write(String engine, String row) {
        run(engine + SQL + "\"insert into rows values ('%s')\"".formatted(row));
        run(engine + "docker exec front sh -c 'echo %s >>/uploads/rows'".formatted(row));
        rows.add(row);
    }

    private void assertRunsIn(String engine) {
        assertThat(run(engine + SQL + "'table rows'").lines()).isEqualTo(rows);
        assertThat(run(engine + "docker exec shop-sidecar-1 cat /uploads/rows").lines())
                .isEqualTo(rows);
        assertThat(run(engine + DESCRIBE)).isEqualTo(description);
        assertThat(Commands.run("curl", "-sSf", "-m", "20", place.address("one") + ":8080")
                        .requireSuccess())
                .isEqualTo("bound");
        assertThat(run((engine.equals(PANAL) ? DOCKER : PANAL) + "docker ps -q"))
                .isEmpty();
    }

    /// Runs the steps of one scenario: each begins with the state that the preceding step has left.
    @Test
    void aProjectMovesThereAndBackThroughFailuresAndBecomesAStack() throws IOException {
        lossesAreNamedBeforeAnythingStops();
        aProjectIsTheSameThereAndBack();
        aProjectThatPanalCannotStartRunsInDockerAgain();
        killedMovesCanBeUndoneAndRepeated();
        aProjectBecomesAStackAndCanStillGoBack();
    }

    private void lossesAreNamedBeforeAnythingStops() throws IOException {
        String starts = "docker inspect -f '{{.State.StartedAt}} {{.State.Status}}' front shop-db-1";
        String before = run(starts);
        run("docker run -d --name visitor --network shop_default shop-web sleep 1000");

        assertThat(run(readGuideBlock(1)))
                .contains("panal stack move shop", "carries volume shop_db", "Copying image shop-web")
                .contains("needs --force for container visitor", ": /pipe, /settings/inline, /state");
        assertThat(expectRefusal("panal stack move shop")).contains("container visitor", "network shop_default");

        assertThat(run(starts)).isEqualTo(before);
        assertThat(run(PANAL + "docker ps -aq; docker volume ls -q")).isEmpty();
        run("docker rm -f visitor");

        run("docker run -d --name blog --network shop_default -l com.docker.compose.project=blog"
                + " -l com.docker.compose.oneoff=False shop-web sleep 1000");
        assertThat(expectRefusal("panal stack move shop")).contains("name project blog too");
        run("docker rm -f blog");
    }

    private void aProjectIsTheSameThereAndBack() throws IOException {
        String chosenPort = run("docker port front 81");
        run(readGuideBlock(2));
        assertRunsIn(PANAL);
        assertThat(run(PANAL + "docker port front 81")).isEqualTo(chosenPort);
        assertThat(run("docker inspect -f '{{.HostConfig.RestartPolicy.Name}}' shop-db-1"))
                .isEqualTo("no");
        assertThat(run(PANAL + "docker compose up -d web 2>&1")).doesNotContain("Recreate");

        run(PANAL + "docker exec front sh -c 'rm -r /tree/later /tree/anew/new; mkdir /tree/later'");
        assertThat(expectRefusal("panal stack move --back shop"))
                .contains("would return", ": /tree/anew/new, /tree/later/old");
        run(PANAL + "docker exec front touch /tree/later/old /tree/anew/new");

        write(PANAL, "meanwhile");
        killAfter("panal stack move --back shop", "Starting container front");
        assertThat(expectRefusal("panal stack move shop")).contains("complete the way back");
        assertThat(run(PANAL + readGuideBlock(3))).contains("If DOCKER_HOST names Panal's socket, unset it");
        assertRunsIn(DOCKER);
    }

    private void aProjectThatPanalCannotStartRunsInDockerAgain() {
        // Somebody removes the network after the plan was made.
        String output = expectRefusal(PANAL + """
                panal stack move shop | while read -r line; do
                    echo "$line"
                    [[ $line != 'Stopping container shop-sidecar-1 in Docker' ]] || docker network rm shop_default
                done
                exit ${PIPESTATUS[0]}
                """);
        assertThat(output).contains("Carried volume shop_db", "The projects run in Docker again");
        assertRunsIn(DOCKER);
    }

    private void killedMovesCanBeUndoneAndRepeated() {
        killAfter("panal stack move shop", "Stopping container front");
        killAfter("panal stack move --back shop", "Starting container");
        run("panal stack move --back shop");
        assertRunsIn(DOCKER);

        write(DOCKER, "again");
        killAfter("panal stack move shop", "Carried");
        run("panal stack move shop");
        assertRunsIn(PANAL);
    }

    private void aProjectBecomesAStackAndCanStillGoBack() throws IOException {
        run(PANAL + readGuideBlock(4));
        assertThat(attempt("panal stack diff --read-as compose -c compose.yaml shop")
                        .output())
                .contains("+ service shop_db");
        assertThat(expectRefusal("panal stack deploy --read-as compose -c compose.yaml shop"))
                .contains("shop_default already exists");
        String printValues = PANAL + "docker exec $(docker ps -qf name=shop.db) sh -c 'echo $POSTGRES_PASSWORD $NAME'";
        assertThat(run(printValues)).isEqualTo("pa shop");
        run(PANAL + readGuideBlock(5));
        assertThat(run(printValues)).isEqualTo("pa shop");
        assertThat(run(PANAL + SQL + "'table rows'").lines()).isEqualTo(rows);

        assertThat(expectRefusal("panal stack move --back shop")).contains("service shop_db");
        run("panal stack rm shop; panal stack move --back shop");
        assertRunsIn(DOCKER);
    }
}
