package io.panal.program.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/// Tests `examples/apps/shop` with `examples/apps/patroni` under updates and failures, while an external client
/// places orders at the swarm's moving address.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ShopIT {
    /// Limits the failed writes in one change of the primary. The client pauses for 0.3 s after each, so this is an
    /// outage of at least 6 s; without a handover, Patroni waits for 20 s.
    private static final int FAILURES_PER_HANDOVER_MAX = 20;

    private ApplicationSwarm swarm;
    private CountingClient client;
    private String address;

    @BeforeAll
    void deploy() throws IOException {
        swarm = ApplicationSwarm.create("library/etcd", "library/patroni");
        address = swarm.place().host().replaceFirst("\\d+$", "10");
        swarm.createSecret("postgres_admin", "secret");
        swarm.createSecret("postgres_shop", "another");
        swarm.deploy("patroni", "postgres", Map.of());
        swarm.deploy("shop", "shop", Map.of());
        swarm.panal("address add " + address);
        client = new CountingClient(
                row -> curl("-m 10 -X POST", "orders/" + row),
                () -> curl("-m 10", "orders").out().lines().toList());
        awaitMembers();
    }

    private ProcessResult curl(String options, String path) {
        return Commands.run(
                "sh",
                "-c",
                "curl -sSk --fail-with-body --connect-to ::%s: %s https://shop.test/%s"
                        .formatted(address, options, path));
    }

    /// Returns the IDs of the manager's running containers whose names contain the string.
    private String containers(String name) {
        return swarm.place().docker("one", "ps", "-q", "-f", "name=" + name).requireSuccess();
    }

    private ProcessResult inMember(String node, String command) {
        return swarm.place().runInside(node, "docker exec $(docker ps -q -f name=postgres_db) " + command);
    }

    /// Returns the nodes whose PostgreSQL member has the role.
    ///
    /// @param role the role as in the paths of Patroni's health checks, such as `primary` or `sync`
    private List<String> nodesWithRole(String role) {
        return ApplicationSwarm.MACHINES.stream()
                .filter(node -> inMember(node, "curl -f 127.0.0.1:8008/" + role).isSuccess())
                .toList();
    }

    /// Returns PostgreSQL's timeline, which each new primary increments.
    private int timeline() {
        String query = "psql -Atc 'select left(pg_walfile_name(pg_current_wal_lsn()), 8)'";
        String digits = inMember(nodesWithRole("primary").getFirst(), query).requireSuccess();
        return Integer.parseInt(digits, 16);
    }

    private void awaitMembers() {
        Eventually.untilAsserted(() -> {
            assertThat(swarm.nodesOf("postgres_etcd")).hasSize(3);
            assertThat(swarm.nodesOf("postgres_db")).hasSize(3);
            assertThat(swarm.nodesOf("shop_web")).hasSize(2).doesNotHaveDuplicates();
            assertThat(nodesWithRole("sync")).hasSize(1);
        });
    }

    @AfterAll
    void tearDown() throws InterruptedException {
        try (var _ = swarm;
                var _ = client) {
            System.out.println(swarm.place().docker("two", "ps", "-a").output());
        }
    }

    /// Runs the steps of one scenario: each begins with the state that the preceding step has left.
    @Test
    void theShopKeepsItsOrdersThroughUpdatesAndFailures() {
        thePrimaryHandsItsRoleOverInAnUpdate();
        aDrainLosesNoRowAndTheMembersReturn();
        aPowerCutOfThePrimaryLosesNoRowAndAnUpdateOfEtcdWaitsForItsNode();
        theRouteAvoidsADeadNodeWithoutAnyManager();
    }

    private void thePrimaryHandsItsRoleOverInAnUpdate() {
        int before = timeline();

        List<String> failures =
                client.failuresDuring("an update", () -> swarm.panal("service update -q --force postgres_db"));

        int handovers = timeline() - before;
        assertThat(handovers).as("changes of the primary").isBetween(1, 3);
        assertThat(failures)
                .hasSizeLessThanOrEqualTo(handovers * FAILURES_PER_HANDOVER_MAX)
                .allMatch(failure -> failure.contains("Try again"));
        assertThat(swarm.place().panal("one", "service", "logs", "postgres_db").output())
                .contains("demoting myself");
        awaitMembers();
        assertThat(inMember("one", "patronictl -c /patroni.yaml list").requireSuccess())
                .contains("Leader");
    }

    private void aDrainLosesNoRowAndTheMembersReturn() {
        assertThat(client.failuresDuring("a drain", () -> {
                    swarm.panal("node update --availability drain one");
                    Eventually.awaitEqual("containers", "", () -> containers("_"));
                    swarm.panal("node update --availability active one");
                    awaitMembers();
                }))
                .hasSizeLessThanOrEqualTo(FAILURES_PER_HANDOVER_MAX)
                .filteredOn(failure -> !failure.contains("Try again"))
                .as("a request may be under way when the address moves")
                .hasSizeLessThan(2);
    }

    /// Verifies that a power failure of the primary's node loses no row, and that an etcd update waits until the
    /// node is back. The primary is not on the manager, because the preceding step drained the manager.
    private void aPowerCutOfThePrimaryLosesNoRowAndAnUpdateOfEtcdWaitsForItsNode() {
        String node = nodesWithRole("primary").getFirst();
        String living = containers("postgres_etcd");

        client.failuresDuring("a power cut", () -> {
            swarm.place().machine("kill", node).requireSuccess();
            Eventually.untilAsserted(
                    () -> assertThat(swarm.nodesOf("postgres_etcd")).hasSize(2));
            swarm.panal("service update -d --force --update-monitor 1s postgres_etcd");
        });
        assertThat(swarm.nodesOf("postgres_etcd")).hasSize(2);
        assertThat(containers("postgres_etcd")).isEqualTo(living);

        client.failuresDuring("the return", () -> {
            swarm.place().machine("start", node).requireSuccess();
            Eventually.awaitEqual(
                    "the update",
                    "completed",
                    () -> swarm.panal("service inspect -f {{.UpdateStatus.State}} postgres_etcd"));
            awaitMembers();
        });
        assertThat(containers("postgres_etcd")).isNotEqualTo(living);
        swarm.awaitNoProblem();
    }

    /// Verifies that the proxy avoids a dead node even while no manager runs. A request to the dead node would
    /// wait two seconds for the connection, and exceed the test's timeout.
    private void theRouteAvoidsADeadNodeWithoutAnyManager() {
        assertThat(swarm.nodesOf("shop_web")).contains("one");

        swarm.place().machine("kill", "one").requireSuccess();

        Eventually.untilAsserted(() ->
                assertThat(curl("-m 1.9", "?[1-8]").out().lines()).hasSize(8).containsOnly("Welcome to the shop."));
    }
}
