package io.panal.program.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/// Tests the default fence: PostgreSQL on a volume shared by all nodes loses no committed row when the task's node is
/// partitioned or hangs.
///
/// A client for each machine inserts rows continuously, including on the partitioned machine.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class FenceIT {
    private static final int PORT = 5432;
    private static final String DAEMON = "$(pgrep -f 'program[.]Main daemon' | grep -vx 1)";
    private static final String WATCHER = "$(cat /run/panal/fences/watcher.pid)";

    private final Set<String> committed = ConcurrentHashMap.newKeySet();
    private final AtomicLong ids = new AtomicLong();
    private final List<Thread> clients = new ArrayList<>();
    private ThreeManagers swarm;
    private MachineFixture place;
    private String device = "";

    @BeforeAll
    void deploy() throws Exception {
        swarm = ThreeManagers.create(ImageRegistry.postgres());
        place = swarm.place();
        device = runOnTestHost("truncate -s 1G %1$s && mkfs.ext4 -q %1$s && losetup --find --show %1$s"
                .formatted(place.storage().resolve("shared")));
        String numbers = runOnTestHost("stat -c '0x%t 0x%T' " + device);
        for (String machine : ThreeManagers.MACHINES) {
            runOn(
                    machine,
                    "mkdir -p /dev/disk/by-id && mknod /dev/disk/by-id/shared b %s && docker pull -q %s"
                            .formatted(numbers, swarm.image()));
        }
        assertThat(place.panal("one", "stack", "deploy", "--detach", "-c", writeComposeFile(), "shop")
                        .output())
                .contains("without a quorum of managers, its task stops");
        Eventually.untilAsserted(
                () -> query(databaseNode("one"), "create table if not exists orders (id bigint primary key)"));
        ThreeManagers.MACHINES.forEach(
                machine -> clients.add(Thread.ofPlatform().daemon().start(() -> insertRows(machine))));
    }

    @AfterAll
    void remove() {
        clients.forEach(Thread::interrupt);
        if (!device.isEmpty()) {
            runOnTestHost("losetup --detach " + device);
        }
        swarm.close();
    }

    private String writeComposeFile() throws IOException {
        return Files.writeString(place.storage().resolve("compose.yaml"), """
                services:
                  db:
                    image: %s
                    environment: {POSTGRES_HOST_AUTH_METHOD: trust, PGDATA: /shared/rows}
                    ports: [{target: 5432, published: 5432, mode: host}]
                    volumes: ["db:/shared"]
                volumes:
                  db: {driver_opts: {type: ext4, device: /dev/disk/by-id/shared}}
                """.formatted(swarm.image()))
                .toString();
    }

    /// Runs the steps of one scenario: each begins with the state that the preceding step has left.
    @Test
    void theDatabaseHasOneWriterThroughPartitionsAndHangs() {
        restartingAllDaemonsStopsNoTask();
        aNodeThatIsCutOffLosesNoCommittedRow();
        aPausedTaskEndsAlthoughItsDaemonAndContainerdHang();
        withoutAQuorumAndAWatcherTheKernelCutsTheTaskOffAndItReturnsWithTheQuorum();
        aLabelLetsTheTaskRunOnWithoutALease();
    }

    private void restartingAllDaemonsStopsNoTask() {
        String home = databaseNode("one");
        List<String> started = query(home, "select pg_postmaster_start_time()");
        Eventually.untilAsserted(() -> runOn(home, "kill -9 " + WATCHER));
        Eventually.untilAsserted(() -> runOn(home, "kill -0 " + WATCHER));
        for (String machine : ThreeManagers.MACHINES) {
            place.restartDaemon(machine, machine.equals(home) ? "KILL" : "TERM");
            Eventually.untilAsserted(() -> runOn(machine, "docker node ls"));
            String lease = runOn(home, "cat /run/panal/fences/*.lease");
            Eventually.untilAsserted(() ->
                    assertThat(runOn(home, "cat /run/panal/fences/*.lease")).isNotEqualTo(lease));
        }
        assertThat(query(home, "select pg_postmaster_start_time()")).isEqualTo(started);
    }

    private void aNodeThatIsCutOffLosesNoCommittedRow() {
        String home = databaseNode("one");
        String other = others(home).getFirst();
        String peers = others(home).stream().map(place::address).collect(Collectors.joining(", "));
        runOn(home, """
                nft 'add table inet cut; add chain inet cut in { type filter hook input priority -10; };
                    add chain inet cut out { type filter hook output priority -10; };
                    add rule inet cut in ip saddr { %1$s } drop; add rule inet cut out ip daddr { %1$s } drop'
                """.formatted(peers));
        Eventually.untilAsserted(
                () -> assertThat(tasks(other)).contains("waits for the fence to end the previous task on " + home));
        assertSuccessorHasAllRows(home);
        assertThat(tasks(other)).contains("ended by its fence");
        assertThat(place.runInside(other, "panal doctor").output()).contains("its fence has ended a task");
        runOn(home, "nft delete table inet cut");
        swarm.awaitHealthy(home);
        Eventually.untilAsserted(() -> runOn(home, "! kill -0 " + WATCHER));
    }

    private void aPausedTaskEndsAlthoughItsDaemonAndContainerdHang() {
        String home = databaseNode("one");
        runOn(home, "docker pause $(docker ps -q) && kill -STOP %s $(pgrep -x containerd)".formatted(DAEMON));
        assertSuccessorHasAllRows(home);
        runOn(home, "kill -CONT %s $(pgrep -x containerd)".formatted(DAEMON));
        swarm.awaitHealthy(home);
        Eventually.awaitEqual("its containers", "", () -> runOn(home, "docker ps -q"));
    }

    private void withoutAQuorumAndAWatcherTheKernelCutsTheTaskOffAndItReturnsWithTheQuorum() {
        String home = databaseNode("one");
        ThreeManagers.MACHINES.forEach(machine -> runOn(machine, "kill -STOP " + DAEMON));
        runOn(home, "kill -9 " + WATCHER);
        Eventually.untilAsserted(() -> assertThatThrownBy(() -> new Postgres(place.address(home), PORT).close())
                .isInstanceOf(SocketTimeoutException.class));
        runOn(home, "pgrep -x postgres && kill -CONT " + DAEMON);
        Eventually.untilAsserted(() -> runOn(home, "! pgrep -x postgres"));
        others(home).forEach(machine -> runOn(machine, "kill -CONT " + DAEMON));
        assertAllRows("one");
        assertThat(tasks("one").lines().filter(line -> line.contains("ended by its fence")))
                .hasSize(3);
    }

    private void aLabelLetsTheTaskRunOnWithoutALease() {
        String home = databaseNode("one");
        String tables = "nsenter -n -t $(pgrep -ox postgres) nft list tables";
        assertThat(runOn(home, tables)).contains("panal_fence");
        String container = runOn(home, "docker ps -q");
        place.panal("one", "service", "update", "-d", "--label-add", "io.panal.fence=false", "shop_db")
                .requireSuccess();
        Eventually.untilAsserted(() -> runOn(home, "! kill -0 " + WATCHER));
        assertThat(runOn(home, tables)).doesNotContain("panal_fence");
        assertThat(runOn(home, "docker ps -q")).isEqualTo(container);
    }

    private void assertSuccessorHasAllRows(String lost) {
        String manager = others(lost).getFirst();
        Eventually.untilAsserted(() -> assertThat(databaseNode(manager)).isNotEqualTo(lost));
        runOn(lost, "! pgrep -x -r D,R,S postgres");
        assertAllRows(manager);
    }

    private void assertAllRows(String manager) {
        int before = committed.size();
        Eventually.awaitMatch("new rows", committed::size, now -> now > before + 10);
        Set<String> missing = new TreeSet<>(committed);
        Eventually.untilAsserted(
                () -> query(databaseNode(manager), "select id from orders").forEach(missing::remove));
        assertThat(missing).as("committed rows that are missing").isEmpty();
    }

    private void insertRows(String machine) {
        while (!Thread.currentThread().isInterrupted()) {
            try (var database = new Postgres(place.address(machine), PORT)) {
                while (!Thread.currentThread().isInterrupted()) {
                    long id = ids.incrementAndGet();
                    database.query("insert into orders values (%d)".formatted(id));
                    committed.add(Long.toString(id));
                    LockSupport.parkNanos(Duration.ofMillis(50).toNanos());
                }
            } catch (IOException notHere) {
                LockSupport.parkNanos(Duration.ofMillis(200).toNanos());
            }
        }
    }

    private List<String> query(String machine, String sql) {
        try (var database = new Postgres(place.address(machine), PORT)) {
            return database.query(sql);
        } catch (IOException failed) {
            throw new AssertionError(tasks(machine), failed);
        }
    }

    private String tasks(String manager) {
        return place.panal(
                        manager,
                        "service",
                        "ps",
                        "--no-trunc",
                        "--format",
                        "{{.Node}} {{.DesiredState}} {{.CurrentState}} {{.Error}}",
                        "shop_db")
                .output();
    }

    private String databaseNode(String manager) {
        String tasks = tasks(manager);
        return ThreeManagers.MACHINES.stream()
                .filter(machine -> tasks.contains(machine + " Running Running"))
                .findFirst()
                .orElseThrow(() -> new AssertionError(tasks));
    }

    private static List<String> others(String machine) {
        return ThreeManagers.MACHINES.stream()
                .filter(other -> !other.equals(machine))
                .toList();
    }

    private String runOn(String machine, String script) {
        return place.runInside(machine, script).requireSuccess();
    }

    private static String runOnTestHost(String script) {
        return Commands.run(Map.of(), List.of("sh", "-c", "PATH=$PATH:/usr/sbin; " + script))
                .requireSuccess();
    }
}
