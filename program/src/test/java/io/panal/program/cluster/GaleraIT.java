package io.panal.program.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/// Tests `examples/apps/galera` under updates and failures, while a client in the stack's network inserts rows
/// through the service name and reads the rows back.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class GaleraIT {
    private ApplicationSwarm swarm;
    private CountingClient client;

    @BeforeAll
    void deploy() throws IOException {
        swarm = ApplicationSwarm.create("library/mariadb:10.11");
        swarm.createSecret("galera_password", "secret");
        swarm.deploy("galera", "galera", Map.of());
        swarm.place()
                .docker(
                        "one",
                        "run -d --name client --restart always --stop-signal KILL --network galera_default --entrypoint sleep mariadb:10.11 99999"
                                .split(" "))
                .requireSuccess();
        sql("db", "create table orders (id int primary key)").requireSuccess();
        client = new CountingClient(
                row -> sql(
                        "db", "insert into orders values (%d); select id from orders where id = %1$d".formatted(row)),
                () -> sql("db", "select id from orders").out().lines().toList());
    }

    /// Runs an SQL statement from the client container. Uses `nsenter` instead of the daemon, which may be
    /// restarting.
    private ProcessResult sql(String host, String statement) {
        return swarm.place()
                .runInside(
                        "one",
                        "timeout 60 nsenter -t $(pgrep -fx 'sleep 99999') -m -n mariadb -h %s -ushop -psecret shop -Ne \"%s\""
                                .formatted(host, statement));
    }

    private void awaitMembers(int count) {
        Eventually.untilAsserted(() -> {
            assertThat(swarm.nodesOf("galera_db")).hasSize(count);
            assertThat(sql("db", "show status like 'wsrep_cluster_size'").requireSuccess())
                    .endsWith("\t" + count);
        });
    }

    /// Restarts a machine's member without its files, and waits until it has decided twice not to start a cluster.
    private void restartEmpty(String machine) {
        String member = "$(docker ps -qf name=galera_db)";
        Eventually.untilAsserted(() -> swarm.place()
                .runInside(
                        machine,
                        "docker exec %1$s find /var/lib/mysql -mindepth 1 -delete && docker kill %1$s"
                                .formatted(member))
                .requireSuccess());
        Eventually.untilAsserted(() -> assertThat(swarm.place()
                        .runInside(machine, "docker logs " + member)
                        .output())
                .startsWith("waiting for another member\nwaiting for another member"));
    }

    @AfterAll
    void tearDown() throws InterruptedException {
        try (var _ = swarm;
                var _ = client) {
            System.out.println(swarm.place()
                    .panal("one", "stack", "ps", "--no-trunc", "galera")
                    .output());
        }
    }

    /// Runs the steps of one scenario: each begins with the state that the preceding step has left.
    @Test
    void galeraKeepsItsRowsThroughUpdatesAndFailures() throws IOException {
        membersJoinByTheirHostNamesAndAnUpdateFailsNoRequest();
        aRestartOfEachDaemonFailsNoRequest();
        aDrainFailsNoRequest();
        twoMembersGoOnAfterAPowerCutAndTheThirdReturns();
        galeraRecoversAfterAllNodesReboot();
        anEmptyFirstMemberWaitsUntilTheGuidesCommandsRestartGaleraAfterAllNodesLosePower();
    }

    private void membersJoinByTheirHostNamesAndAnUpdateFailsNoRequest() {
        awaitMembers(3);
        assertThat(client.failuresDuring("an update", () -> swarm.panal("service update -q --force galera_db")))
                .isEmpty();
        awaitMembers(3);
    }

    private void aRestartOfEachDaemonFailsNoRequest() {
        assertThat(client.failuresDuring("restarts", swarm::restartEachDaemon)).isEmpty();
    }

    private void aDrainFailsNoRequest() {
        assertThat(client.failuresDuring("a drain", () -> {
                    swarm.panal("node update --availability drain two");
                    awaitMembers(2);
                    swarm.panal("node update --availability active two");
                    awaitMembers(3);
                }))
                .isEmpty();
    }

    private void twoMembersGoOnAfterAPowerCutAndTheThirdReturns() {
        client.failuresDuring("a power cut", () -> {
            swarm.place().machine("kill", "three").requireSuccess();
            awaitMembers(2);
        });
        swarm.place().machine("start", "three").requireSuccess();
        awaitMembers(3);
    }

    private void galeraRecoversAfterAllNodesReboot() {
        client.failuresDuring("a reboot", swarm::rebootEverything);
        awaitMembers(3);
        swarm.awaitNoProblem();
    }

    private void anEmptyFirstMemberWaitsUntilTheGuidesCommandsRestartGaleraAfterAllNodesLosePower() throws IOException {
        String[] blocks = Files.readString(Guide.page("guides/clustered-databases.md"))
                .split("## Bootstrap the cluster", 2)[1]
                .split("```(bash)?", -1);
        String emptied =
                swarm.panal("service ps -f desired-state=running -f name=galera_db.1 --format {{.Node}} galera_db");
        client.failuresDuring("a power cut of all", () -> {
            swarm.place().machine("kill", "one", "two", "three").requireSuccess();
            swarm.place().machine("start", "one", "two", "three").requireSuccess();
            restartEmpty(emptied);
            var byPosition = new TreeMap<Long, String>();
            for (String machine : ApplicationSwarm.MACHINES) {
                if (machine.equals(emptied)) {
                    continue;
                }
                String line = Eventually.awaitMatch(
                                "a position",
                                () -> swarm.place().runInside(machine, blocks[1]),
                                ProcessResult::isSuccess)
                        .requireSuccess();
                byPosition.put(Long.valueOf(line.substring(line.lastIndexOf(':') + 1)), machine);
            }
            swarm.place()
                    .runInside(byPosition.lastEntry().getValue(), blocks[3])
                    .requireSuccess();
        });
        awaitMembers(3);
    }
}
