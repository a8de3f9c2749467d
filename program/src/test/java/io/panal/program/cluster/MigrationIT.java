package io.panal.program.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/// Runs the migration guide on three servers that have both Docker and Panal, and then tests failed and
/// interrupted migrations.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class MigrationIT {
    private static final List<String> SITES = List.of("blog.test/", "notes.test/");

    private DockerSwarm swarm;
    private final List<String> executedCommands = new ArrayList<>();
    private final StringBuilder printed = new StringBuilder();
    private String expectedData = "";

    @BeforeAll
    void deploy() throws IOException {
        swarm = DockerSwarm.create();
        swarm.deploy();
        write("docker", "before");
    }

    @AfterAll
    void tearDown() {
        Optional.ofNullable(swarm).ifPresent(DockerSwarm::close);
    }

    /// Runs the commands of a step of the guide, and returns the output. Skips `apt install`, because the fixture
    /// has already installed the package.
    private String runGuideStep(int step) {
        int start = printed.length();
        for (String command : commands(step)) {
            executedCommands.add(command);
            if (command.startsWith("apt install")) {
                continue;
            }
            ProcessResult ran = run(command.replace("10.0.0.1", swarm.place().address("one")));
            String out = ran.requireSuccess();
            if (command.endsWith("swarm invite")) {
                for (String worker : List.of("two", "three")) {
                    executedCommands.add(out);
                    swarm.place()
                            .runInside(worker, out.replace("$(command -v sudo)", ""))
                            .requireSuccess();
                }
            }
        }
        return printed.substring(start);
    }

    private static List<String> commands(int step) {
        String section = Commands.run("cat", Guide.page("guides/migrate.md").toString())
                .requireSuccess()
                .split("\n### ")[step];
        return Pattern.compile("(?s)```(?:ba)?sh\n(.*?)```")
                .matcher(section)
                .results()
                .flatMap(block -> block.group(1).lines())
                .toList();
    }

    private ProcessResult run(String script) {
        ProcessResult ran = swarm.runOnManager(script);
        printed.append(ran.output());
        System.out.printf("$ %s%n%s", script, ran.output());
        return ran;
    }

    private String runExpectingFailure(String script) {
        ProcessResult ran = run(script);
        assertThat(ran.status()).as(ran.output()).isOne();
        return ran.output();
    }

    /// Runs a command, and sends the signal as soon as the shell condition holds. The command's output is written
    /// to the file `said`.
    private void interrupt(String command, String signal, String condition) {
        ProcessResult ran = run(
                "set -m; : >said; %s >said 2>&1 & until %s; do kill -0 $! || break; sleep 0.1; done; kill -%s $!; wait $!"
                        .formatted(command, condition, signal));
        assertThat(ran.status()).as(run("cat said").out()).isGreaterThan(128);
    }

    private String sql(String engine, String statement) {
        return swarm.place()
                .runInside("two", """
                        export DOCKER_HOST=unix:///run/%sdocker.sock
                        echo "%s" | docker exec -i $(docker ps -qf name=blog_db) \
                            sh -c 'mariadb -N -uwordpress -p$(cat /run/secrets/blog_database) wordpress'
                        """.formatted(engine.equals("panal") ? "panal/" : "", statement))
                .requireSuccess();
    }

    /// Returns the data that a migration must preserve: WordPress's rows, the files of a named and an anonymous
    /// volume, and the checksums of all secrets.
    private String readApplicationData(String engine) {
        return sql(engine, "select * from wp_posts; select * from wp_users; select * from wp_terms")
                + requestNotesApp("");
    }

    private String requestNotesApp(String row) {
        return Commands.run(
                        "curl",
                        "-sSf",
                        "http://%s:8080/?%s".formatted(swarm.place().address("three"), row))
                .requireSuccess();
    }

    private void write(String engine, String row) {
        sql(engine, "insert into wp_terms (name) select concat('%s', seq) from seq_1_to_100".formatted(row));
        requestNotesApp(row);
        expectedData = readApplicationData(engine);
        assertThat(expectedData).contains(row + "100", "/run/secrets/notes_key").endsWith(row);
    }

    private void assertServedBy(String engine) {
        Eventually.untilAsserted(
                () -> assertThat(swarm.get("blog.test/").requireSuccess()).contains("Hello world!"));
        Eventually.untilAsserted(
                () -> assertThat(swarm.get("notes.test/").requireSuccess()).contains("from-the-file"));
        assertThat(readApplicationData(engine)).isEqualTo(expectedData);
        String other = engine.equals("panal") ? "docker" : "docker -H unix:///run/panal/docker.sock";
        DockerSwarm.MACHINES.forEach(machine -> assertThat(
                        swarm.place().runInside(machine, other + " ps -q").requireSuccess())
                .isEmpty());
    }

    /// Runs an action, and prints each site's longest gap between two successful responses.
    private void measureDowntime(String what, Runnable action) {
        var isOver = new AtomicBoolean();
        try (var visitors = Executors.newVirtualThreadPerTaskExecutor()) {
            SITES.forEach(site -> visitors.execute(() -> {
                long last = System.nanoTime();
                long longest = 0;
                for (boolean isLast = false; !isLast; ) {
                    isLast = isOver.get();
                    if (swarm.get(site).isSuccess()) {
                        longest = Math.max(longest, System.nanoTime() - last);
                        last = System.nanoTime();
                    }
                    LockSupport.parkNanos(Duration.ofMillis(500).toNanos());
                }
                System.out.printf("%s: %s was away for %.1f s%n", what, site, longest / 1e9);
            }));
            try {
                action.run();
            } finally {
                isOver.set(true);
            }
        }
    }

    private String dockersTasks() {
        return swarm.runOnManager("docker service ps -q -f desired-state=running $(docker service ls -q) | sort")
                .requireSuccess();
    }

    /// Runs the steps of one scenario: each begins with the state that the preceding step has left.
    @Test
    void stacksMoveFromDockerAndBackThroughFailures() throws IOException {
        theImportStopsNothingAndLeavesNothingBehind();
        aSecondImportNamesWhatCannotMove();
        tenCommandsMoveEveryRowAndSecret();
        noSecretIsInAFileOrALog();
        movingBackToDockerKeepsTheDataWrittenUnderPanal();
        killedMovesCanBeRetriedAndTraefikCanBeMovedToo();
        aStackMovesByHand();
        aServiceThatPanalRefusesRunsInDockerAgain();
    }

    private void theImportStopsNothingAndLeavesNothingBehind() {
        String tasks = dockersTasks();
        runGuideStep(1);
        assertThat(run("panal import --dry-run").requireSuccess())
                .contains("panal stack move blog edge notes", "share network proxy", "volume blog_db on two")
                .contains("anonymous volume at /forgotten", "--traefik-from", "from Docker");
        assertThat(run("panal secret ls -q").requireSuccess()).isEmpty();
        assertThat(runExpectingFailure("panal stack move blog")).contains("name them all", "run `panal import`");

        String hasReader = "docker service inspect panal-secret-reader >/dev/null 2>&1";
        interrupt("panal import", "INT", hasReader);
        assertThat(dockersTasks()).isEqualTo(tasks);
        interrupt("panal import", "KILL", hasReader);
        runGuideStep(2);

        assertThat(dockersTasks()).isEqualTo(tasks);
        assertThat(run("docker images; docker ps -a").requireSuccess()).doesNotContain("reader");
        assertThat(run("panal network inspect proxy").requireSuccess()).contains("10.20.0.0/24");
    }

    private void aSecondImportNamesWhatCannotMove() {
        swarm.runOnManager("""
                set -e
                for kind in secret config; do echo a | docker $kind create twin -; echo b | panal $kind create twin -; done
                echo '{{.Service.Name}}' | docker secret create --template-driver golang templated -
                docker network create -d overlay --subnet 10.30.0.0/24 clash
                panal network create -d overlay --subnet 10.30.0.0/16 wide
                docker service create -d --name odd --replicas 0 --no-resolve-image --log-driver loki \
                    --mount src=far,dst=/far,volume-driver=rexray 127.0.0.1:1/private
                """).requireSuccess();
        try {
            assertThat(runExpectingFailure("panal import"))
                    .contains("secret twin: Panal has one", "config twin: Panal has one", "secret templated: Docker")
                    .contains("Panal's network wide", "plugin loki", "plugin rexray", "docker login 127.0.0.1:1")
                    .doesNotContain("Copying", "secret notes_key");
        } finally {
            swarm.runOnManager("docker service rm odd").requireSuccess();
        }
    }

    private void tenCommandsMoveEveryRowAndSecret() {
        assertThat(runExpectingFailure(commands(4).getFirst())).contains("nothing would serve its sites");
        runGuideStep(3);
        assertThat(runExpectingFailure("panal stack move blog edge notes")).contains("--without edge_traefik");
        measureDowntime("the move", () -> {
            runGuideStep(4);
            assertServedBy("panal");
        });

        assertThat(executedCommands).hasSizeLessThanOrEqualTo(10);
        run("panal stack export blog >moved.yml && panal stack diff -c moved.yml blog")
                .requireSuccess();
        assertThat(runGuideStep(3)).doesNotContain("gets no route");
        assertThat(runExpectingFailure("panal stack deploy -c notes.yml notes"))
                .contains("names no node of this swarm");
        assertThat(runExpectingFailure(
                        "sed 's/node.id==[a-z0-9]*/node.hostname==three/' notes.yml | panal stack deploy -c - notes"))
                .contains("--leave-data notes_web_forgotten", "--leave-data /run/panal/docker.sock");
        for (String machine : DockerSwarm.MACHINES) {
            assertThat(swarm.place().runInside(machine, """
                            export DOCKER_HOST=unix:///run/panal/docker.sock
                            root=/proc/$(docker inspect -f {{.State.Pid}} $(docker ps -qf name=notes_agent))/root
                            [ $root/var/run/docker.sock -ef /run/panal/docker.sock ] && cat $root/state/log
                            """).requireSuccess()).startsWith("started\nstarted");
        }
    }

    /// Verifies that the migration writes no secret to a file or a log. Tasks keep secrets in memory, below
    /// directories that the search excludes.
    private void noSecretIsInAFileOrALog() {
        String encoded = Base64.getEncoder().encodeToString(swarm.password().getBytes(StandardCharsets.UTF_8));
        assertThat(printed.toString()).doesNotContain(swarm.password(), encoded);
        for (String machine : DockerSwarm.MACHINES) {
            ProcessResult found = swarm.place().runInside(machine, """
                    echo %s >/var/lib/panal/planted
                    find /root /tmp /var/tmp /var/log /var/lib/panal -xdev -type f -newer /run/panal-init -print0 |
                        xargs -0 grep -lsF -e %1$s -e %s
                    """.formatted(swarm.password(), encoded));
            assertThat(found.out().lines()).containsExactly("/var/lib/panal/planted");
        }
    }

    private void movingBackToDockerKeepsTheDataWrittenUnderPanal() {
        write("panal", "meanwhile");
        measureDowntime("the way back", () -> {
            runGuideStep(5);
            assertServedBy("docker");
        });
        assertThat(run("docker service inspect -f '{{.Spec.UpdateConfig}} {{.Spec.Labels}}' notes_web")
                        .requireSuccess())
                .contains("1m0s rollback")
                .doesNotContain("panal");
        measureDowntime("a stop and start in Docker", () -> {
            swarm.runOnManager("docker service scale -d blog_web=0 blog_db=0 notes_web=0")
                    .requireSuccess();
            for (String worker : List.of("two", "three")) {
                swarm.place().runInside(worker, "docker ps -qf name=_web -f name=_db | xargs -r docker wait");
            }
            swarm.runOnManager("docker service scale -d blog_web=1 blog_db=1 notes_web=1")
                    .requireSuccess();
            assertServedBy("docker");
        });
    }

    private void killedMovesCanBeRetriedAndTraefikCanBeMovedToo() {
        write("docker", "again");
        run("panal route settings --traefik-labels=false").requireSuccess();
        String move = "panal stack move blog edge notes";
        interrupt(move, "KILL", "grep -q Carried said");
        run(move).requireSuccess();
        assertServedBy("panal");

        write("panal", "later");
        run("panal service update -d --label-add changed=yes blog_db").requireSuccess();
        assertThat(runExpectingFailure(move + " --back")).contains("blog_db: it has changed in Panal");
        interrupt(move + " --back --force", "KILL", "grep -q Carried said");
        run(move + " --back").requireSuccess();
        assertServedBy("docker");
    }

    private void aStackMovesByHand() throws IOException {
        run(Guide.script(Files.readAllLines(Guide.page("reference/migration.md")), Path.of("/root"), line -> line))
                .requireSuccess();
        assertThat(readApplicationData("panal")).isEqualTo(expectedData);
    }

    /// Verifies that a service is restarted in Docker if Panal rejects the service during a move. The test uses an
    /// invalid container label, which only the leader validates.
    private void aServiceThatPanalRefusesRunsInDockerAgain() {
        run("""
                docker service create -d --name lone --init --constraint node.hostname==one --mount dst=/data -p 80 \
                    --container-label io.panal.https=wrong.place %s sh -c 'echo started >>/data/log; exec sleep 1000'
                """.formatted(swarm.registry().image("busybox"))).requireSuccess();
        Supplier<String> log = () -> swarm.runOnManager("docker exec $(docker ps -qf name=lone) cat /data/log")
                .out();
        Eventually.awaitEqual("the log", "started\n", log);

        assertThat(runExpectingFailure("panal stack move lone")).contains("The stacks run in Docker again");
        assertThat(log.get()).isEqualTo("started\nstarted\n");

        run("docker service update -d --container-label-rm io.panal.https lone").requireSuccess();
        Eventually.awaitEqual("the log", "started\n".repeat(3), log);
        run("panal stack move lone").requireSuccess();
        assertThat(run("panal service inspect -f '{{.Spec.EndpointSpec.Ports}}' lone")
                        .requireSuccess())
                .contains("30000");
    }
}
