package io.panal.program.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Tests different kinds of services on real machines: with health checks, on the host network, with followed
/// logs, as jobs and as stacks.
@OnSharedCluster
class WorkloadIT {
    private final Cluster cluster;
    private final MachineFixture place;

    /// The service name, unique for each test, because containers of a removed service may still exist.
    private final String name;

    WorkloadIT(Cluster cluster) {
        this.cluster = cluster;
        this.place = cluster.place();
        this.name = "work-" + cluster.allocatePort();
    }

    @AfterEach
    void tearDown() {
        cluster.removeService(name);
    }

    @Test
    void aTaskIsRunningOnceHealthyAndIsReplacedWhenUnhealthy() {
        create(
                List.of(
                        "--constraint",
                        "node.hostname==worker-1",
                        "--health-cmd",
                        "test -e /tmp/well",
                        "--health-interval",
                        "200ms",
                        "--health-retries",
                        "1000",
                        "--restart-delay",
                        "100ms"),
                "sleep 1000");
        String ill = awaitContainer("worker-1", "");
        Eventually.awaitEqual("health", "starting", () -> health(ill));
        // The managers learn this a moment later.
        Eventually.awaitEqual(
                "states", "[Starting]", () -> cluster.taskStates(name).toString());

        onWorker("exec", ill, "touch", "/tmp/well");
        cluster.awaitRunning(name, 1);
        assertThat(health(ill)).isEqualTo("healthy");
        cluster.docker("service", "update", "-d", "--health-retries", "20", name)
                .requireSuccess();
        String well = awaitContainer("worker-1", ill);
        onWorker("exec", well, "touch", "/tmp/well");
        cluster.awaitRunning(name, 1);
        onWorker("exec", well, "rm", "/tmp/well");

        String next = awaitContainer("worker-1", well);
        assertThat(next).isNotEqualTo(well);
        assertThat(cluster.docker("service", "ps", "--format", "{{.DesiredState}} {{.CurrentState}}", name)
                        .requireSuccess()
                        .lines())
                .anyMatch(line -> line.matches("Shutdown (Failed|Complete) .*"));
    }

    private String health(String container) {
        return onWorker("inspect", "--format", "{{.State.Health.Status}}", container);
    }

    private String onWorker(String... words) {
        return place.docker("worker-1", words).requireSuccess();
    }

    @Test
    void theDaemonHasAHigherCpuPriorityThanContainers() {
        String nice = "sed 's/.*) //' %s/stat | cut -d' ' -f17";
        String ofContainer =
                onWorker("run", "--rm", cluster.image("busybox"), "sh", "-c", nice.formatted("/proc/self"));
        String ofDaemon = place.runInside(
                        "worker-1",
                        "for each in /proc/$(pgrep -o -x java)/task/*; do %s; done | sort | uniq"
                                .formatted(nice.formatted("$each")))
                .requireSuccess();

        assertThat(List.of(ofContainer.strip(), ofDaemon.strip())).containsExactly("0", "-10");
    }

    @Test
    void aServiceOnTheHostNetworkUsesTheNodesNetworkNamespace() {
        int port = cluster.allocatePort();
        create(
                List.of("--network", "host", "--constraint", "node.hostname==worker-2"),
                "mkdir /w; echo of the host >/w/index.html; exec httpd -f -p %d -h /w".formatted(port));
        cluster.awaitRunning(name, 1);
        String container = awaitContainer("worker-2", "");
        assertThat(place.docker("worker-2", "exec", container, "readlink", "/proc/self/ns/net")
                        .requireSuccess())
                .isEqualTo(place.runInside("worker-2", "readlink /proc/self/ns/net")
                        .requireSuccess());
        assertThat(place.docker("worker-2", "exec", container, "hostname").requireSuccess())
                .isEqualTo("worker-2");
        assertThat(place.docker("worker-2", "exec", container, "cat", "/etc/hosts")
                        .requireSuccess())
                .isEqualTo(place.runInside("worker-2", "cat /etc/hosts").requireSuccess());
        Eventually.untilAsserted(() -> assertThat(Commands.run(
                                "curl",
                                "-sf",
                                "--max-time",
                                "5",
                                "http://%s:%d/".formatted(cluster.address("worker-2"), port))
                        .requireSuccess())
                .isEqualTo("of the host"));
    }

    @Test
    void logsAreFollowedOnAllMachinesAndInTasksThatComeLater() throws Exception {
        create(List.of("--replicas", "1"), "while :; do echo tick; sleep 0.2; done");
        cluster.awaitRunning(name, 1);
        Path outputFile = Files.createTempFile(place.storage(), "followed", ".txt");
        Process following = followLogs(outputFile);
        try {
            Eventually.untilAsserted(
                    () -> assertThat(countLinesOfSlot(outputFile, 1)).isGreaterThan(3));
            cluster.docker("service", "scale", "-d", name + "=5").requireSuccess();
            for (int slot = 1; slot <= 5; slot++) {
                int currentSlot = slot;
                Eventually.untilAsserted(() ->
                        assertThat(countLinesOfSlot(outputFile, currentSlot)).isGreaterThan(3));
            }
            assertThat(following.isAlive()).isTrue();
            for (String machine : cluster.machinesOf(name)) {
                assertThat(Files.readString(outputFile)).contains("@" + machine + " ");
            }
        } finally {
            following.destroy();
            int _ = following.waitFor();
        }
    }

    private Process followLogs(Path outputFile) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(
                        Commands.require("docker").toString(), "service", "logs", "-f", name)
                .redirectOutput(outputFile.toFile())
                .redirectErrorStream(true);
        builder.environment().putAll(place.clientEnvironment("manager-2"));
        return builder.start();
    }

    private long countLinesOfSlot(Path outputFile, int slot) {
        try (var lines = Files.lines(outputFile)) {
            return lines.filter(line -> line.startsWith("%s.%d.".formatted(name, slot)) && line.endsWith(" tick"))
                    .count();
        } catch (IOException failed) {
            throw new AssertionError(outputFile + " cannot be read", failed);
        }
    }

    @Test
    void jobsRunTheDesiredNumberOfTimesAndCountCompletions() {
        create(List.of("--mode", "replicated-job", "--replicas", "3", "--max-concurrent", "2"), "echo done");
        Eventually.awaitEqual("the job", "0/2 (3/3 completed)", this::replicas);
        assertThat(cluster.docker("service", "ps", "--format", "{{.DesiredState}} {{.CurrentState}}", name)
                        .requireSuccess()
                        .lines())
                .hasSize(3)
                .allMatch(line -> line.startsWith("Complete Complete "));
        cluster.removeService(name);
        create(List.of("--mode", "global-job"), "exit 0");
        Eventually.awaitEqual("the job on every machine", "0/0 (5/5 completed)", this::replicas);
        cluster.removeService(name);
        create(
                List.of(
                        "--mode",
                        "replicated-job",
                        "--restart-delay",
                        "100ms",
                        "--mount",
                        "type=volume,source=once,target=/v",
                        "--constraint",
                        "node.hostname==worker-1"),
                "test -e /v/tried || { touch /v/tried; exit 3; }");
        Eventually.awaitEqual("the job that failed first", "0/1 (1/1 completed)", this::replicas);
        assertThat(cluster.docker("service", "ps", "--format", "{{.CurrentState}} {{.Error}}", name)
                        .requireSuccess()
                        .lines())
                .anyMatch(line -> line.startsWith("Failed ") && line.endsWith("\"task: non-zero exit (3)\""));
    }

    private String replicas() {
        return cluster.panal("service", "ls", "--filter", "name=" + name, "--format", "{{.Replicas}}")
                .requireSuccess();
    }

    @Test
    void aStackIsDeployedUpdatedAndRemovedWithItsNetworksSecretsAndConfigs() throws IOException {
        Path compose = place.storage().resolve("stack.yml");
        Files.writeString(place.storage().resolve("word.txt"), "of a config");
        // Older docker clients assume the first format if a file has no version.
        Files.writeString(compose, """
                version: "3.8"
                services:
                  page:
                    image: %1$s
                    command: sh -c "cat /word.txt /run/secrets/key >/tmp/index.html; exec httpd -f -p 80 -h /tmp"
                    networks: [inner]
                    configs: [{source: word, target: /word.txt}]
                    secrets: [key]
                    deploy: {replicas: 2}
                  reader:
                    image: %1$s
                    command: sleep 1000
                    networks: [inner]
                    deploy: {mode: global, endpoint_mode: dnsrr, placement: {constraints: ["node.role==worker"]}}
                networks: {inner: {driver: overlay}}
                configs: {word: {file: ./word.txt}}
                secrets: {key: {file: ./word.txt}}
                """.formatted(cluster.image("busybox")));
        ProcessResult removed;
        try {
            assertThat(deploy(compose).requireSuccess().lines())
                    .contains("Creating network st_inner", "Creating secret st_key", "Creating config st_word")
                    .contains("Creating service st_page", "Creating service st_reader");
            cluster.awaitRunning("st_page", 2);
            cluster.awaitRunning("st_reader", 2);
            String reader = containers("worker-1", "st_reader").getFirst();
            Eventually.awaitEqual(
                    "the page by its name",
                    "of a configof a config",
                    () -> place.docker("worker-1", "exec", reader, "wget", "-q", "-O", "-", "http://page/")
                            .out());
            assertThat(cluster.docker("service", "inspect", "--format", "{{.Endpoint.Spec.Mode}}", "st_page")
                            .requireSuccess())
                    .isEqualTo("vip");
            Files.writeString(place.storage().resolve("word.txt"), "of another");
            assertThat(deploy(compose).err()).contains("only updates to Labels are allowed");
        } finally {
            removed = cluster.docker("stack", "rm", "st");
        }
        assertThat(removed.requireSuccess()).contains("Removing network st_inner");
        assertThat(cluster.docker("network", "ls", "-q", "--filter", "name=st_inner")
                        .requireSuccess())
                .isEmpty();
        assertThat(cluster.docker("stack", "ls", "--format", "{{.Name}}").requireSuccess())
                .isEmpty();
    }

    private ProcessResult deploy(Path compose) {
        return cluster.docker("stack", "deploy", "-c", compose.toString(), "st");
    }

    private void create(List<String> options, String script) {
        List<String> words = new ArrayList<>(List.of("service", "create", "-d", "--name", name));
        words.addAll(options);
        words.addAll(List.of(cluster.image("busybox"), "sh", "-c", script));
        cluster.docker(words.toArray(String[]::new)).requireSuccess();
    }

    private String awaitContainer(String machine, String otherThan) {
        return Eventually.awaitMatch(
                        "a container on " + machine,
                        () -> containers(machine, name),
                        found -> found.size() == 1 && !found.contains(otherThan))
                .getFirst();
    }

    private List<String> containers(String machine, String service) {
        return place.docker(machine, "ps", "-q", "--no-trunc", "--filter", "name=" + service + ".")
                .requireSuccess()
                .lines()
                .toList();
    }

    @Test
    void tasksShareShimsAndTheTasksOfAKilledShimAreReplaced() {
        create(List.of("--constraint=node.hostname==worker-1", "--replicas=5", "--restart-delay=100ms"), "sleep 1000");
        cluster.awaitRunning(name, 5);
        String shared = shimOf(2);
        assertThat(shimOf(4)).isEqualTo(shared);
        assertThat(List.of(shimOf(1), shared, shimOf(3))).doesNotHaveDuplicates();

        // The shim outlives the container for which it was started, whichever that is.
        for (int slot : List.of(2, 4)) {
            onWorker("rm", "-f", containerIn(slot));
            Eventually.untilAsserted(() -> assertThat(shimOf(slot)).isEqualTo(shared));
        }
        assertThat(onWorker("exec", containerIn(2), "echo", "well")).isEqualTo("well");
        String spared = containerIn(3);
        String processes = onWorker("inspect", "-f", "/proc/{{.State.Pid}}", containerIn(2), containerIn(4));

        place.runInside("worker-1", "kill -9 " + shared).requireSuccess();

        Eventually.awaitEqual(
                "their processes",
                "",
                () -> place.runInside("worker-1", "ls -d " + processes.replace('\n', ' '))
                        .out());
        Eventually.untilAsserted(() -> assertThat(List.of(shimOf(2), shimOf(4))).doesNotContain(shared));
        cluster.awaitRunning(name, 5);
        assertThat(containerIn(3)).isEqualTo(spared);
    }

    private String containerIn(int slot) {
        return onWorker("ps", "-q", "-f", "name=%s[.]%d[.]".formatted(name, slot));
    }

    private String shimOf(int slot) {
        return place.runInside(
                        "worker-1", "ps -o ppid= " + onWorker("inspect", "-f", "{{.State.Pid}}", containerIn(slot)))
                .requireSuccess()
                .strip();
    }

    @Test
    void theReplicaCountScalesWithCpuUsage() {
        create(
                List.of(
                        "--constraint=node.hostname==worker-1",
                        "--limit-cpu=0.1",
                        "-l=io.panal.scale.max=2",
                        "-l=io.panal.scale.cpu=0.01",
                        "-l=io.panal.scale.cooldown=1s"),
                "sleep 1000");
        cluster.awaitRunning(name, 1);
        onWorker("exec", "-d", containerIn(1), "sh", "-c", "until [ -e /tmp/calm ]; do :; done");
        cluster.awaitRunning(name, 2);
        onWorker("exec", containerIn(1), "touch", "/tmp/calm");
        cluster.awaitRunning(name, 1);
    }
}
