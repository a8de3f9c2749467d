package io.panal.program.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetSocketAddress;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Tests that no request through a published port or a virtual IP fails while tasks are replaced, in stop-first
/// and in start-first order.
@OnSharedCluster
class HandoverIT {
    private static final String NAME = "handover";
    private static final String CALLER = "handover-caller";
    /// The node that the test drains, which both receives ingress traffic and runs tasks.
    private static final String DRAINED_NODE = "worker-1";

    /// The service's command. An updated task starts listening only after a second, and has no health check.
    private static final String SERVE = "test -z \"$STEP\" || sleep 1; exec nginx -g 'daemon off;'";

    private static final String REQUEST_LOOP = "while sleep 0.02; do "
            + "if wget -q -O /dev/null http://handover/; then echo asked; else echo failed; fi; done";

    private final Cluster cluster;
    private final int port;

    HandoverIT(Cluster cluster) {
        this.cluster = cluster;
        this.port = cluster.allocatePort();
    }

    @AfterEach
    void tearDown() {
        setAvailability("active");
        cluster.removeService(CALLER);
        cluster.removeService(NAME);
        Eventually.untilAsserted(() ->
                assertThat(cluster.docker("network", "rm", NAME).isSuccess()).isTrue());
    }

    @Test
    void noRequestFailsWhileAServiceIsUpdatedRolledBackDrainedAndScaledDown() throws InterruptedException {
        create();
        List<InetSocketAddress> entries = Stream.of("manager-2", "worker-1")
                .map(machine -> new InetSocketAddress(cluster.address(machine), port))
                .toList();
        Requests requests = Requests.start(entries);
        try (requests) {
            cluster.docker("service", "update", "-d", "--env-add", "STEP=2", NAME)
                    .requireSuccess();
            awaitUpdate("completed");
            cluster.docker("service", "update", "-d", "--rollback", NAME).requireSuccess();
            awaitUpdate("rollback_completed");
            setAvailability("drain");
            Eventually.untilAsserted(() -> assertThat(
                            cluster.panal("node", "ps", "--filter", "desired-state=running", "-q", DRAINED_NODE)
                                    .requireSuccess())
                    .isEmpty());
            Eventually.awaitEqual("tasks elsewhere", "4", this::runningTaskCount);
            setAvailability("active");
            cluster.docker("service", "scale", "-d", NAME + "=2").requireSuccess();
            Eventually.awaitEqual("tasks that still run", "2", this::runningTaskCount);
        }

        assertThat(requests.failures()).isEmpty();
        assertThat(requests.requestCount()).isGreaterThan(100);
        List<String> callerLog = cluster.docker("service", "logs", "--raw", CALLER)
                .requireSuccess()
                .lines()
                .toList();
        assertThat(callerLog).hasSizeGreaterThan(20).containsOnly("asked");
    }

    private void setAvailability(String availability) {
        cluster.docker("node", "update", "--availability", availability, DRAINED_NODE)
                .requireSuccess();
    }

    private void create() {
        cluster.docker("network", "create", "-d", "overlay", NAME).requireSuccess();
        cluster.docker(
                        "service",
                        "create",
                        "-d",
                        "--name",
                        NAME,
                        "--network",
                        NAME,
                        "-p",
                        port + ":80",
                        "--replicas",
                        "4",
                        "--rollback-order",
                        "start-first",
                        "--update-parallelism",
                        "2",
                        "--rollback-parallelism",
                        "2",
                        "--update-monitor",
                        "1s",
                        "--rollback-monitor",
                        "1s",
                        cluster.image("nginx"),
                        "sh",
                        "-c",
                        SERVE)
                .requireSuccess();
        cluster.awaitRunning(NAME, 4);
        cluster.docker(
                        "service",
                        "create",
                        "-d",
                        "--name",
                        CALLER,
                        "--network",
                        NAME,
                        "--stop-grace-period",
                        "1s",
                        "--constraint",
                        "node.hostname!=" + DRAINED_NODE,
                        cluster.image("busybox"),
                        "sh",
                        "-c",
                        REQUEST_LOOP)
                .requireSuccess();
        cluster.awaitRunning(CALLER, 1);
        Eventually.untilAsserted(() -> assertThat(
                        cluster.docker("service", "logs", "--raw", CALLER).out())
                .contains("asked"));
    }

    private String runningTaskCount() {
        List<String> states = cluster.panal("service", "ps", "--format", "{{.CurrentState}}", NAME)
                .out()
                .lines()
                .filter(state -> state.startsWith("Running"))
                .toList();
        return Integer.toString(states.size());
    }

    private void awaitUpdate(String state) {
        Eventually.awaitEqual(
                "the update",
                state,
                () -> cluster.panal("service", "inspect", "--format", "{{.UpdateStatus.State}}", NAME)
                        .out()
                        .strip());
    }
}
