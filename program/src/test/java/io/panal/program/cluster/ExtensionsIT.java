package io.panal.program.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Tests Panal's extensions to Docker's service spec (dependencies, hooks, host options and schedules), set as
/// labels with the stock Docker client.
@OnSharedCluster
class ExtensionsIT {
    private static final String NAME = "web";
    private static final String OTHER = "db";

    private final Cluster cluster;
    private final MachineFixture place;

    ExtensionsIT(Cluster cluster) {
        this.cluster = cluster;
        this.place = cluster.place();
    }

    @AfterEach
    void tearDown() {
        cluster.removeService(NAME);
        cluster.removeService(OTHER);
    }

    private ProcessResult create(String name, String command, String... options) {
        String[] words = new String[options.length + 9];
        System.arraycopy(new String[] {"service", "create", "-d", "--name", name}, 0, words, 0, 5);
        System.arraycopy(options, 0, words, 5, options.length);
        System.arraycopy(new String[] {cluster.image("busybox"), "sh", "-c", command}, 0, words, 5 + options.length, 4);
        return cluster.docker(words);
    }

    @Test
    void aTaskWaitsForAHealthyDependencyAndReportsTheReason() {
        create(NAME, "sleep 1000", "--label", "io.panal.depends-on={\"db\":{\"condition\":\"service_healthy\"}}")
                .requireSuccess();
        Eventually.untilAsserted(() -> assertThat(taskErrors(NAME)).isEqualTo("waits for service db to be created"));

        create(
                        OTHER,
                        "sleep 8; touch /tmp/well; sleep 1000",
                        "--health-cmd",
                        "test -e /tmp/well",
                        "--health-interval",
                        "1s",
                        "--health-retries",
                        "60")
                .requireSuccess();
        Eventually.untilAsserted(() -> assertThat(taskErrors(NAME)).contains("to be healthy: 0 of 1 tasks"));
        cluster.awaitRunning(NAME, 1);
        assertThat(cluster.docker("service", "ls", "--format", "{{.Name}} {{.Replicas}}")
                        .requireSuccess())
                .contains("db 1/1");
    }

    private String taskErrors(String service) {
        return cluster.panal("service", "ps", "--no-trunc", "--format", "{{.Error}}", service)
                .requireSuccess()
                .replace("\"", "");
    }

    @Test
    void commandsRunBeforeAndAfterTheStartAndBeforeTheStop() {
        String hooks = "{\"pre_start\":[{\"command\":[\"sh\",\"-c\",\"echo prepared > /data/told\"]}],"
                + "\"post_start\":[{\"command\":[\"sh\",\"-c\",\"echo started >> /data/told\"]}],"
                + "\"pre_stop\":[{\"command\":[\"sh\",\"-c\",\"echo stopping > /proc/1/fd/1\"]}]}";
        create(
                        NAME,
                        "until grep started /data/told; do sleep 0.1; done; cat /data/told; sleep 1000",
                        "--label",
                        "io.panal.hooks=" + hooks,
                        "--mount",
                        "type=volume,source=told,target=/data",
                        "--stop-grace-period",
                        "5s")
                .requireSuccess();
        cluster.awaitRunning(NAME, 1);
        Eventually.untilAsserted(() -> assertThat(logs()).contains("prepared").contains("started"));

        cluster.docker("service", "update", "-d", "--replicas", "1", "--env-add", "A=1", NAME)
                .requireSuccess();
        Eventually.untilAsserted(() -> assertThat(logs()).contains("stopping"));
    }

    private String logs() {
        return cluster.docker("service", "logs", "--raw", NAME).requireSuccess();
    }

    @Test
    void aFailingPreStartHookIsReported() {
        create(
                        NAME,
                        "sleep 1000",
                        "--label",
                        "io.panal.hooks={\"pre_start\":[{\"command\":[\"sh\",\"-c\",\"echo no table; exit 3\"]}]}")
                .requireSuccess();
        Eventually.untilAsserted(() ->
                assertThat(taskErrors(NAME)).contains("echo no table; exit 3").contains("exit code 3: no table"));
    }

    @Test
    void privilegedHostOptionsApplyOnceTheSwarmAllowsThem() {
        String wishes = "io.panal.host={\"Privileged\":true,\"ShmSize\":16777216}";
        ProcessResult refused = create(NAME, "true", "--label", wishes);
        assertThat(refused.err()).contains("type: panal swarm update --allow privileged");

        place.panal(Cluster.MACHINES.getFirst(), "swarm", "update", "--allow", "privileged")
                .requireSuccess();
        cluster.docker("swarm", "update", "--task-history-limit", "5").requireSuccess();
        create(NAME, "df -k /dev/shm; grep CapEff /proc/self/status; sleep 1000", "--label", wishes)
                .requireSuccess();
        Eventually.untilAsserted(() -> assertThat(logs()).contains("16384").contains("000001ff"));
        place.panal(Cluster.MACHINES.getFirst(), "swarm", "update", "--allow", "")
                .requireSuccess();
    }

    @Test
    void aJobRunsByItsSchedule() {
        create(
                        NAME,
                        "echo done",
                        "--mode",
                        "replicated-job",
                        "--restart-condition",
                        "none",
                        "--label",
                        "io.panal.schedule={\"cron\":\"* * * * *\"}")
                .requireSuccess();
        assertThat(cluster.docker("service", "ps", "-q", NAME).requireSuccess()).isEmpty();
        Eventually.untilAsserted(() -> assertThat(cluster.panal("service", "ps", "--format", "{{.CurrentState}}", NAME)
                        .requireSuccess())
                .startsWith("Complete"));
    }
}
