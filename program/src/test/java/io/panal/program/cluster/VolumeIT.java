package io.panal.program.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.client.json.Json;
import io.panal.client.json.JsonObject;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/// Tests that a real PostgreSQL keeps every committed row while the volume is moved, fails to move, and is
/// restored.
///
/// A client inserts rows continuously, through every node's published port.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class VolumeIT {
    private static final int PORT = 5432;
    private static final List<String> PHASES = List.of("copying", "stopping", "finishing", "committed");

    private final Set<String> committed = ConcurrentHashMap.newKeySet();
    private final AtomicLong ids = new AtomicLong();
    private final ReentrantLock writing = new ReentrantLock(true);
    private ThreeManagers swarm;
    private MachineFixture place;
    private Process s3;
    private Thread client;

    @BeforeAll
    void deploy() throws Exception {
        swarm = ThreeManagers.create(ImageRegistry.postgres());
        place = swarm.place();
        s3 = new ProcessBuilder(
                        "../setup/s3-server", place.storage().resolve("s3").toString(), place.host())
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        place.docker("one", "secret", "create", "backups", s3.inputReader().readLine())
                .requireSuccess();
        Path file = Files.writeString(place.storage().resolve("compose.yaml"), """
                services:
                  db:
                    image: %s
                    environment: {POSTGRES_HOST_AUTH_METHOD: trust, POSTGRES_INITDB_ARGS: --data-checksums}
                    ports: ["5432:5432"]
                    volumes: ["db:/var/lib/postgresql/data"]
                    deploy: {restart_policy: {delay: 1s}}
                volumes:
                  db:
                    labels: {io.panal.volume.move: drain, io.panal.backup.to: backups}
                """.formatted(swarm.image()));
        place.docker("one", "stack", "deploy", "--detach", "-c", file.toString(), "shop")
                .requireSuccess();
        query("create table if not exists orders (id bigint primary key, padding text default repeat('x', 1000))");
        client = Thread.ofPlatform().daemon().start(this::insertRows);
        assertAllRows();
    }

    @AfterAll
    void remove() {
        Optional.ofNullable(client).ifPresent(Thread::interrupt);
        Optional.ofNullable(s3).ifPresent(Process::destroy);
        swarm.close();
    }

    private void insertRows() {
        for (int turn = 0; !Thread.currentThread().isInterrupted(); turn++) {
            writing.lock();
            try (var database = new Postgres(place.address(ThreeManagers.MACHINES.get(turn % 3)), PORT)) {
                for (int row = 0; row < 20; row++) {
                    long id = ids.incrementAndGet();
                    database.query("insert into orders values (%d)".formatted(id));
                    committed.add(Long.toString(id));
                    LockSupport.parkNanos(Duration.ofMillis(10).toNanos());
                }
            } catch (IOException stopped) {
                LockSupport.parkNanos(Duration.ofMillis(50).toNanos());
            } finally {
                writing.unlock();
            }
        }
    }

    private List<String> query(String sql) {
        List<String> rows = new ArrayList<>();
        Eventually.untilAsserted(() -> {
            try (var database = new Postgres(place.address(manager()), PORT)) {
                rows.addAll(database.query(sql));
            } catch (IOException notYet) {
                throw new AssertionError(
                        place.docker(manager(), "service", "ps", "--no-trunc", "shop_db")
                                .output(),
                        notYet);
            }
        });
        return rows;
    }

    /// Asserts that the database accepts new rows and has all committed rows, and that the volume exists on only a
    /// single machine.
    private void assertAllRows() {
        int before = committed.size();
        Eventually.awaitMatch("new rows", committed::size, now -> now > before);
        Set<String> missing = new TreeSet<>(committed);
        query("select id from orders").forEach(missing::remove);
        assertThat(missing).as("committed rows that are missing").isEmpty();
        Eventually.untilAsserted(() -> assertThat(ThreeManagers.MACHINES.stream()
                        .filter(machine -> place.isRunning(machine)
                                && place.docker(machine, "volume", "inspect", "shop_db")
                                        .isSuccess()))
                .containsExactly(owner()));
    }

    private String manager() {
        return ThreeManagers.MACHINES.stream()
                .filter(place::isRunning)
                .findFirst()
                .orElseThrow();
    }

    private JsonObject volume(String manager) throws IOException {
        String text =
                Wire.to(place.socket(manager)).get("/panal/volumes/shop_db").text();
        return JsonObject.of(Json.read(text.substring(text.indexOf('{')).getBytes(StandardCharsets.UTF_8)));
    }

    private String owner() {
        return Eventually.awaitMatch(
                "the owner",
                () -> place.panal(manager(), "volume", "ls", "--format", "{{.Node}}")
                        .out()
                        .strip(),
                name -> !name.isEmpty());
    }

    private static String machineOtherThan(String... excluded) {
        return ThreeManagers.MACHINES.stream()
                .filter(name -> !List.of(excluded).contains(name))
                .findFirst()
                .orElseThrow();
    }

    private void awaitNodesAndVolumeReady() {
        ThreeManagers.MACHINES.forEach(swarm::awaitHealthy);
        Eventually.awaitEqual(
                "the volume",
                "Ready",
                () -> place.panal("one", "volume", "ls", "--format", "{{.Status}}")
                        .out()
                        .strip());
    }

    @Test
    void aDrainMovesTheDatabaseWithItsVolume() {
        awaitNodesAndVolumeReady();
        String source = owner();

        place.docker("one", "node", "update", "--availability", "drain", source).requireSuccess();

        Eventually.awaitMatch("another owner", this::owner, now -> !now.equals(source));
        assertAllRows();
        assertThat(place.docker(source, "volume", "ls", "-q").requireSuccess()).contains("shop_db.moved-");
        assertThat(place.docker(owner(), "volume", "prune", "--all", "--force")
                        .requireSuccess()
                        .lines())
                .doesNotContain("shop_db");
        place.docker("one", "node", "update", "--availability", "active", source)
                .requireSuccess();
    }

    /// Returns the combinations of victim, fault and move phase to test. `-Dpanal.faults=all` selects every
    /// combination, which took 17 minutes on a busy host.
    static Stream<Arguments> faults() {
        List<Arguments> all = new ArrayList<>();
        List<String> defaultCases = List.of("source kill finishing", "target power committed", "leader kill stopping");
        for (String victimRole : List.of("source", "target", "leader")) {
            for (String fault : List.of("kill", "power")) {
                PHASES.stream()
                        .filter(phase -> System.getProperty("panal.faults", "").equals("all")
                                || defaultCases.contains(victimRole + " " + fault + " " + phase))
                        .forEach(phase -> all.add(Arguments.of(victimRole, fault, phase)));
            }
        }
        return all.stream();
    }

    @ParameterizedTest(name = "{1} of the {0} at {2}")
    @MethodSource("faults")
    void aFaultDuringAMoveLosesNoRow(String victimRole, String fault, String phase) throws Exception {
        awaitNodesAndVolumeReady();
        String source = owner();
        String leader = ThreeManagers.MACHINES.stream()
                .filter(name -> swarm.status("one", name).equals("ReadyLeader"))
                .findFirst()
                .orElseThrow();
        String target = machineOtherThan(source, leader);
        String victim =
                Map.of("source", source, "target", target, "leader", leader).get(victimRole);
        String manager = machineOtherThan(victim);
        ProcessHandle daemon = ProcessHandle.of(place.initPid(victim))
                .orElseThrow()
                .descendants()
                .filter(process -> process.info().command().orElse("").endsWith("/java"))
                .findFirst()
                .orElseThrow();
        long epoch = volume(manager).number("Epoch");

        ProcessResult ran;
        try (var scope = Executors.newVirtualThreadPerTaskExecutor()) {
            Future<ProcessResult> move = scope.submit(() -> place.panal(manager, "volume", "move", "shop_db", target));
            int step = -1;
            while (step < PHASES.indexOf(phase) && !move.isDone()) {
                LockSupport.parkNanos(Duration.ofMillis(10).toNanos());
                JsonObject now = volume(manager);
                step = PHASES.indexOf(now.number("Epoch") > epoch ? "committed" : now.text("Transfer.Phase"));
            }
            assertThat(step)
                    .as(() -> "the move has come that far: " + move.resultNow().output())
                    .isGreaterThanOrEqualTo(PHASES.indexOf(phase));
            if (fault.equals("kill")) {
                daemon.destroyForcibly();
            } else {
                place.machine("kill", victim).requireSuccess();
                Eventually.awaitMatch(
                        "the node is down", () -> swarm.status(manager, victim), status -> status.startsWith("Down"));
                place.machine("start", victim).requireSuccess();
            }
            ran = move.get();
            System.err.printf(
                    "%s of the %s at %s: status %d %s%n",
                    fault, victimRole, PHASES.get(step), ran.status(), ran.err().strip());
        }

        awaitNodesAndVolumeReady();
        assertAllRows();
        boolean isMoved = ran.isSuccess() || ran.err().contains("the move was completed");
        assertThat(owner()).as(ran.output()).isEqualTo(isMoved ? target : source);
    }

    @Test
    void aBackupFromS3ReplacesALostNodeWhoseOldCopyIsSetAside() {
        awaitNodesAndVolumeReady();
        String lost = owner();
        String manager = machineOtherThan(lost);
        writing.lock();
        try {
            place.panal(manager, "volume", "backup", "shop_db").requireSuccess();
            place.machine("kill", lost).requireSuccess();
        } finally {
            writing.unlock();
        }
        Eventually.untilAsserted(() -> assertThat(
                        place.panal(manager, "service", "why", "shop_db").out())
                .contains("volume shop_db is on %s, which is down".formatted(lost), "panal volume forget shop_db"));

        assertThat(place.docker(manager, "service", "ls", "--format", "{{.Replicas}}")
                        .requireSuccess())
                .isEqualTo("0/1");

        place.panal(manager, "volume", "restore", "shop_db").requireSuccess();

        assertAllRows();
        place.machine("start", lost).requireSuccess();
        awaitNodesAndVolumeReady();
        assertAllRows();
        assertThat(owner()).isNotEqualTo(lost);
        assertThat(place.docker(lost, "volume", "ls", "-q").requireSuccess()).contains("shop_db.replaced-");
    }

    @Test
    void aVolumeOutlivesItsStackUntilItIsRemoved() throws IOException {
        awaitNodesAndVolumeReady();
        Path file = Files.writeString(place.storage().resolve("till.yaml"), """
                services:
                  db:
                    image: %s
                    entrypoint: [sleep, "9999"]
                    stop_signal: SIGKILL
                    volumes: ["db:/var/lib/postgresql/data"]
                volumes:
                  db:
                    labels: {io.panal.volume.move: drain}
                """.formatted(swarm.image()));
        place.panal("one", "stack", "deploy", "-c", file.toString(), "till").requireSuccess();
        String[] askOwner = {"volume", "inspect", "-f", "{{.Hostname}}", "till_db"};
        String owner = place.panal("one", askOwner).requireSuccess();
        assertThat(place.panal("one", "volume", "rm", "till_db").err()).contains("in use by till_db");

        place.docker("one", "stack", "rm", "till").requireSuccess();

        Eventually.awaitEqual(
                "the tasks",
                "",
                () -> place.docker(owner, "ps", "-aq", "--filter", "name=till_db")
                        .requireSuccess());
        assertThat(place.panal("one", askOwner).requireSuccess()).isEqualTo(owner);
        place.panal("one", "volume", "rm", "till_db").requireSuccess();
        assertThat(place.docker(owner, "volume", "inspect", "till_db").err()).contains("no such volume");
        assertThat(place.panal("one", "volume", "ls", "-q").requireSuccess()).isEqualTo("shop_db");
    }
}
