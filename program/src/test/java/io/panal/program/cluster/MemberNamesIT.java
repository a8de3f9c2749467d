package io.panal.program.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/// Tests the DNS names with which members of a clustered application, such as etcd, discover each other, using the
/// stock Docker client. The hosts' DNS server never responds.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class MemberNamesIT {
    private ApplicationSwarm swarm;

    @BeforeAll
    void setUp() throws IOException {
        swarm = ApplicationSwarm.create("library/etcd", "library/redis:7");
        swarm.silenceNameServers();
        shell("docker network create -d overlay --attachable --subnet 10.9.0.0/24 back");
        shell("docker run -d --name witness --network back redis:7");
    }

    @AfterAll
    void tearDown() {
        swarm.close();
    }

    private String shell(String script) {
        return swarm.place().runInside("one", script).requireSuccess();
    }

    private List<String> lookUp(String names) {
        return shell("docker exec witness getent hosts %s || true".formatted(names))
                .lines()
                .toList();
    }

    /// Runs the steps of one scenario: each begins with the state that the preceding step has left.
    @Test
    void membersFindEachOtherByNameFromTheirStartToTheirStop() {
        allTasksHaveADnsNameAndNoSlotNameIsForwardedUpstream();
        aTaskIsReachableDuringItsHookWhateverStopsIt();
        etcdBootstrapsAndRecoversWithAHealthCheckThatNeedsQuorum();
    }

    private void allTasksHaveADnsNameAndNoSlotNameIsForwardedUpstream() {
        shell("""
                docker service create -d --name www --network name=back,alias=site --endpoint-mode dnsrr --replicas 3 \
                  --hostname 'db-{{.Task.Slot}}' --health-cmd 'hostname | grep 1' --health-start-period 1h redis:7""");
        Eventually.untilAsserted(() -> {
            assertThat(lookUp("tasks.www")).hasSize(1);
            assertThat(lookUp("all-tasks.www all-tasks.site all-tasks.www.back"))
                    .hasSize(9);
        });
        assertThat(lookUp("db-1 db-2 db-3.back")).hasSize(3);

        shell(": >/run/queries; docker service scale -d www=0");
        Eventually.untilAsserted(() -> assertThat(lookUp("all-tasks.www")).isEmpty());
        assertThat(lookUp("db-1 DB-2.back db-3.corp.test www.1.%s 10.9.0.200".formatted("x".repeat(25))))
                .isEmpty();
        assertThat(shell("cat /run/queries")).doesNotContainIgnoringCase("db-", "tasks", "xxx", "arpa");

        shell("for name in www.corp.test db-1.other.test db-77; do docker exec -d witness getent hosts $name; done");
        Eventually.untilAsserted(
                () -> assertThat(shell("cat /run/queries")).contains("'\\x03www\\x04corp", "other", "db-77"));
    }

    /// Verifies that a task stays reachable during the pre-stop hook on an update, a drain, a shutdown and a
    /// scale-down. The hook makes the witness container send a Redis key to the task, addressed by the slot's
    /// name.
    private void aTaskIsReachableDuringItsHookWhateverStopsIt() {
        shell("""
                docker service create -q --name giver --network back --hostname 'giver-{{.Task.Slot}}' \
                  --constraint node.role==worker --label 'io.panal.pre-stop=redis-cli -h witness set key 1 &&
                    redis-cli -h witness migrate $(hostname) 6379 key 0 3000 replace | tee /dev/stderr | grep OK &&
                    redis-cli -h witness incr hooks' redis:7""");
        shell("docker service update -q --force giver");
        String drained = awaitHooks(1);
        shell("docker node update --availability drain " + drained);
        String stopped = awaitHooks(2);
        shell("docker node update --availability active " + drained);
        swarm.place().machine("stop", stopped).requireSuccess();
        assertThat(awaitHooks(3)).isEqualTo(drained);
        swarm.place().machine("start", stopped).requireSuccess();
        shell("docker service scale -d giver=0");
        Eventually.awaitEqual("hooks", "4", this::hookCount);
    }

    private String hookCount() {
        return shell("docker exec witness redis-cli get hooks");
    }

    /// Waits until the pre-stop hook has run `count` times, and returns the node of the replacement task.
    private String awaitHooks(int count) {
        Eventually.awaitEqual("hooks", Integer.toString(count), this::hookCount);
        return Eventually.awaitMatch("a task", () -> swarm.nodesOf("giver"), nodes -> nodes.size() == 1)
                .getFirst();
    }

    /// Verifies that etcd forms a cluster and recovers from quorum loss, although the health check requires
    /// quorum. The check has no start period, so a member without a majority is killed repeatedly.
    private void etcdBootstrapsAndRecoversWithAHealthCheckThatNeedsQuorum() {
        shell("""
                member='etcd-{{.Task.Slot}}'
                docker service create -d --name etcd --network back --hostname $member --replicas 3 \
                  --replicas-max-per-node 1 --mount src=$member,dst=/data -e ETCD_NAME=$member \
                  -e ETCD_INITIAL_ADVERTISE_PEER_URLS=http://$member:2380 --stop-grace-period 2s \
                  --health-cmd 'etcdctl --command-timeout 1s endpoint health' --health-interval 1s \
                  etcd etcd --data-dir /data/etcd --listen-peer-urls http://0.0.0.0:2380 \
                  --initial-cluster etcd-1=http://etcd-1:2380,etcd-2=http://etcd-2:2380,etcd-3=http://etcd-3:2380""");
        String etcdctl = "docker exec $(docker ps -qf name=etcd) etcdctl ";
        Eventually.untilAsserted(() -> assertThat(swarm.nodesOf("etcd")).hasSize(3));
        shell(etcdctl + "put row kept");

        swarm.place().machine("kill", "two", "three").requireSuccess();
        Eventually.untilAsserted(() -> assertThat(
                        swarm.panal("service ps --no-trunc -f node=one etcd").lines())
                .filteredOn(line -> line.contains("unhealthy"))
                .hasSizeGreaterThan(1));
        swarm.place().machine("start", "two").requireSuccess();
        Eventually.untilAsserted(() -> assertThat(shell(etcdctl + "get row")).contains("kept"));
        swarm.place().machine("start", "three").requireSuccess();
        Eventually.untilAsserted(() -> assertThat(swarm.nodesOf("etcd")).hasSize(3));
    }
}
