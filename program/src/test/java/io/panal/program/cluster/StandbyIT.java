package io.panal.program.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/// Tests that PostgreSQL under pgbench load fails over to the standby (the volume's replica on another node),
/// after nodes have died in the middle of replication rounds.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class StandbyIT {
    private static final String VOLUME = "shop_db";
    private static final String STACK = """
            services:
              db:
                image: %1$s
                environment: {POSTGRES_HOST_AUTH_METHOD: trust, POSTGRES_INITDB_ARGS: --data-checksums, PGUSER: postgres}
                ports: ["5432:5432"]
                volumes: ["db:/var/lib/postgresql/data", "notes:/notes"]
                healthcheck: {test: pg_isready -h 127.0.0.1 -t 30, interval: 2s, retries: 1, start_period: 2m}
            volumes:
              notes:
              db:
                labels: {io.panal.volume.standby: 5s, io.panal.volume.takeover: %2$s}
            """;
    private static final String BALANCE_TOTALS_QUERY = """
            select sum(abalance) from pgbench_accounts union select sum(tbalance) from pgbench_tellers
            union select sum(bbalance) from pgbench_branches union select sum(delta) from pgbench_history""";

    private ThreeManagers swarm;
    private MachineFixture place;

    @BeforeAll
    void start() throws Exception {
        swarm = ThreeManagers.create(ImageRegistry.postgres());
        place = swarm.place();
        deploy("manual");
        query("create table if not exists marks (name text)");
        inDatabase("pgbench -i -q -s 2");
    }

    @AfterAll
    void remove() {
        swarm.close();
    }

    private void deploy(String failoverMode) throws IOException {
        Path file = Files.writeString(
                place.storage().resolve("compose.yaml"), STACK.formatted(swarm.image(), failoverMode));
        place.panal(manager(), "stack", "deploy", "--detach=false", "-c", file.toString(), "shop")
                .requireSuccess();
    }

    private String manager() {
        return ThreeManagers.MACHINES.stream()
                .filter(place::isRunning)
                .findFirst()
                .orElseThrow();
    }

    private String awaitVolumeNode(String field) {
        return Eventually.awaitMatch(
                field,
                () -> place.panal(manager(), "volume", "inspect", "-f", "{{." + field + "}}", VOLUME)
                        .out()
                        .strip(),
                ThreeManagers.MACHINES::contains);
    }

    private String container() {
        String owner = awaitVolumeNode("Hostname");
        return Eventually.awaitMatch(
                "the container",
                () -> place.docker(owner, "ps", "-q", "-f", "name=shop_db")
                        .out()
                        .strip(),
                id -> !id.isEmpty());
    }

    private String inDatabase(String script) {
        return place.docker(awaitVolumeNode("Hostname"), "exec", container(), "sh", "-ec", script)
                .requireSuccess();
    }

    private List<String> query(String sql) {
        List<String> rows = new ArrayList<>();
        Eventually.untilAsserted(() -> {
            try (var database = new Postgres(place.address(manager()), 5432)) {
                rows.addAll(database.query(sql));
            } catch (IOException notYet) {
                throw new AssertionError(
                        place.panal(manager(), "service", "why", "shop_db").output(), notYet);
            }
        });
        return rows;
    }

    private void startPgbench() {
        place.docker(awaitVolumeNode("Hostname"), "exec", "-d", container(), "pgbench", "-n", "-c2", "-R100", "-T3600")
                .requireSuccess();
        List<String> before = query("select count(*) from pgbench_history");
        Eventually.awaitMatch(
                "new rows", () -> query("select count(*) from pgbench_history"), now -> !now.equals(before));
    }

    /// Writes a marker to both volumes, and waits until the standby contains the marker.
    private void replicateMarker(String name) {
        query("insert into marks values ('%s')".formatted(name));
        inDatabase("echo %s > /notes/mark".formatted(name));
        place.awaitStandby(manager(), VOLUME);
    }

    /// Sends a signal to a machine's daemon as soon as a replication round has created the file.
    private void signalWhenFileExists(String machine, String file, String signal) {
        String script = """
                daemon=$(grep -lx java /proc/[0-9]*/comm | cut -d/ -f3)
                exists() { [ -e "$1" ]; }
                until exists /var/lib/panal/volumes/%s; do sleep 0.01; done
                kill -%s $daemon
                """;
        place.runInside(machine, script.formatted(file, signal)).requireSuccess();
    }

    private void assertDatabaseConsistent(String mark) {
        assertThat(query("select name from marks")).contains(mark);
        assertThat(query(BALANCE_TOTALS_QUERY)).as("pgbench's different sums").hasSize(1);
        assertThat(inDatabase("pg_amcheck --install-missing --heapallindexed postgres; ls -A /notes; cat /notes/mark"))
                .isEqualTo("mark\n" + mark);
    }

    /// Runs the steps of one scenario: each begins with the state that the preceding step has left.
    @Test
    void aStandbyIsKeptCurrentAndTakesOver() throws IOException {
        aStandbyWhoseRoundDoesNotFitMovesToANodeWithRoom();
        replicationResumesAfterDaemonsAreKilledDuringARound();
        aManualFailoverUsesAConsistentCopyAndTheLastRowsCanBeRescued();
        failoverIsAutomaticWhenANodeDiesWhileItsContainersArePaused();
        theStandbyFollowsAMoveAndEndsWithItsLabel();
    }

    private void aStandbyWhoseRoundDoesNotFitMovesToANodeWithRoom() {
        replicateMarker("before the growth");
        String owner = awaitVolumeNode("Hostname");
        String full = awaitVolumeNode("Standby.Hostname");
        // A copy leaves a fortieth of the disk free, so 50 MB are left for rounds.
        place.runInside(full, """
                        set -- $(df -B1 --output=avail,size /var/lib/panal | tail -1)
                        fallocate -l $(($1 - $2 / 40 - 50000000)) /var/lib/panal/ballast
                        """).requireSuccess();

        inDatabase("head -c 100000000 /dev/urandom > /notes/large");

        Eventually.awaitMatch("the standby", () -> awaitVolumeNode("Standby.Hostname"), node -> !node.equals(full));
        replicateMarker("after the growth");
        assertThat(place.runInside(owner, "ls -l /proc/[0-9]*/fd/").out())
                .as("the trace of the owner's disk")
                .contains("trace_pipe");
        Eventually.awaitEqual(
                "what is left",
                "",
                () -> place.runInside(full, "ls -d /var/lib/panal/volumes/.incoming/*")
                        .out()
                        .strip());
        inDatabase("rm /notes/large");
        place.runInside(full, "rm /var/lib/panal/ballast").requireSuccess();
    }

    private void replicationResumesAfterDaemonsAreKilledDuringARound() {
        startPgbench();
        replicateMarker("first");
        String task = container();

        signalWhenFileExists(awaitVolumeNode("Standby.Hostname"), ".incoming/*/journal", "KILL");
        place.awaitStandby(manager(), VOLUME);
        signalWhenFileExists(awaitVolumeNode("Hostname"), ".backups/paused", "KILL");
        place.awaitStandby(manager(), VOLUME);

        replicateMarker("second");
        assertThat(container()).isEqualTo(task);
    }

    private void aManualFailoverUsesAConsistentCopyAndTheLastRowsCanBeRescued() {
        ThreeManagers.MACHINES.forEach(swarm::awaitHealthy);
        replicateMarker("by hand");
        String lost = awaitVolumeNode("Hostname");
        String standby = awaitVolumeNode("Standby.Hostname");
        signalWhenFileExists(standby, ".incoming/*/journal", "STOP");
        place.machine("kill", standby).requireSuccess();
        query("insert into marks values ('last')");
        place.machine("kill", lost).requireSuccess();
        place.machine("start", standby).requireSuccess();
        Eventually.awaitMatch(
                "the node is down", () -> swarm.status(standby, lost), status -> status.startsWith("Down"));
        Eventually.awaitMatch(
                "the standby's node", () -> swarm.status(standby, standby), status -> status.startsWith("Ready"));

        assertThat(place.panal(standby, "volume", "takeover", "--force", VOLUME).requireSuccess())
                .contains("will be lost");

        assertThat(awaitVolumeNode("Hostname")).isEqualTo(standby);
        assertDatabaseConsistent("by hand");
        place.awaitStandby(standby, VOLUME);
        place.machine("start", lost).requireSuccess();
        String copy = Eventually.awaitMatch(
                        "the previous copy",
                        () -> place.panal(standby, "volume", "copies", VOLUME).out(),
                        list -> list.contains(".replaced-"))
                .replaceFirst("(?s).*?(shop_db\\.replaced-[-\\d]+).*", "$1");
        place.docker(lost, "run", "-d", "--name", "rescue", "-v", copy + ":/var/lib/postgresql/data", swarm.image())
                .requireSuccess();
        Eventually.untilAsserted(
                () -> assertThat(place.docker(lost, "exec", "rescue", "psql", "-U", "postgres", "-c", "table marks")
                                .out())
                        .contains("last"));
        place.docker(lost, "rm", "-f", "rescue").requireSuccess();
        assertThat(query("select name from marks")).doesNotContain("last");
    }

    private void failoverIsAutomaticWhenANodeDiesWhileItsContainersArePaused() throws IOException {
        ThreeManagers.MACHINES.forEach(swarm::awaitHealthy);
        deploy("auto");
        startPgbench();
        replicateMarker("by itself");
        String lost = awaitVolumeNode("Hostname");
        String standby = awaitVolumeNode("Standby.Hostname");

        signalWhenFileExists(lost, ".backups/paused", "STOP");
        place.machine("kill", lost).requireSuccess();

        Eventually.awaitEqual("the owner", standby, () -> awaitVolumeNode("Hostname"));
        assertDatabaseConsistent("by itself");
        place.awaitStandby(standby, VOLUME);
        assertThat(awaitVolumeNode("Standby.Hostname")).isNotIn(lost, standby);
    }

    private void theStandbyFollowsAMoveAndEndsWithItsLabel() throws IOException {
        String source = awaitVolumeNode("Hostname");
        place.panal(source, "volume", "move", VOLUME, awaitVolumeNode("Standby.Hostname"))
                .requireSuccess();
        replicateMarker("moved");
        assertThat(awaitVolumeNode("Standby.Hostname")).isEqualTo(source);

        Path file = Files.writeString(
                place.storage().resolve("compose.yaml"),
                STACK.formatted(swarm.image(), "").replaceFirst("labels: .*", "labels: {}"));
        place.panal(source, "stack", "deploy", "--detach", "-c", file.toString(), "shop")
                .requireSuccess();

        for (String machine : List.of(source, awaitVolumeNode("Hostname"))) {
            Eventually.awaitEqual(
                    "what is left",
                    "",
                    () -> place.runInside(machine, "cd /var/lib/panal/volumes; ls -d .incoming/* .outgoing/*")
                            .out()
                            .strip());
        }
    }
}
