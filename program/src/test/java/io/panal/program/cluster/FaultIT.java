package io.panal.program.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Injects faults into a real cluster (killed daemons, power failures, partitions), and tests that services and
/// the API keep working.
@OnSharedCluster
class FaultIT {
    private static final int PORT = 8123;
    private static final String NAME = "kept";

    private final Cluster cluster;
    private final MachineFixture place;

    FaultIT(Cluster cluster) {
        this.cluster = cluster;
        this.place = cluster.place();
    }

    @AfterEach
    void restoreCluster() {
        for (String machine : Cluster.MACHINES) {
            if (!place.isRunning(machine)) {
                place.machine("start", machine).requireSuccess();
            }
        }
        cluster.awaitHealthy();
        cluster.removeService(NAME);
    }

    @Test
    void aKilledLeaderIsReplacedAndNothingAcknowledgedIsLost() {
        String leader = cluster.leader();
        String other = Cluster.otherManager(leader);
        create("--constraint", "node.role==worker", "--replicas", "2");

        place.machine("kill", leader).requireSuccess();

        Eventually.awaitMatch(
                "another leader",
                () -> place.panal(other, "node", "ls", "--format", "{{.Hostname}} {{.ManagerStatus}}")
                        .out(),
                output -> output.contains(" Leader") && !output.contains(leader + " Leader"));
        assertThat(place.docker(other, "service", "inspect", "--format", "{{.Spec.Name}}", NAME)
                        .requireSuccess())
                .isEqualTo(NAME);
        Eventually.untilAsserted(
                () -> place.docker(other, "service", "scale", "-d", NAME + "=3").requireSuccess());
        Eventually.awaitEqual(
                "tasks",
                "3/3",
                () -> place.panal(other, "service", "ls", "--filter", "name=" + NAME, "--format", "{{.Replicas}}")
                        .out()
                        .strip());
        place.machine("start", leader).requireSuccess();
        cluster.awaitHealthy();
        assertThat(place.docker(leader, "service", "ls", "--filter", "name=" + NAME, "--format", "{{.Replicas}}")
                        .requireSuccess())
                .isEqualTo("3/3");
    }

    @Test
    void noRequestFailsWhileTheLeaderDiesAndEachIsDoneOnce() throws Exception {
        String leader = cluster.leader();
        List<String> others = Cluster.MANAGERS.stream()
                .filter(manager -> !manager.equals(leader))
                .toList();
        Path content = Files.writeString(place.storage().resolve("burst"), "content");
        CountDownLatch begun = new CountDownLatch(6);
        List<Callable<ProcessResult>> requests = IntStream.range(0, 30)
                .<Callable<ProcessResult>>mapToObj(number -> () -> {
                    ProcessResult ran = place.docker(
                            others.get(number % others.size()),
                            "config",
                            "create",
                            "burst-" + number,
                            content.toString());
                    begun.countDown();
                    return ran;
                })
                .toList();
        try (ExecutorService four = Executors.newFixedThreadPool(4)) {
            List<Future<ProcessResult>> running =
                    requests.stream().map(four::submit).toList();
            begun.await();
            place.runInside(leader, signalDaemonScript("KILL")).requireSuccess();
            for (Future<ProcessResult> request : running) {
                request.get().requireSuccess();
            }
        }
        List<String> made = cluster.docker("config", "ls", "--filter", "name=burst-", "--format", "{{.Name}}")
                .requireSuccess()
                .lines()
                .toList();
        assertThat(made).hasSize(30).doesNotHaveDuplicates();
        made.forEach(name -> cluster.docker("config", "rm", name).requireSuccess());
    }

    @Test
    void tasksMoveFromAStoppedMachineAndItDoesNotKeepThem() {
        create("--constraint", "node.role==worker", "--replicas", "4");
        assertThat(cluster.machinesOf(NAME)).contains("worker-2");

        place.machine("stop", "worker-2").requireSuccess();
        Eventually.awaitEqual(
                "machines of the tasks",
                "[worker-1, worker-1, worker-1, worker-1]",
                () -> cluster.machinesOf(NAME).toString());

        place.machine("start", "worker-2").requireSuccess();
        cluster.awaitHealthy();
        Eventually.untilAsserted(() -> assertThat(containers("worker-2")).isEmpty());
        assertThat(cluster.machinesOf(NAME)).hasSize(4).containsOnly("worker-1");
    }

    @Test
    void aPartitionedMachineRecoversAutomatically() {
        create("--publish", PORT + ":80", "--replicas", "5");
        String cutOff = "worker-1";
        String rules = "add table inet cut; add chain inet cut in { type filter hook input priority 0; };"
                + " add rule inet cut in iifname eth0 drop";
        place.runInside(cutOff, "nft '%s'".formatted(rules)).requireSuccess();
        try {
            Eventually.untilAsserted(
                    () -> assertThat(cluster.panal("node", "inspect", "--format", "{{.Status.State}}", cutOff)
                                    .requireSuccess())
                            .isEqualTo("down"));
            Eventually.untilAsserted(
                    () -> assertThat(cluster.machinesOf(NAME)).hasSize(5).doesNotContain(cutOff));
        } finally {
            place.runInside(cutOff, "nft delete table inet cut").requireSuccess();
        }

        cluster.awaitHealthy();
        Eventually.untilAsserted(
                () -> assertThat(place.panal("manager-1", "network", "doctor").requireSuccess())
                        .contains("no differences"));
        Eventually.untilAsserted(() -> Commands.run(
                        "curl", "-sf", "--max-time", "5", "http://%s:%d/".formatted(cluster.address(cutOff), PORT))
                .requireSuccess());
    }

    @Test
    void aFollowerThatReceivesNoPacketsDoesNotDeposeTheLeader() {
        String leader = cluster.leader();
        String follower = Cluster.otherManager(leader);
        String term = "grep -h ^term= /var/lib/panal/swarm/raft/log/*/current/raft-meta";
        String before = place.runInside(leader, term).requireSuccess();
        String rules = "add table inet cut; add chain inet cut in { type filter hook input priority 0; };"
                + " add rule inet cut in iifname eth0 drop";
        place.runInside(follower, "nft '%s'".formatted(rules)).requireSuccess();
        try {
            Eventually.awaitMatch(
                    "the follower's opinion",
                    () -> place.docker(follower, "info", "--format", "{{.Swarm.Error}}")
                            .out(),
                    output -> output.contains("does not have a leader"));
        } finally {
            place.runInside(follower, "nft delete table inet cut").requireSuccess();
        }

        Eventually.untilAsserted(() -> place.panal(follower, "node", "ls").requireSuccess());
        assertThat(place.runInside(follower, term).requireSuccess()).isEqualTo(before);
        assertThat(cluster.leader()).isEqualTo(leader);
    }

    @Test
    void aManagerWithADamagedLogFetchesTheStateAgainAsANewMember() {
        String damaged = Cluster.otherManager(cluster.leader());
        create("--constraint", "node.hostname==" + damaged, "--replicas", "1");
        List<String> running = containers(damaged);
        String member = "tail -c +13 /var/lib/panal/swarm/raft/member";
        String before = place.runInside(damaged, member).requireSuccess();

        place.runInside(
                        damaged,
                        "for f in /var/lib/panal/swarm/raft/log/*/current/log_*; do"
                                + " printf XXXX | dd of=$f bs=1 seek=20 conv=notrunc; done; "
                                + signalDaemonScript("KILL"))
                .requireSuccess();

        Eventually.untilAsserted(() -> {
            assertThat(place.runInside(damaged, member).requireSuccess()).isNotEqualTo(before);
            assertThat(place.panal(damaged, "service", "ls").requireSuccess()).contains(NAME);
        });
        place.docker(damaged, "service", "update", "-d", "--label-add", "after=damage", NAME)
                .requireSuccess();
        place.runInside(damaged, "grep -rq XXXX /var/lib/panal/swarm/raft-damaged")
                .requireSuccess();
        assertThat(containers(damaged)).isEqualTo(running);
    }

    @Test
    void aMachineWithoutPowerLosesItsTasksToOthers() {
        create("--constraint", "node.role==worker", "--replicas", "2");
        place.machine("kill", "worker-1").requireSuccess();
        Eventually.awaitEqual(
                "machines of the tasks",
                "[worker-2, worker-2]",
                () -> cluster.machinesOf(NAME).toString());
        place.machine("start", "worker-1").requireSuccess();
        cluster.awaitHealthy();
        Eventually.untilAsserted(() -> assertThat(containers("worker-1")).isEmpty());
    }

    /// Verifies that a powered-off node is marked down, while a node with a hanging daemon stays ready. With a
    /// heartbeat period of an hour, only the kernels' responses distinguish the two cases.
    @Test
    void aMachineWithoutPowerIsDownAndOneWhoseDaemonHangsIsNot() {
        cluster.docker("swarm", "update", "--dispatcher-heartbeat", "1h").requireSuccess();
        place.runInside("worker-2", signalDaemonScript("STOP")).requireSuccess();
        try {
            place.machine("kill", "worker-1").requireSuccess();
            Eventually.awaitEqual("the state of worker-1", "down", () -> state("worker-1"));
            assertThat(state("worker-2")).isEqualTo("ready");
        } finally {
            cluster.docker("swarm", "update", "--dispatcher-heartbeat", "5s").requireSuccess();
            place.runInside("worker-2", signalDaemonScript("CONT")).requireSuccess();
        }
    }

    private String state(String machine) {
        return cluster.panal("node", "inspect", "--format", "{{.Status.State}}", machine)
                .out()
                .strip();
    }

    @Test
    void aMachineWithoutPowerGetsNoNewConnectionsEvenWithoutManagers() {
        create("--constraint", "node.role==worker", "-p", PORT + ":80", "--replicas", "2");
        Eventually.awaitEqual("six requests in turn", "answered", () -> sendSixRequests("worker-2"));
        for (String manager : Cluster.MANAGERS) {
            place.runInside(manager, signalDaemonScript("STOP")).requireSuccess();
        }
        try {
            place.machine("kill", "worker-1").requireSuccess();
            Eventually.awaitEqual("six requests in turn", "answered", () -> sendSixRequests("worker-2"));
        } finally {
            for (String manager : Cluster.MANAGERS) {
                place.runInside(manager, signalDaemonScript("CONT")).requireSuccess();
            }
        }
    }

    private String sendSixRequests(String machine) {
        return IntStream.range(0, 6)
                        .mapToObj(_ -> Commands.run(
                                "curl",
                                "-sf",
                                "--max-time",
                                "2",
                                "http://%s:%d/".formatted(cluster.address(machine), PORT)))
                        .allMatch(response -> response.out().contains("Welcome to nginx"))
                ? "answered"
                : "not all answered";
    }

    @Test
    void containersOutliveTheirDaemonAndItsContainerd() {
        create("--constraint", "node.hostname==worker-1", "--replicas", "1");
        String process = containerPid();
        for (String killed : List.of("panal daemon", "containerd")) {
            if (killed.equals("containerd")) {
                place.runInside("worker-1", killContainerd()).requireSuccess();
            } else {
                place.restartDaemon("worker-1", "KILL");
            }

            Eventually.untilAsserted(() -> place.panal("worker-1", "version").requireSuccess());
            Eventually.awaitEqual("the container after " + killed + " was killed", process, this::containerPid);
            cluster.awaitHealthy();
            cluster.awaitRunning(NAME, 1);
            assertThat(cluster.docker("service", "ps", "-q", NAME)
                            .requireSuccess()
                            .lines())
                    .hasSize(1);
        }
        cluster.docker("service", "rm", NAME).requireSuccess();
        Eventually.untilAsserted(() -> assertThat(containers("worker-1")).isEmpty());
    }

    /// Returns a shell script that sends the signal, such as `KILL`, to the Panal daemon of a machine.
    static String signalDaemonScript(String signal) {
        return "for p in /proc/[0-9]*; do case $(tr '\\0' ' ' <$p/cmdline) in *io.panal.program.Main\\ daemon*)"
                + " kill -" + signal + " ${p#/proc/};; esac; done";
    }

    private static String killContainerd() {
        return "kill -9 $(cat /run/panal/containerd/containerd.pid)";
    }

    private String containerPid() {
        List<String> containers = containers("worker-1");
        return containers.size() == 1
                ? place.docker("worker-1", "inspect", "--format", "{{.State.Pid}}", containers.getFirst())
                        .out()
                        .strip()
                : containers.toString();
    }

    private List<String> containers(String machine) {
        return place.docker(machine, "ps", "-q", "--no-trunc", "--filter", "name=" + NAME + ".")
                .out()
                .lines()
                .toList();
    }

    private void create(String... options) {
        List<String> words = new ArrayList<>(List.of("service", "create", "-d", "--name", NAME));
        words.addAll(List.of(options));
        words.add(cluster.image("nginx"));
        cluster.docker(words.toArray(String[]::new)).requireSuccess();
        cluster.awaitRunning(NAME, Integer.parseInt(options[options.length - 1]));
    }
}
