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
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;

/// Follows the migration guide on three servers that have Docker and Panal; then the ways that go wrong.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class MigrationIT {
    private static final List<String> SITES = List.of("blog.test/", "notes.test/");

    private DockerSwarm swarm;
    private final List<String> typed = new ArrayList<>();
    private final StringBuilder printed = new StringBuilder();
    private String data = "";

    @BeforeAll
    void deploy() throws IOException {
        swarm = DockerSwarm.make();
        swarm.deploy();
        write("docker", "before");
    }

    @AfterAll
    void clear() {
        Optional.ofNullable(swarm).ifPresent(DockerSwarm::close);
    }

    /// Runs the commands of one step of the guide. The fixture has installed the package.
    private String follow(int step) {
        int start = printed.length();
        for (String command : commands(step)) {
            typed.add(command);
            if (command.startsWith("apt install")) {
                continue;
            }
            ProcessResult ran = run(command.replace("10.0.0.1", swarm.place().address("one")));
            String out = ran.must();
            if (command.endsWith("swarm invite")) {
                for (String worker : List.of("two", "three")) {
                    typed.add(out);
                    swarm.place()
                            .inside(worker, out.replace("$(command -v sudo)", ""))
                            .must();
                }
            }
        }
        return printed.substring(start);
    }

    private static List<String> commands(int step) {
        String section = Commands.run(
                        "cat", Guide.page("guides/migrate-from-docker.md").toString())
                .must()
                .split("\n## ")[step];
        return Pattern.compile("(?s)```(?:ba)?sh\n(.*?)```")
                .matcher(section)
                .results()
                .flatMap(block -> block.group(1).lines())
                .toList();
    }

    private ProcessResult run(String script) {
        ProcessResult ran = swarm.on(script);
        printed.append(ran.said());
        System.out.printf("$ %s%n%s", script, ran.said());
        return ran;
    }

    private String refused(String script) {
        ProcessResult ran = run(script);
        assertThat(ran.status()).as(ran.said()).isOne();
        return ran.said();
    }

    /// Sends a signal to the command as soon as a condition holds; its output is in `said`.
    private void interrupt(String command, String signal, String condition) {
        ProcessResult ran = run(
                "set -m; : >said; %s >said 2>&1 & until %s; do kill -0 $! || break; sleep 0.1; done; kill -%s $!; wait $!"
                        .formatted(command, condition, signal));
        assertThat(ran.status()).as(run("cat said").out()).isGreaterThan(128);
    }

    private String sql(String engine, String statement) {
        return swarm.place()
                .inside("two", """
                        export DOCKER_HOST=unix:///run/%sdocker.sock
                        echo "%s" | docker exec -i $(docker ps -qf name=blog_db) \
                            sh -c 'mariadb -N -uwordpress -p$(cat /run/secrets/blog_database) wordpress'
                        """.formatted(engine.equals("panal") ? "panal/" : "", statement))
                .must();
    }

    /// WordPress's rows, the files of a named and an anonymous volume, and the checksums of all secrets.
    private String read(String engine) {
        return sql(engine, "select * from wp_posts; select * from wp_users; select * from wp_terms") + notes("");
    }

    private String notes(String row) {
        return Commands.run(
                        "curl",
                        "-sSf",
                        "http://%s:8080/?%s".formatted(swarm.place().address("three"), row))
                .must();
    }

    private void write(String engine, String row) {
        sql(engine, "insert into wp_terms (name) select concat('%s', seq) from seq_1_to_100".formatted(row));
        notes(row);
        data = read(engine);
        assertThat(data).contains(row + "100", "/run/secrets/notes_key").endsWith(row);
    }

    private void assertServedBy(String engine) {
        Eventually.asserted(() -> assertThat(swarm.get("blog.test/").must()).contains("Hello world!"));
        Eventually.asserted(() -> assertThat(swarm.get("notes.test/").must()).contains("from-the-file"));
        assertThat(read(engine)).isEqualTo(data);
        String other = engine.equals("panal") ? "docker" : "docker -H unix:///run/panal/docker.sock";
        DockerSwarm.MACHINES.forEach(machine -> assertThat(
                        swarm.place().inside(machine, other + " ps -q").must())
                .isEmpty());
    }

    /// Prints the longest time between two answers of each site.
    private void measure(String what, Runnable action) {
        var isOver = new AtomicBoolean();
        try (var visitors = Executors.newVirtualThreadPerTaskExecutor()) {
            SITES.forEach(site -> visitors.execute(() -> {
                long last = System.nanoTime();
                long longest = 0;
                for (boolean isLast = false; !isLast; ) {
                    isLast = isOver.get();
                    if (swarm.get(site).isWell()) {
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
        return swarm.on("docker service ps -q -f desired-state=running $(docker service ls -q) | sort")
                .must();
    }

    @Test
    @Order(1)
    void theImportStopsNothingAndLeavesNothingBehind() {
        String tasks = dockersTasks();
        follow(1);
        assertThat(run("panal import --dry-run").must())
                .contains("panal stack move blog edge notes", "share network proxy", "volume blog_db on two")
                .contains("anonymous volume at /forgotten", "--traefik-from", "from Docker");
        assertThat(run("panal secret ls -q").must()).isEmpty();
        assertThat(refused("panal stack move blog")).contains("name them all", "run `panal import`");

        String hasReader = "docker service inspect panal-secret-reader >/dev/null 2>&1";
        interrupt("panal import", "INT", hasReader);
        assertThat(dockersTasks()).isEqualTo(tasks);
        interrupt("panal import", "KILL", hasReader);
        follow(2);

        assertThat(dockersTasks()).isEqualTo(tasks);
        assertThat(run("docker images; docker ps -a").must()).doesNotContain("reader");
        assertThat(run("panal network inspect proxy").must()).contains("10.20.0.0/24");
    }

    @Test
    @Order(2)
    void aSecondImportNamesWhatCannotMove() {
        swarm.on("""
                set -e
                for kind in secret config; do echo a | docker $kind create twin -; echo b | panal $kind create twin -; done
                echo '{{.Service.Name}}' | docker secret create --template-driver golang templated -
                docker network create -d overlay --subnet 10.30.0.0/24 clash
                panal network create -d overlay --subnet 10.30.0.0/16 wide
                docker service create -d --name odd --replicas 0 --no-resolve-image --log-driver loki \
                    --mount src=far,dst=/far,volume-driver=rexray 127.0.0.1:1/private
                """).must();
        try {
            assertThat(refused("panal import"))
                    .contains("secret twin: Panal has one", "config twin: Panal has one", "secret templated: Docker")
                    .contains("Panal's network wide", "plugin loki", "plugin rexray", "docker login 127.0.0.1:1")
                    .doesNotContain("Copying", "secret notes_key");
        } finally {
            swarm.on("docker service rm odd").must();
        }
    }

    @Test
    @Order(3)
    void tenCommandsMoveEveryRowAndSecret() {
        assertThat(refused(commands(4).getFirst())).contains("nothing would serve its sites");
        follow(3);
        assertThat(refused("panal stack move blog edge notes")).contains("--without edge_traefik");
        measure("the move", () -> {
            follow(4);
            assertServedBy("panal");
        });

        assertThat(typed).hasSizeLessThanOrEqualTo(10);
        run("panal stack export blog >moved.yml && panal stack diff -c moved.yml blog")
                .must();
        assertThat(follow(3)).doesNotContain("gets no route");
        assertThat(refused("panal stack deploy -c notes.yml notes")).contains("names no node of this swarm");
        for (String machine : DockerSwarm.MACHINES) {
            assertThat(swarm.place().inside(machine, """
                            export DOCKER_HOST=unix:///run/panal/docker.sock
                            root=/proc/$(docker inspect -f {{.State.Pid}} $(docker ps -qf name=notes_agent))/root
                            [ $root/run/docker.sock -ef /run/panal/docker.sock ] && cat $root/state/log
                            """).must()).startsWith("started\nstarted");
        }
    }

    /// Tasks have their secrets in memory, below the directories that are left out.
    @Test
    @Order(4)
    void noSecretIsInAFileOrALog() {
        String encoded = Base64.getEncoder().encodeToString(swarm.password().getBytes(StandardCharsets.UTF_8));
        assertThat(printed.toString()).doesNotContain(swarm.password(), encoded);
        for (String machine : DockerSwarm.MACHINES) {
            ProcessResult found = swarm.place().inside(machine, """
                    echo %s >/var/lib/panal/planted
                    find /root /tmp /var/tmp /var/log /var/lib/panal -xdev -type f -newer /run/panal-init -print0 |
                        xargs -0 grep -lsF -e %1$s -e %s
                    """.formatted(swarm.password(), encoded));
            assertThat(found.out().lines()).containsExactly("/var/lib/panal/planted");
        }
    }

    @Test
    @Order(5)
    void theWayBackKeepsWhatWasWrittenMeanwhile() {
        write("panal", "meanwhile");
        measure("the way back", () -> {
            follow(5);
            assertServedBy("docker");
        });
        assertThat(run("docker service inspect -f '{{.Spec.UpdateConfig}} {{.Spec.Labels}}' notes_web")
                        .must())
                .contains("1m0s rollback")
                .doesNotContain("panal");
        measure("a stop and start in Docker", () -> {
            swarm.on("docker service scale -d blog_web=0 blog_db=0 notes_web=0").must();
            for (String worker : List.of("two", "three")) {
                swarm.place().inside(worker, "docker ps -qf name=_web -f name=_db | xargs -r docker wait");
            }
            swarm.on("docker service scale -d blog_web=1 blog_db=1 notes_web=1").must();
            assertServedBy("docker");
        });
    }

    @Test
    @Order(6)
    void killedMovesCanBeRepeatedAndTraefikCanComeAlong() {
        write("docker", "again");
        run("panal route settings --traefik-labels=false").must();
        String move = "panal stack move blog edge notes";
        interrupt(move, "KILL", "grep -q Carried said");
        run(move).must();
        assertServedBy("panal");

        write("panal", "later");
        run("panal service update -d --label-add changed=yes blog_db").must();
        assertThat(refused(move + " --back")).contains("blog_db: it has changed in Panal");
        interrupt(move + " --back --force", "KILL", "grep -q Carried said");
        run(move + " --back").must();
        assertServedBy("docker");
    }

    @Test
    @Order(7)
    void aStackMovesByHand() throws IOException {
        run(Guide.script(Files.readAllLines(Guide.page("reference/migration.md")), Path.of("/root"), line -> line))
                .must();
        assertThat(read("panal")).isEqualTo(data);
    }

    /// Only the leader judges the labels of containers.
    @Test
    @Order(8)
    void aServiceThatPanalRefusesRunsInDockerAgain() {
        run("""
                docker service create -d --name lone --init --constraint node.hostname==one --mount dst=/data -p 80 \
                    --container-label io.panal.https=wrong.place %s sh -c 'echo started >>/data/log; exec sleep 1000'
                """.formatted(swarm.registry().image("busybox"))).must();
        Supplier<String> log = () ->
                swarm.on("docker exec $(docker ps -qf name=lone) cat /data/log").out();
        Eventually.is("the log", "started\n", log);

        assertThat(refused("panal stack move lone")).contains("The stacks run in Docker again");
        assertThat(log.get()).isEqualTo("started\nstarted\n");

        run("docker service update -d --container-label-rm io.panal.https lone").must();
        Eventually.is("the log", "started\n".repeat(3), log);
        run("panal stack move lone").must();
        assertThat(run("panal service inspect -f '{{.Spec.EndpointSpec.Ports}}' lone")
                        .must())
                .contains("30000");
    }
}
