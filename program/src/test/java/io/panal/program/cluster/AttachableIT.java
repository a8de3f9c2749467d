package io.panal.program.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests standalone containers on an attachable overlay network, started with the Docker client on a manager and
/// on workers.
@OnSharedCluster
class AttachableIT {
    private static final String NAME = "attachable";
    /// A subnet with just enough addresses for a single-task service and three containers.
    private static final String SUBNET = "10.78.0.0/29";

    private static final List<String> MACHINES = List.of("manager-2", "worker-1", "worker-2");

    private final Cluster cluster;
    private final MachineFixture place;

    AttachableIT(Cluster cluster) {
        this.cluster = cluster;
        this.place = cluster.place();
    }

    @BeforeEach
    void makeNetwork() {
        cluster.docker("network", "create", "-d", "overlay", "--attachable", "--subnet", SUBNET, NAME)
                .requireSuccess();
    }

    @AfterEach
    void tearDown() {
        MACHINES.forEach(machine -> place.docker(machine, "rm", "-f", containerName(machine)));
        cluster.removeService(NAME);
        Eventually.untilAsserted(() ->
                assertThat(cluster.docker("network", "rm", NAME).isSuccess()).isTrue());
    }

    private static String containerName(String machine) {
        return "guest-of-" + machine;
    }

    private ProcessResult run(String machine, String... options) {
        List<String> words = new ArrayList<>(List.of("run", "-d", "--name", containerName(machine)));
        words.addAll(List.of(options));
        words.addAll(List.of(cluster.image("busybox"), "sleep", "600"));
        return place.docker(machine, words.toArray(String[]::new));
    }

    private ProcessResult execInContainer(String machine, String... words) {
        List<String> all = new ArrayList<>(List.of("exec", containerName(machine)));
        all.addAll(List.of(words));
        return place.docker(machine, all.toArray(String[]::new));
    }

    private ProcessResult ping(String machine, String name) {
        return execInContainer(machine, "ping", "-c", "1", "-W", "2", name);
    }

    @Test
    void containersOnAllNodesReachEachOtherAndServicesAndReleaseTheirAddresses() {
        cluster.docker(
                        "service",
                        "create",
                        "-d",
                        "--name",
                        NAME,
                        "--network",
                        NAME,
                        cluster.image("busybox"),
                        "sh",
                        "-c",
                        "echo it works >/tmp/index.html; exec httpd -f -p 80 -h /tmp")
                .requireSuccess();
        cluster.awaitRunning(NAME, 1);
        run("manager-2", "--network", NAME, "--network-alias", "first").requireSuccess();
        run("worker-1", "--network", NAME).requireSuccess();
        run("worker-2").requireSuccess();
        place.docker("worker-2", "network", "connect", NAME, containerName("worker-2"))
                .requireSuccess();

        for (String from : MACHINES) {
            for (String to : MACHINES) {
                Eventually.untilAsserted(() -> ping(from, containerName(to)).requireSuccess());
            }
            Eventually.untilAsserted(() -> ping(from, "first").requireSuccess());
            Eventually.awaitEqual(
                    "the service's page",
                    "it works",
                    () -> execInContainer(from, "wget", "-qO-", "http://" + NAME + "/")
                            .out()
                            .strip());
        }
        assertThat(cluster.docker("network", "rm", NAME).output()).contains("is in use by");
        assertThat(place.docker("worker-1", "run", "--rm", "--network", NAME, cluster.image("busybox"), "true")
                        .output())
                .contains("network " + NAME + " has no free address: 5 of 5 are in use");

        place.docker("worker-2", "network", "disconnect", NAME, containerName("worker-2"))
                .requireSuccess();
        Eventually.untilAsserted(
                () -> place.docker("worker-1", "run", "--rm", "--network", NAME, cluster.image("busybox"), "true")
                        .requireSuccess());
    }

    @Test
    void anImmediatelyReconnectedContainerGetsTheRequestedAddress() {
        run("manager-2", "--network", NAME).requireSuccess();
        run("worker-1", "--network", NAME).requireSuccess();
        place.docker("worker-1", "network", "disconnect", NAME, containerName("worker-1"))
                .requireSuccess();
        assertThat(place.docker("worker-1", "network", "connect", "--ip6", "fd00::5", NAME, containerName("worker-1"))
                        .err())
                .contains("cannot choose an IPv6 address in network " + NAME);
        place.docker("worker-1", "network", "connect", NAME, containerName("worker-1"))
                .requireSuccess();
        for (String address : List.of("10.78.0.6", "10.78.0.5")) {
            place.docker("worker-1", "network", "disconnect", NAME, containerName("worker-1"))
                    .requireSuccess();
            place.docker("worker-1", "network", "connect", "--ip", address, NAME, containerName("worker-1"))
                    .requireSuccess();
            assertThat(place.docker(
                                    "worker-1",
                                    "inspect",
                                    "-f",
                                    "{{(index .NetworkSettings.Networks \"%s\").IPAddress}}".formatted(NAME),
                                    containerName("worker-1"))
                            .requireSuccess())
                    .isEqualTo(address);
            Eventually.untilAsserted(() -> assertThat(
                            ping("manager-2", containerName("worker-1")).requireSuccess())
                    .contains(address));
        }
    }

    @Test
    void aKilledDaemonKeepsContainersConnectedAndReleasesAddressesOfExitedContainers() {
        run("manager-2", "--network", NAME).requireSuccess();
        run("worker-1", "--network", NAME).requireSuccess();
        Eventually.untilAsserted(
                () -> ping("manager-2", containerName("worker-1")).requireSuccess());

        place.restartDaemon(
                "worker-1",
                "KILL",
                () -> ping("manager-2", containerName("worker-1")).requireSuccess());
        ping("manager-2", containerName("worker-1")).requireSuccess();

        String process = place.docker("worker-1", "inspect", "-f", "{{.State.Pid}}", containerName("worker-1"))
                .requireSuccess()
                .strip();
        place.runInside("worker-1", FaultIT.signalDaemonScript("KILL") + "; kill -9 " + process)
                .requireSuccess();
        Eventually.untilAsserted(
                () -> assertThat(ping("manager-2", containerName("worker-1")).output())
                        .contains("bad address"));
        place.docker("manager-2", "rm", "-f", containerName("manager-2")).requireSuccess();
        Eventually.untilAsserted(() -> assertThat(cluster.docker("network", "inspect", "-f", "{{len .Peers}}", NAME)
                        .out()
                        .strip())
                .isEqualTo("0"));
        cluster.awaitHealthy();
    }

    @Test
    void noLookupFailsWhileTheDaemonRestarts() {
        run("manager-2", "--network", NAME).requireSuccess();
        // Two attempts last only for a restart of five seconds, and a busy host may need more.
        run("worker-1", "--network", NAME, "--dns-option", "attempts:5").requireSuccess();
        Eventually.untilAsserted(
                () -> ping("worker-1", containerName("manager-2")).requireSuccess());
        String lookups = "until [ -e /stop ]; do ping -c 1 -W 5 %s 2>&1 | head -n 1; usleep 100000; done >/lookups"
                .formatted(containerName("manager-2"));
        place.docker("worker-1", "exec", "-d", containerName("worker-1"), "sh", "-c", lookups + "; echo end >>/lookups")
                .requireSuccess();

        place.restartDaemon("worker-1", "TERM");

        Eventually.untilAsserted(
                () -> execInContainer("worker-1", "touch", "/stop").requireSuccess());
        Eventually.untilAsserted(() ->
                assertThat(execInContainer("worker-1", "cat", "/lookups").out()).contains("end"));
        assertThat(execInContainer("worker-1", "cat", "/lookups").requireSuccess())
                .contains("PING")
                .doesNotContain("bad address");
        cluster.awaitHealthy();
    }

    @Test
    void aNonAttachableNetworkIsRejectedWithDockersMessage() {
        cluster.docker("network", "create", "-d", "overlay", "closed").requireSuccess();
        try {
            assertThat(run("worker-1", "--network", "closed").output())
                    .contains("Could not attach to network closed: rpc error: code = PermissionDenied desc ="
                            + " network closed not manually attachable");
        } finally {
            cluster.docker("network", "rm", "closed").requireSuccess();
        }
    }
}
