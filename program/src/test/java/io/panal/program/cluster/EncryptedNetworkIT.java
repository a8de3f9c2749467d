package io.panal.program.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Tests that services communicate over an encrypted overlay also where the network is trusted, and that a
/// connection survives a killed daemon.
@OnSharedCluster
class EncryptedNetworkIT {
    private static final String NAME = "encrypted";
    private static final String CALLER = "encrypted-caller";
    /// A shell script that sends a line every second over a single connection, and prints each echoed response.
    private static final String ECHO_CLIENT_SCRIPT =
            "while sleep 1; do echo beat; done | nc %s 7000 | while read word; do echo $word; done";

    private final Cluster cluster;
    private final MachineFixture place;

    EncryptedNetworkIT(Cluster cluster) {
        this.cluster = cluster;
        this.place = cluster.place();
    }

    @AfterEach
    void tearDown() {
        cluster.removeService(CALLER);
        cluster.removeService(NAME);
        Eventually.untilAsserted(() ->
                assertThat(cluster.docker("network", "rm", NAME).isSuccess()).isTrue());
    }

    @Test
    void aConnectionInAnEncryptedNetworkOutlivesADaemonThatIsKilled() {
        cluster.docker("network", "create", "-d", "overlay", "--opt", "encrypted", NAME)
                .requireSuccess();
        createService(NAME, "worker-1", "while true; do nc -l -p 7000 -e cat; done");
        createService(CALLER, "worker-2", ECHO_CLIENT_SCRIPT.formatted(NAME));
        awaitMoreEchoes();

        assertThat(place.runInside("worker-1", "nsenter --net=/run/panal/network/wireguard wg show all endpoints")
                        .out())
                .contains(cluster.address("worker-2") + ":7946");
        place.restartDaemon("worker-1", "KILL");
        awaitMoreEchoes();

        assertThat(cluster.docker("service", "ps", "-q", CALLER)
                        .requireSuccess()
                        .lines())
                .hasSize(1);
        assertThat(cluster.docker("service", "ps", "-q", NAME).requireSuccess().lines())
                .hasSize(1);
        assertThat(cluster.docker("network", "inspect", NAME).requireSuccess()).contains("\"encrypted\": \"\"");
        cluster.awaitHealthy();
    }

    private void createService(String name, String machine, String script) {
        cluster.docker(
                        "service",
                        "create",
                        "-d",
                        "--name",
                        name,
                        "--network",
                        NAME,
                        "--constraint",
                        "node.hostname==" + machine,
                        "--stop-grace-period",
                        "1s",
                        cluster.image("busybox"),
                        "sh",
                        "-c",
                        script)
                .requireSuccess();
        cluster.awaitRunning(name, 1);
    }

    private long echoCount() {
        return cluster.docker("service", "logs", "--raw", CALLER).out().lines().count();
    }

    private void awaitMoreEchoes() {
        long before = echoCount();
        Eventually.untilAsserted(() -> assertThat(echoCount()).isGreaterThan(before + 2));
    }
}
