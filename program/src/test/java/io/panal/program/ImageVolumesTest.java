package io.panal.program;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests with the stock client and real containers that a service with one replica keeps the files of its image's
/// `VOLUME`s. The simulator's `AnonymousVolumesTest` tests where its tasks run.
class ImageVolumesTest {
    /// Leaves a file if another task still runs with its data. Like Redis, may save when it is stopped.
    private static final String PROGRAM = """
            [ ! -e /data/lock ] || touch /data/second-writer
            trap 'sleep 0.5; [ ! -e /data/lock ] || rm /data/lock; [ -z "$SAVES" ] || echo saved >/data/dump; exit' TERM
            touch /ready
            while true; do sleep 1 & wait; done
            """;

    private static final String IMAGES = """
            mkdir -p root/bin root/data root/www root/var/cache && cp program root/
            cp "$(command -v busybox)" root/bin/ && for name in $(busybox --list); do [ $name = busybox ] || ln -s busybox root/bin/$name; done
            image() { name=$1; shift; echo $name >root/www/page; tar -C root -c . | docker import -c 'CMD ["sh", "/program"]' "$@" - $name; }
            image first -c 'VOLUME /data /www'; image second -c 'VOLUME /data /www'; image plain; image web -c 'VOLUME /var/cache /www'
            docker swarm init --advertise-addr 127.0.0.1 --task-history-limit 1
            """;

    private static final String CREATE =
            "docker service create -d --no-resolve-image --restart-delay 0s --update-monitor 1ms --name db ";
    private static final String UPDATE = "docker service update -d --no-resolve-image db ";
    private static final String RUNNING = "docker ps -q --filter name=db.";

    @TempDir
    private static Path place;

    private static DaemonProcess daemon;

    @BeforeAll
    static void start() throws Exception {
        startDaemon();
        Files.writeString(place.resolve("program"), PROGRAM);
        run(IMAGES);
    }

    private static void startDaemon() throws Exception {
        daemon = new DaemonProcess(place, Map.of(), List.of(), List.of());
        await("the socket", () -> daemon.docker("version").contains("Server"));
    }

    @AfterEach
    void removeAll() throws InterruptedException {
        run("docker service ls -q | xargs -r docker service rm");
        await("no container", () -> run("docker ps -aq").isEmpty());
        await(
                "no volume",
                () -> run("docker volume prune -af >/dev/null; docker volume ls -q")
                        .isEmpty());
    }

    @AfterAll
    static void stop() throws IOException {
        try {
            run("docker swarm leave --force; docker ps -aq | xargs -r docker rm -f");
        } finally {
            daemon.closeWithContainers();
        }
    }

    private static String run(String script) {
        var client = new ProcessBuilder("sh", "-ec", script).directory(place.toFile());
        client.environment().put("DOCKER_HOST", "unix://" + daemon.socket());
        try {
            Process process = client.redirectErrorStream(true).start();
            String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            assertThat(process.onExit().join().exitValue()).as(script + output).isZero();
            return output.strip();
        } catch (IOException failed) {
            throw new AssertionError(failed);
        }
    }

    private static void await(String what, BooleanSupplier condition) throws InterruptedException {
        assertThat(DaemonProcess.awaitCondition(condition::getAsBoolean))
                .as(() -> what + "\n" + daemon.docker("service", "ps", "--no-trunc", "db"))
                .isTrue();
    }

    /// Runs a command, and waits until another container than before is the service's only one.
    private static void replace(String command) throws InterruptedException {
        String before = run(RUNNING);
        run(command);
        await("a new task after " + command, () -> {
            String now = run(RUNNING);
            return now.lines().count() == 1
                    && !now.equals(before)
                    && run("docker exec %s ls / || true".formatted(now)).contains("ready");
        });
    }

    private static String inTask(String script) {
        return run("docker exec $(%s) sh -ec '%s'".formatted(RUNNING, script));
    }

    private static void assertHasRow() {
        assertThat(inTask("ls /data; cat /data/rows")).isEqualTo("rows\nrow");
    }

    private static void createWithRow(String options) throws InterruptedException {
        replace(CREATE + options);
        inTask("echo row >/data/rows");
    }

    private static long countVolumes() {
        return run("docker volume ls -q").lines().count();
    }

    @Test
    void theFilesSurviveUpdatesCrashesPrunesAndTheDaemon() throws Exception {
        createWithRow("--mount type=volume,dst=/more first");
        inTask("echo more >/more/file");

        for (String command : List.of(
                UPDATE + "--env-add A=b",
                "docker kill $(%s)".formatted(RUNNING),
                UPDATE + "--force --update-order start-first",
                "docker service rollback -d db")) {
            inTask(command.contains("kill") ? "true" : "touch /data/lock");
            replace(command);
            assertHasRow();
        }
        run("docker service scale -d db=0");
        await("only the filled volumes", () -> run("docker ps -aq").isEmpty() && countVolumes() == 2);
        run("docker system prune -f --volumes; docker volume prune -af");
        daemon.close();
        startDaemon();
        run("docker volume prune -af");
        await("the leader", () -> daemon.docker("service", "ls").contains("0/0"));
        replace("docker service scale -d db=1");

        assertHasRow();
        assertThat(inTask("cat /more/file")).isEqualTo("more");

        run("docker service rm db");
        await("only the filled volumes", () -> run("docker ps -aq").isEmpty() && countVolumes() == 2);
    }

    @Test
    void aNewImagesFilesAppearUnlessATaskHasWrittenThere() throws InterruptedException {
        createWithRow("--mount type=tmpfs,dst=/www/deep/down first");

        replace(UPDATE + "--image second");
        assertThat(inTask("cat /www/page; touch /www/upload")).isEqualTo("second");
        replace(UPDATE + "--image first");
        assertThat(inTask("cat /www/page")).isEqualTo("second");
        assertHasRow();

        replace(UPDATE + "--label-add io.panal.anonymous-volumes.renew=1");
        assertThat(inTask("cat /www/page; ls /data")).isEqualTo("first");
        await(
                "only the new volumes",
                () -> run("docker volume prune -f >/dev/null; docker volume ls -q")
                                .lines()
                                .count()
                        == 2);
    }

    @Test
    void aFileThatIsWrittenAtTheStopSurvivesAnImageWithoutTheVolume() throws InterruptedException {
        replace(CREATE + "--env SAVES=1 first");

        replace(UPDATE + "--env-rm SAVES");
        assertThat(inTask("cat /data/dump")).isEqualTo("saved");
        replace(UPDATE + "--image plain");
        assertThat(inTask("ls /data")).isEmpty();
        run("docker volume prune -af");
        replace(UPDATE + "--image second");

        assertThat(inTask("cat /data/dump")).isEqualTo("saved");
    }

    @Test
    void aNewNamedVolumeGetsACopyAndARollbackTheOriginal() throws InterruptedException {
        createWithRow("first");
        inTask("chown 70:71 /data; chmod 750 /data");

        replace(UPDATE + "--mount-add type=volume,src=named,dst=/data");
        assertHasRow();
        assertThat(inTask("stat -c \"%u %g %a\" /data; touch /data/later")).isEqualTo("70 71 750");
        assertThat(run("docker run --rm -v named:/named plain ls /named")).isEqualTo("later\nrows");

        replace("docker service rollback -d db");
        assertHasRow();
    }

    @Test
    void aCacheAllowsAStartFirstUpdateAndGoesWithItsService() throws InterruptedException {
        replace(CREATE + "--update-order start-first web");
        inTask("echo page >/var/cache/page");
        String old = run(RUNNING);
        String since = run("date +%s.%N");

        replace(UPDATE + "--force");

        assertThat(run(
                        "docker events --since %s --until $(date +%%s.%%N) -f event=start -f event=die --format '{{.Action}}'"
                                .formatted(since)))
                .as("the events after " + old)
                .startsWith("start");
        assertThat(inTask("ls /var/cache; echo page >/var/cache/page")).isEmpty();
        run("docker service rm db");
        await("no volume", () -> countVolumes() == 0);
    }

    /// Such a container is like one that release 0.4.0 has created: its volumes have no mark.
    @Test
    void aTaskThatStartedWithoutKeepingPassesOnOnlyWhatItWrote() throws InterruptedException {
        createWithRow("--label io.panal.anonymous-volumes.keep=false first");

        replace(UPDATE + "--label-rm io.panal.anonymous-volumes.keep --image second");

        assertHasRow();
        assertThat(inTask("cat /www/page")).isEqualTo("second");
    }

    @Test
    void anotherServiceOfTheSameNameOrWithTheSameLabelsGetsNothing() throws InterruptedException {
        createWithRow("first");
        String id = run("docker service inspect -f '{{.ID}}' db");
        run("docker service rm db");
        await("no container", () -> run("docker ps -aq").isEmpty());

        replace(CREATE
                + "--mount type=volume,dst=/data,volume-label=com.docker.swarm.service.id=%s first".formatted(id));

        assertThat(inTask("ls /data")).isEmpty();
    }
}
