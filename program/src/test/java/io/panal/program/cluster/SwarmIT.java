package io.panal.program.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/// Tests joining a swarm, and which requests leaders, followers and workers serve.
@OnSharedCluster
class SwarmIT {
    private static final String GLOBAL_SERVICE = "everywhere";

    private final Cluster cluster;
    private final MachineFixture place;

    SwarmIT(Cluster cluster) {
        this.cluster = cluster;
        this.place = cluster.place();
    }

    @Test
    void theJoinTokenDeterminesTheNodesRole() {
        assertThat(cluster.docker("node", "ls", "--format", "{{.Hostname}} {{.ManagerStatus}}")
                        .requireSuccess()
                        .lines())
                .hasSize(5)
                .filteredOn(line -> line.contains(" Leader") || line.contains(" Reachable"))
                .extracting(line -> line.split(" ")[0])
                .containsExactlyInAnyOrderElementsOf(Cluster.MANAGERS);
        assertThat(cluster.token("worker")).startsWith("SWMTKN-1-").isNotEqualTo(cluster.token("manager"));
    }

    @Test
    void aNodeInASwarmCannotJoinAgain() {
        ProcessResult ran = join("worker-1", cluster.token("worker"));
        assertThat(ran.status()).isEqualTo(1);
        assertThat(ran.err())
                .isEqualTo(
                        "Error response from daemon: This node is already part of a swarm. Use \"docker swarm leave\""
                                + " to leave this swarm and join another one.\n");
        assertThat(place.docker("manager-2", "swarm", "init").err()).contains("already part of a swarm");
    }

    @Test
    void aTokenThatIsNotTheSwarmsIsRefused() {
        place.create("stranger");
        try {
            cluster.docker(
                            "service",
                            "create",
                            "-d",
                            "--name",
                            GLOBAL_SERVICE,
                            "--mode",
                            "global",
                            cluster.image("busybox"),
                            "sleep",
                            "1000")
                    .requireSuccess();
            String token = cluster.token("worker");
            String otherSecret = token.substring(0, token.lastIndexOf('-')) + "-5x92zb4snn0i92o1gzc9aaaaa";
            String otherCaToken = "SWMTKN-1-11111111111111111111111111111111111111111111111111"
                    + token.substring(token.lastIndexOf('-'));

            assertThat(join("stranger", otherSecret).err())
                    .contains("A valid join token is necessary to join this cluster");
            assertThat(join("stranger", otherCaToken).err()).contains("remote CA does not match fingerprint");
            assertThat(join("stranger", "SWMTKN-bad").err()).contains("invalid join token");
            assertThat(place.docker(
                                    "stranger",
                                    "swarm",
                                    "join",
                                    "--token",
                                    token,
                                    cluster.address("manager-1") + ":2999")
                            .err())
                    .contains("connection refused");
            assertThat(place.docker("stranger", "info", "--format", "{{.Swarm.LocalNodeState}}")
                            .requireSuccess())
                    .isEqualTo("inactive");
            assertThat(place.docker("stranger", "node", "ls").err())
                    .contains("This node is not a swarm manager. Use \"docker swarm init\" or \"docker swarm join\"");

            assertJoinAndLeave(token);
        } finally {
            cluster.removeService(GLOBAL_SERVICE);
            place.machine("rm", "-f", "-y", "stranger");
        }
        cluster.awaitHealthy();
    }

    private void assertJoinAndLeave(String token) {
        assertThat(join("stranger", token).requireSuccess()).isEqualTo("This node joined a swarm as a worker.");
        Eventually.awaitEqual("the stranger", "Ready", () -> status("stranger"));
        assertGlobalServiceCoversNewNode();
        assertThat(place.docker("stranger", "swarm", "leave").requireSuccess()).isEqualTo("Node left the swarm.");
        assertThat(place.runInside(
                                "stranger",
                                "nft list tables; ip -br link; ip rule | grep fwmark; ls -A /run/panal/network/overlays /run/panal/netns")
                        .output())
                .doesNotContain("panal_", "inet panal", "panalv", "fwmark")
                .doesNotContainPattern("\\d-\\w{8}");
        Eventually.awaitEqual("the stranger", "Down", () -> status("stranger"));
        assertThat(place.panal("manager-2", "node", "rm", "stranger").requireSuccess())
                .isEqualTo("stranger");
        assertThat(status("stranger")).isEmpty();
    }

    /// Asserts that a global service created before the join starts on the new node, stops there on a drain, and
    /// returns on reactivation.
    private void assertGlobalServiceCoversNewNode() {
        Eventually.untilAsserted(
                () -> assertThat(cluster.machinesOf(GLOBAL_SERVICE)).containsAll(Cluster.MACHINES));
        Eventually.untilAsserted(
                () -> assertThat(cluster.machinesOf(GLOBAL_SERVICE)).hasSize(6).contains("stranger"));
        cluster.docker("node", "update", "--availability", "drain", "stranger").requireSuccess();
        Eventually.untilAsserted(() -> {
            assertThat(cluster.machinesOf(GLOBAL_SERVICE)).containsExactlyInAnyOrderElementsOf(Cluster.MACHINES);
            assertThat(place.docker("stranger", "ps", "-q").requireSuccess()).isEmpty();
        });
        cluster.docker("node", "update", "--availability", "active", "stranger").requireSuccess();
        Eventually.untilAsserted(
                () -> assertThat(cluster.machinesOf(GLOBAL_SERVICE)).hasSize(6).contains("stranger"));
    }

    @Test
    void aFollowerServesTheSameRequestsAsTheLeader() {
        String follower = Cluster.otherManager(cluster.leader());
        String port = Integer.toString(cluster.allocatePort());
        try {
            place.docker(
                            follower,
                            "service",
                            "create",
                            "-d",
                            "--name",
                            "follows",
                            "-p",
                            port + ":80",
                            cluster.image("nginx"))
                    .requireSuccess();
            Eventually.awaitEqual(
                    "the task",
                    "1/1",
                    () -> place.panal(
                                    follower, "service", "ls", "--filter", "name=follows", "--format", "{{.Replicas}}")
                            .requireSuccess());
            place.docker(follower, "service", "scale", "-d", "follows=2").requireSuccess();
            Eventually.awaitMatch(
                    "tasks of the service",
                    () -> place.panal(follower, "service", "ps", "follows", "--format", "{{.CurrentState}}")
                            .requireSuccess(),
                    output -> output.lines()
                                    .filter(line -> line.startsWith("Running"))
                                    .count()
                            == 2);
            Eventually.untilAsserted(() -> assertThat(Commands.run(
                                    "curl",
                                    "-sf",
                                    "--max-time",
                                    "10",
                                    "http://%s:%s/".formatted(cluster.address(follower), port))
                            .requireSuccess())
                    .contains("nginx"));
            Eventually.awaitMatch(
                    "the log",
                    () -> place.docker(follower, "service", "logs", "follows").requireSuccess(),
                    output -> output.contains("\"GET / HTTP/1.1\" 200"));
        } finally {
            assertThat(place.docker(follower, "service", "rm", "follows").requireSuccess())
                    .isEqualTo("follows");
        }
    }

    @Test
    void aWorkerRejectsManagerCommands() {
        for (String[] words :
                new String[][] {{"node", "ls"}, {"service", "ls"}, {"service", "create", "--name", "x", "y"}}) {
            ProcessResult ran = place.docker("worker-1", words);
            assertThat(ran.status()).isEqualTo(1);
            assertThat(ran.err())
                    .contains(
                            "This node is not a swarm manager. Worker nodes can't be used to view or modify cluster state."
                                    + " Please run this command on a manager node or promote the current node to a manager.");
        }
        assertThat(Wire.to(place.socket("worker-1")).get("/v1.44/nodes").status())
                .isEqualTo(503);
    }

    private ProcessResult join(String machine, String token) {
        return place.docker(machine, "swarm", "join", "--token", token, cluster.address("manager-1") + ":2377");
    }

    private String status(String node) {
        return cluster.panal("node", "ls", "--filter", "name=" + node, "--format", "{{.Status}}")
                .requireSuccess();
    }
}
