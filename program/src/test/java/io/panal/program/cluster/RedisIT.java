package io.panal.program.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/// Tests `examples/apps/redis` under updates and failures, while a client writes rows to the primary that Sentinel
/// names. The hosts' DNS server never responds.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class RedisIT {
    private static final String PRIMARY =
            "redis-cli -h sentinel -p 26379 sentinel get-master-addr-by-name main | head -1";

    private ApplicationSwarm swarm;
    private CountingClient client;
    /// The number of replicas that must confirm each write. Zero for planned operations, because only a fault may
    /// lose an unconfirmed row.
    private volatile int confirmations;

    @BeforeAll
    void deploy() throws IOException {
        swarm = ApplicationSwarm.create("library/redis:7");
        swarm.silenceNameServers();
        swarm.createSecret("redis_password", "secret");
        swarm.deploy("redis", "redis", Map.of());
        swarm.place()
                .docker(
                        "one",
                        "run -d --restart always --stop-signal KILL --network redis_default redis:7 sleep 99999"
                                .split(" "))
                .requireSuccess();
        client = new CountingClient(
                this::write,
                () -> inClient("redis-cli -h $(%s) smembers rows".formatted(PRIMARY))
                        .out()
                        .lines()
                        .toList());
    }

    private ProcessResult write(int row) {
        return inClient("""
                said=$({ echo sadd rows %d; echo wait %d 1000; } | redis-cli -h $(%s) | xargs)
                echo $said; [[ $said = "1 "[%2$d-2] ]]""".formatted(row, confirmations, PRIMARY));
    }

    private ProcessResult inClient(String script) {
        return swarm.place()
                .runInside(
                        "one",
                        "REDISCLI_AUTH=secret timeout 5 nsenter -t $(pgrep -fx 'sleep 99999') -m -n bash -c '%s'"
                                .formatted(script));
    }

    private String nodeOfPrimary() {
        String slot = inClient(PRIMARY).requireSuccess().replace("redis-", "");
        return swarm.panal("service ps -f desired-state=running -f name=redis_server.%s --format {{.Node}} redis_server"
                .formatted(slot));
    }

    private void awaitMembers(int count) {
        Eventually.untilAsserted(() -> {
            assertThat(swarm.nodesOf("redis_server")).hasSize(count);
            assertThat(swarm.nodesOf("redis_sentinel")).hasSize(count);
            assertThat(inClient("redis-cli -h $(%s) info replication".formatted(PRIMARY))
                            .out())
                    .contains("role:master", "connected_slaves:" + (count - 1));
        });
    }

    private String log() {
        return swarm.place().panal("one", "service", "logs", "redis_sentinel").output();
    }

    private void drainPrimary() {
        String node = nodeOfPrimary();
        swarm.panal("node update --availability drain " + node);
        awaitMembers(2);
        swarm.panal("node update --availability active " + node);
        awaitMembers(3);
        assertThat(nodeOfPrimary()).isNotEqualTo(node);
    }

    @AfterAll
    void tearDown() throws InterruptedException {
        try (var _ = swarm;
                var _ = client) {
            System.out.println(swarm.place()
                            .panal("one", "stack", "ps", "--no-trunc", "redis")
                            .output()
                    + log());
        }
    }

    /// Runs the steps of one scenario: each begins with the state that the preceding step has left.
    @Test
    void redisKeepsItsRowsThroughUpdatesAndFailures() {
        anUpdateHandsThePrimarysRoleOver();
        aDrainHandsThePrimaryRoleOver();
        sentinelReplacesAPrimaryThatLosesItsPower();
        redisRecoversAfterAllNodesReboot();
        aPrimaryThatReturnsEmptyBeforeItIsReplacedErasesNothing();
    }

    private void anUpdateHandsThePrimarysRoleOver() {
        awaitMembers(3);
        client.failuresDuring("an update", () -> swarm.panal("service update -q --force redis_server"));
        awaitMembers(3);
        assertThat(log()).contains("+switch-master").doesNotContain("+odown");
    }

    private void aDrainHandsThePrimaryRoleOver() {
        client.failuresDuring("a drain", this::drainPrimary);
        assertThat(log()).doesNotContain("+odown");
    }

    private void sentinelReplacesAPrimaryThatLosesItsPower() {
        confirmations = 1;
        // That machine has the client and the only manager.
        if (nodeOfPrimary().equals("one")) {
            drainPrimary();
        }
        String node = nodeOfPrimary();
        client.failuresDuring("a power cut", () -> {
            swarm.place().machine("kill", node).requireSuccess();
            awaitMembers(2);
        });
        assertThat(swarm.place().runInside("one", "cat /run/queries").requireSuccess())
                .doesNotContain("redis-", "sentinel-");
        swarm.place().machine("start", node).requireSuccess();
        awaitMembers(3);
    }

    private void redisRecoversAfterAllNodesReboot() {
        client.failuresDuring("a reboot", swarm::rebootEverything);
        awaitMembers(3);
        swarm.awaitNoProblem();
    }

    private void aPrimaryThatReturnsEmptyBeforeItIsReplacedErasesNothing() {
        confirmations = 1;
        awaitMembers(3);
        String node = nodeOfPrimary();
        // Longer than a restart takes.
        inClient(
                        "for slot in 1 2 3; do redis-cli -h sentinel-$slot -p 26379 sentinel set main down-after-milliseconds 15000; done")
                .requireSuccess();
        client.failuresDuring("an empty primary", () -> {
            swarm.place()
                    .runInside(
                            node,
                            "id=$(docker ps -qf name=redis_server); docker exec $id rm -r /data/appendonlydir && docker kill $id")
                    .requireSuccess();
            Eventually.untilAsserted(() -> assertThat(nodeOfPrimary()).isNotEqualTo(node));
            awaitMembers(3);
        });
        assertThat(swarm.place()
                        .runInside(node, "docker logs $(docker ps -qf name=redis_server)")
                        .output())
                .contains("a primary that has the data");
    }
}
