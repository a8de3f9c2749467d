package io.panal.program;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Tests that each option has the same effect with `docker run` as with a service: inside the container, in the
/// events, and in the resources left after removal.
class RunAndServiceTest {
    /// The table of accepted options. The columns are: options of `docker run`, options of a service if different,
    /// image, and the container's expected output. `@` stands for the container's name, so that the two containers
    /// have separate volumes.
    private static final String OPTIONS = """
            | | plain | cwd /
            | | stores | wrote /data
            --read-only | | stores | wrote /data
            --read-only | | plain | mount / ro
            | | relative | mount /data rw
            --mount type=volume,src=v@,dst=/data | | stores | wrote /data
            --mount type=volume,src=v@,dst=/data/ | | stores | volumes 1
            --mount type=volume,src=$hex,dst=/data | | plain | wrote /data
            --mount type=volume,dst=/more | | stores | volumes 2
            --mount type=volume,src=v@,dst=/data,volume-nocopy | | stores | holds nothing
            --mount type=volume,src=v@,dst=/data,readonly | | stores | mount /data ro
            --mount type=tmpfs,dst=/data,tmpfs-size=1m | | stores | size=1024k
            --mount type=bind,src=$PWD/shared,dst=/data,readonly | | stores | holds bound
            --memory 64m | --limit-memory 64m | plain | limit 67108864
            --cpus 0.5 | --limit-cpu 0.5 | plain | limit 50000
            --pids-limit 77 | --limit-pids 77 | plain | limit 77
            --ulimit msgqueue=111:222 | | plain | msgqueue size 111 222
            --oom-score-adj 300 | | plain | score 300
            --shm-size 1m | --label 'io.panal.host={"ShmSize":1048576}' | plain | size=1024k
            --cap-drop ALL --cap-add NET_RAW | | plain | CapEff: 0000000000002000
            --user 5:6 --group-add 7 | --user 5:6 --group 7 | stores | Groups: 6 7
            --sysctl kernel.msgmax=4321 | | plain | message 4321
            --init | | plain | first docker-init
            --workdir /work --env A=b --hostname here | | plain | A=b
            --network host --dns 192.0.2.1 --add-host db:192.0.2.2 | --network host --dns 192.0.2.1 --host db:192.0.2.2 | plain | 192.0.2.2 db
            --log-driver json-file --log-opt max-size=1m | | plain | max-size:1m
            """;

    /// The table of rejected options. The columns are: options of `docker run`, options of a service if different,
    /// and the error expected from both.
    private static final String INVALID_OPTIONS = """
            --memory 5m | --limit-memory 5m | Minimum memory limit allowed is 6MB
            --cpus 4096 | --limit-cpu 4096 | range of CPUs is from 0.01
            --stop-signal NOSUCH | | invalid signal
            --mount type=volume,dst=/ | | destination can't be '/'
            --mount type=volume,dst=/a --mount type=volume,dst=/a/ | | Duplicate mount point
            --mount type=volume,dst=/a --mount type=bind,src=/no/such,dst=/b | | bind source path does not exist
            """;

    private static final String PROBE = """
            awk '{ print "mount", $5, substr($6, 1, 2), ($5 == "/data" || $5 == "/dev/shm") ? $NF : "" }' /proc/self/mountinfo | sort
            echo volumes $(grep -c '/_data ' /proc/self/mountinfo)
            echo holds $(ls /data 2>/dev/null | grep -v written || echo nothing)
            touch /data/written 2>/dev/null && echo wrote /data
            cd /sys/fs/cgroup
            cat memory.max cpu.max pids.max memory/memory.limit_in_bytes cpu/cpu.cfs_quota_us pids/pids.max 2>/dev/null | sed 's/^/limit /'
            cd - >/dev/null
            cat /proc/self/limits
            grep -E '^(Cap|NoNewPrivs|Seccomp:|Uid|Gid|Groups)' /proc/self/status
            echo score $(cat /proc/self/oom_score_adj) message $(cat /proc/sys/kernel/msgmax) first $(cat /proc/1/comm)
            echo cwd $PWD
            env | grep -vE '^HOSTNAME=[0-9a-f]{12}$' | sort
            grep -h 192.0.2 /etc/hosts /etc/resolv.conf
            echo reported
            exec sleep 1000
            """;

    private static final String IMAGES = """
            mkdir -p root/bin root/data shared && touch root/data/seed shared/bound && cp probe root/
            cp "$(command -v busybox)" root/bin/ && for name in $(busybox --list); do [ $name = busybox ] || ln -s busybox root/bin/$name; done
            image() { name=$1; shift; tar -C root -c . | docker import -c 'CMD ["sh", "/probe"]' -c 'STOPSIGNAL KILL' "$@" - $name; }
            image plain; image stores -c 'VOLUME /data'; image relative -c 'VOLUME data'
            docker swarm init --advertise-addr 127.0.0.1
            """;

    private static final String SERVICE =
            "docker service create --detach --no-resolve-image --restart-condition none --name @ ";

    /// Makes a task's anonymous volumes go with it, as those of `docker rm -v` do.
    private static final String KEEPS_NOTHING = "--label io.panal.anonymous-volumes.keep=false ";

    private static final String OWN_CLIENT =
            "'%s'".formatted(Path.of("target/panal/panal").toAbsolutePath());

    @TempDir
    private static Path place;

    private static DaemonProcess daemon;

    @BeforeAll
    static void start() throws Exception {
        daemon = new DaemonProcess(place, Map.of(), List.of(), List.of());
        assertThat(DaemonProcess.awaitCondition(() -> Files.exists(daemon.socket())))
                .isTrue();
        Files.writeString(place.resolve("probe"), PROBE);
        run(IMAGES);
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
        client.environment().put("hex", "ab".repeat(32));
        try {
            Process process = client.redirectErrorStream(true).start();
            String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            assertThat(process.onExit().join().exitValue()).as(script + output).isZero();
            return output.replaceAll("[ \t]+", " ").strip();
        } catch (IOException failed) {
            throw new AssertionError(failed);
        }
    }

    private static String await(Supplier<String> text, String expected) throws InterruptedException {
        assertThat(DaemonProcess.awaitCondition(() -> text.get().contains(expected)))
                .as(expected)
                .isTrue();
        return text.get();
    }

    private static Stream<List<String>> rows(String table) {
        return table.lines()
                .map(line -> Stream.of(line.split("\\|")).map(String::strip).toList());
    }

    static Stream<List<String>> options() {
        return rows(OPTIONS);
    }

    /// Returns the rows of the table of rejected options, as a JUnit method source.
    static Stream<List<String>> invalidOptions() {
        return rows(INVALID_OPTIONS);
    }

    private static String asService(List<String> row) {
        return SERVICE + KEEPS_NOTHING + (row.get(1).isEmpty() ? row.get(0) : row.get(1));
    }

    /// Creates a container, waits for the probe's output, and removes the container.
    ///
    /// @return the observed logs, mounts, volumes and events, with names and IDs masked
    private static String observeLifecycle(String name, String create, String remove) throws InterruptedException {
        String since = run("date +%s.%N; " + create.replace("@", name) + " >/dev/null 2>&1");
        String id = await(() -> daemon.docker("ps", "-q", "--no-trunc"), "\n").strip();
        await(() -> daemon.get("/containers/%s/logs?stdout=1".formatted(id)), "reported");
        List<String> seen = new ArrayList<>();
        seen.add(run("""
                docker logs %1$s
                docker inspect %1$s --format '{{range .Mounts}}{{.Type}} {{.Name}} {{.Destination}} {{.RW}}; {{end}}{{.HostConfig.LogConfig}}'
                %2$s >/dev/null
                """.formatted(id, remove.replace("@", name))));
        await(() -> daemon.docker("ps", "-aq").isEmpty() ? "gone" : "", "gone");
        // A task's volumes go a moment after its container.
        long named = create.contains("type=volume,src=") ? 1 : 0;
        await(() -> volumes().size() <= named ? "gone" : "", "gone");
        seen.add("remains " + volumes());
        seen.add(run("""
                docker events --since %s --until $(date +%%s.%%N) --filter type=container --filter type=volume \\
                    --format '{{.Type}} {{.Action}}' | grep -vE 'kill|stop' | sort
                docker volume prune --all --force >/dev/null
                """.formatted(since)));
        assertThat(seen.get(1)).as("a named volume outlives its container").matches(named == 1 ? ".*\\[.+]" : ".*\\[]");
        return String.join("\n", seen).replace(name, "@").replaceAll("[0-9a-f]{64}", "ID");
    }

    private static List<String> volumes() {
        return Pattern.compile("\"Name\":\"([^\"]+)\"")
                .matcher(daemon.get("/volumes"))
                .results()
                .map(found -> found.group(1))
                .toList();
    }

    @ParameterizedTest
    @MethodSource("options")
    void anOptionHasTheSameEffect(List<String> row) throws InterruptedException {
        String image = " " + row.get(2);
        // Debian's client 26.1 lacks this option for services; Panal's own command stands in there.
        String create = row.get(0).contains("--oom-score-adj")
                        && !run("docker service create --help").contains("--oom-score-adj")
                ? OWN_CLIENT + asService(row).substring("docker".length())
                : asService(row);

        String byRun =
                observeLifecycle("by-run", "docker run --detach --name @ " + row.get(0) + image, "docker rm -f -v @");
        String byService = observeLifecycle("by-service", create + image, "docker service rm @");

        assertThat(byRun).contains(row.get(3), "container create", "container destroy");
        assertThat(byService.lines()).containsExactlyElementsOf(byRun.lines().toList());
    }

    @ParameterizedTest
    @MethodSource("invalidOptions")
    void anInvalidOptionIsRejectedWithTheSameMessageAndLeavesNoVolume(List<String> row) throws InterruptedException {
        String byRun = run("! docker create %s stores".formatted(row.get(0)));
        run(asService(row).replace("@", "refused") + " stores");
        String byService = await(() -> run("docker service ps --no-trunc refused"), "Rejected");
        run("docker service rm refused");

        assertThat(byRun).contains(row.get(2));
        assertThat(byService).contains(row.get(2));
        assertThat(volumes()).isEmpty();
    }

    @Test
    void aHookWritesIntoTheAnonymousVolumeOfItsTask() throws InterruptedException {
        String hook =
                "--label 'io.panal.hooks={\"pre_start\":[{\"command\":[\"touch\",\"/data/hooked\"],\"per_replica\":true}]}' ";
        run(SERVICE.replace("@", "hooked") + hook + "stores");

        assertThat(await(() -> run("docker service logs --raw hooked"), "reported"))
                .contains("holds hooked seed");

        run("docker service rm hooked");
        await(() -> run("docker volume prune --force").isEmpty() || !volumes().isEmpty() ? "" : "gone", "gone");
    }
}
