package io.panal.program.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests that tasks keep stable IP addresses, using a Redis Cluster whose six members store each other's addresses
/// in pinned volumes.
class RedisClusterIT {
    private ApplicationSwarm swarm;
    private List<String> members;

    @BeforeEach
    void createCluster() throws IOException {
        swarm = ApplicationSwarm.create("library/redis:7");
        swarm.panal("network create -d overlay --attachable back");
        swarm.place()
                .docker("one", "run -d --stop-signal KILL --network back redis:7 sleep 99999".split(" "))
                .requireSuccess();
        swarm.panal("service create -q --name db --replicas 6 --network back --update-order start-first"
                + " --mount src=db-{{.Task.Slot}},dst=/data --entrypoint redis-server redis:7"
                + " --dir /data --cluster-enabled yes --appendonly yes --protected-mode no");
        members = Eventually.awaitMatch("six members", this::taskAddresses, addresses -> addresses.size() == 6);
        inClient("redis-cli --cluster create %s --cluster-replicas 1 --cluster-yes"
                .formatted(members.stream().map(member -> member + ":6379").collect(Collectors.joining(" "))));
        Eventually.awaitEqual(
                "the writes",
                "OK OK OK",
                () -> inClient("for key in a b c; do redis-cli -c -h db set $key $key; done | xargs"));
    }

    @AfterEach
    void removeMachines() {
        swarm.close();
    }

    private String inClient(String script) {
        return swarm.place()
                .runInside(
                        "one", "timeout 30 nsenter -t $(pgrep -fx 'sleep 99999') -m -n bash -c '%s'".formatted(script))
                .output()
                .strip();
    }

    private List<String> taskAddresses() {
        return inClient("getent hosts tasks.db")
                .lines()
                .map(line -> line.split(" ", 2)[0])
                .sorted()
                .toList();
    }

    private void awaitEveryMemberGivesWorkingAddresses() {
        Eventually.untilAsserted(() -> {
            assertThat(taskAddresses()).isEqualTo(members);
            for (String member : members) {
                String nodes = inClient("redis-cli -h %s cluster nodes".formatted(member));
                assertThat(nodes).doesNotContain("fail", "disconnected");
                assertThat(nodes.lines().map(line -> line.replaceFirst("\\w+ (.*?):6379.*", "$1")))
                        .containsExactlyInAnyOrderElementsOf(members);
                assertThat(inClient("for key in a b c; do redis-cli -c -h %s get $key; done | xargs".formatted(member)))
                        .isEqualTo("a b c");
            }
        });
    }

    @Test
    void membersKeepTheAddressesThatTheyGiveToClients() {
        swarm.panal("service update -q --force db");
        awaitEveryMemberGivesWorkingAddresses();

        swarm.panal("service scale db=0");
        Eventually.awaitEqual("the tasks", "", () -> swarm.panal("service ps -q db"));
        swarm.panal("service scale db=6");
        awaitEveryMemberGivesWorkingAddresses();

        String owner = swarm.panal("service ps -f desired-state=running -f name=db.1 --format {{.Node}} db");
        swarm.panal("volume move db-1 " + (owner.equals("one") ? "two" : "one"));
        awaitEveryMemberGivesWorkingAddresses();
        swarm.awaitNoProblem();
    }
}
