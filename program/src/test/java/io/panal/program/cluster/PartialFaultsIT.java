package io.panal.program.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.core.fence.Fences;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests that a database with a standby loses no row during planned maintenance or when a disk stops accepting writes.
/// A client continuously inserts numbered rows.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class PartialFaultsIT {
    private static final String VOLUME = "shop_db";

    /// The compose file of the database. A file `/srv/gate/closed` prevents the database from starting on a
    /// machine, a failure that Panal cannot foresee.
    private static final String STACK = """
            services:
              db:
                image: %s
                entrypoint: [sh, -c, "test ! -e /gate/closed && exec docker-entrypoint.sh postgres"]
                environment: {POSTGRES_HOST_AUTH_METHOD: trust}
                ports: ["5432:5432"]
                volumes: ["db:/var/lib/postgresql/data", "/srv/gate:/gate:ro"]
            volumes:
              db:
                labels: {io.panal.volume.standby: 60s, io.panal.volume.takeover: auto}
            """;

    private final Set<String> committed = ConcurrentHashMap.newKeySet();
    private final Thread client = Thread.ofPlatform().daemon().unstarted(this::insertRows);
    private ThreeManagers swarm;
    private MachineFixture place;
    private String owner;
    private volatile String standby = "one";
    private volatile Instant lastCommitAt = Instant.EPOCH;

    @BeforeAll
    void deploy() throws Exception {
        swarm = ThreeManagers.create(ImageRegistry.postgres());
        place = swarm.place();
        ThreeManagers.MACHINES.forEach(machine -> runOn(machine, "mkdir -p /srv/gate && sync -f /srv/gate"));
        deployStack();
        query("create table if not exists orders (id bigint primary key)");
        client.start();
    }

    private void deployStack() throws IOException {
        Path file = Files.writeString(place.storage().resolve("compose.yaml"), STACK.formatted(swarm.image()));
        panal("stack", "deploy", "--detach=false", "-c", file.toString(), "shop");
    }

    @AfterAll
    void remove() {
        client.interrupt();
        swarm.close();
    }

    /// Waits for a healthy swarm and a usable standby, and then for new rows, so that each test begins with rows
    /// that the standby lacks.
    @BeforeEach
    void awaitStandby() {
        ThreeManagers.MACHINES.forEach(swarm::awaitHealthy);
        Eventually.awaitEqual("the standby's obstacle", "", () -> inspect("Standby.Obstacle"));
        owner = inspect("Hostname");
        standby = inspect("Standby.Hostname");
        assertNoRowIsLost();
    }

    @Test
    void theDatabaseKeepsRunningWhileItsDaemonIsStoppedGracefully() throws IOException {
        String control = Files.readString(Path.of("..", "setup", "machine-daemon"));
        List<String> started = query("select pg_postmaster_start_time()");

        runOn(owner, "set -- term\n" + control);
        Instant defaultFailoverAt = Instant.now().plus(Fences.LEASE).plus(Fences.MARGIN.multipliedBy(2));

        Eventually.awaitMatch("a commit after the usual lease", () -> lastCommitAt, defaultFailoverAt::isBefore);
        assertDoctorSays("its daemon was stopped");
        assertThat(panal("events", "--since", "1h", "shop")).contains("announced its stop");
        runOn(owner, "set -- start\n" + control);
        Eventually.untilAsserted(() -> runOn(
                owner,
                "read end _ < /run/panal/fences/*.lease; test $((end / 100 - $(cut -d. -f1 /proc/uptime))) -le 29"));
        assertNoRowIsLost();
        assertThat(query("select pg_postmaster_start_time()")).isEqualTo(started);
    }

    @Test
    void aDrainHandsTheVolumeOverWithAllRows() {
        place.docker(standby, "node", "update", "--availability", "drain", owner)
                .requireSuccess();

        assertHandedOver();
        panal("node", "update", "--availability", "active", owner);
    }

    @ParameterizedTest
    @ValueSource(strings = {"manager", "worker"})
    void theLastRowsAreSavedFromADiskThatGoesReadOnly(String role) {
        assumeAbortedDisksAreReadable();
        if (role.equals("worker")) {
            panal("node", "demote", owner);
            Eventually.awaitEqual("its role", "Ready", () -> swarm.status(standby, owner));
            Eventually.untilAsserted(() -> runOn(owner, "docker node ls 2>&1 | grep -q 'not a swarm manager'"));
        }

        runOn(owner, "mount -o remount,abort /var/lib/panal");

        assertHandedOver();
        assertThat(inspect("LastTakeover.LossSeconds")).isEqualTo("0");
        assertDoctorSays("node %s: the disk of /var/lib/panal".formatted(owner));
        assertThat(place.runInside(standby, "panal doctor").output()).doesNotContain("is full");
        place.machine("kill", owner).requireSuccess();
        place.machine("start", owner).requireSuccess();
        panal("node", "promote", owner);
        Eventually.untilAsserted(() ->
                runOn(owner, "docker volume ls -q | grep -q replaced && test ! -e /var/lib/panal/volumes/" + VOLUME));
    }

    @Test
    void aReturningOwnerGetsItsVolumeBackFromAStandbyOnWhichTheServiceNeverStarted() {
        runOn(standby, "touch /srv/gate/closed");
        place.machine("kill", owner).requireSuccess();
        Eventually.awaitEqual("the owner", standby, () -> inspect("Hostname"));
        Eventually.untilAsserted(
                () -> assertThat(panal("service", "ps", VOLUME)).contains("non-zero exit (1)"));

        place.machine("start", owner).requireSuccess();

        Eventually.awaitEqual("the owner", owner, () -> inspect("Hostname"));
        assertNoRowIsLost();
        runOn(standby, "rm /srv/gate/closed");
    }

    @Test
    void aLeaderWithAFrozenDiskStepsDownAndHandsItsVolumeOver() {
        String leader = ThreeManagers.MACHINES.stream()
                .filter(machine -> swarm.status(standby, machine).equals("ReadyLeader"))
                .findFirst()
                .orElseThrow();
        if (!leader.equals(owner)) {
            panal("volume", "move", VOLUME, leader);
            awaitStandby();
        }

        runOn(owner, "fsfreeze --freeze /var/lib/panal");
        try {
            Eventually.awaitEqual("the owner", standby, () -> inspect("Hostname"));
            assertNoRowIsLost();
        } finally {
            runOn(owner, "fsfreeze --unfreeze /var/lib/panal");
        }
    }

    @Test
    void aDatabaseThatDiesWhileContainerdHangsIsHandedOver() {
        runOn(owner, "pkill -STOP -x containerd && pkill -QUIT -ox postgres");

        assertHandedOver();
        runOn(owner, "pkill -CONT -x containerd");
    }

    @Test
    void aVolumeWithoutAStandbyMovesOffAReadOnlyDisk() throws IOException {
        assumeAbortedDisksAreReadable();
        panal("service", "update", "-d", "--mount-add", "source=shop_db,target=/var/lib/postgresql/data", VOLUME);
        Eventually.untilAsserted(
                () -> assertThat(panal("service", "inspect", VOLUME)).contains("update completed"));
        assertNoRowIsLost();
        runOn(owner, "mount -o remount,abort /var/lib/panal");
        Eventually.untilAsserted(() -> assertThat(panal("volume", "ls")).contains("Unwritable"));

        panal("volume", "move", VOLUME, standby);

        assertHandedOver();
        place.machine("kill", owner).requireSuccess();
        place.machine("start", owner).requireSuccess();
        ThreeManagers.MACHINES.forEach(swarm::awaitHealthy);
        deployStack();
    }

    private void assumeAbortedDisksAreReadable() {
        String script = """
                cd "$0"; mkdir -p trial; truncate -s 8M trial.img; mkfs.ext4 -qF trial.img; mount -o loop trial.img trial
                echo readable > trial/file; sync -f trial; mount -o remount,abort trial; cat trial/file || :
                """;
        String result = Commands.run(
                        Map.of(),
                        List.of(
                                "unshare",
                                "-m",
                                "sh",
                                "-ec",
                                "PATH=$PATH:/usr/sbin; " + script,
                                place.storage().toString()))
                .requireSuccess();
        Assumptions.assumeTrue(result.equals("readable"), "this kernel reads nothing from an aborted ext4, as 6.12");
    }

    private void assertHandedOver() {
        Eventually.awaitEqual("the owner", standby, () -> inspect("Hostname"));
        assertNoRowIsLost();
        runOn(owner, "! pgrep -x -r D,R,S postgres");
    }

    private void assertDoctorSays(String text) {
        Eventually.untilAsserted(() ->
                assertThat(place.runInside(standby, "panal doctor").output()).contains(text));
    }

    private void assertNoRowIsLost() {
        int before = committed.size();
        Eventually.awaitMatch("new rows", committed::size, now -> now > before + 10);
        Set<String> missing = new TreeSet<>(committed);
        query("select id from orders").forEach(missing::remove);
        assertThat(missing).as("committed rows that are missing").isEmpty();
    }

    private void insertRows() {
        for (long id = 0; !client.isInterrupted(); ) {
            try (var database = new Postgres(place.address(standby), 5432)) {
                while (!client.isInterrupted()) {
                    id++;
                    database.query("insert into orders values (%d)".formatted(id));
                    committed.add(Long.toString(id));
                    lastCommitAt = Instant.now();
                    LockSupport.parkNanos(Duration.ofMillis(50).toNanos());
                }
            } catch (IOException away) {
                LockSupport.parkNanos(Duration.ofMillis(200).toNanos());
            }
        }
    }

    private List<String> query(String sql) {
        List<String> rows = new ArrayList<>();
        Eventually.untilAsserted(() -> {
            try (var database = new Postgres(place.address(standby), 5432)) {
                rows.addAll(database.query(sql));
            } catch (IOException notYet) {
                throw new AssertionError(
                        place.panal(standby, "service", "why", VOLUME).output(), notYet);
            }
        });
        return rows;
    }

    private String inspect(String field) {
        return place.panal(standby, "volume", "inspect", "-f", "{{." + field + "}}", VOLUME)
                .output()
                .strip();
    }

    private String panal(String... words) {
        return place.panal(standby, words).requireSuccess();
    }

    private String runOn(String machine, String script) {
        return place.runInside(machine, script).requireSuccess();
    }
}
