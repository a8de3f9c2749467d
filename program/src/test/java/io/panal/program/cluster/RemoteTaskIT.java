package io.panal.program.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests container commands, such as `docker exec` and `docker logs`, sent to a manager for a task that runs on a
/// worker.
@OnSharedCluster
class RemoteTaskIT {
    private final Cluster cluster;
    private final MachineFixture place;
    private final String name;

    RemoteTaskIT(Cluster cluster) {
        this.cluster = cluster;
        this.place = cluster.place();
        this.name = "remote-" + cluster.allocatePort();
    }

    @BeforeEach
    void create() {
        cluster.docker(
                        "service",
                        "create",
                        "--detach",
                        "--name",
                        name,
                        "--constraint",
                        "node.hostname==worker-1",
                        cluster.image("busybox"),
                        "sh",
                        "-c",
                        "echo begun; exec sleep 1000")
                .requireSuccess();
        cluster.awaitRunning(name, 1);
    }

    @AfterEach
    void tearDown() {
        cluster.removeService(name);
    }

    @ParameterizedTest
    @ValueSource(strings = {"manager-1", "manager-2", "manager-3"})
    void anyManagerRunsCommandsInATaskOfAWorker(String manager) {
        ProcessResult execResult = docker(manager, "exec", name + ".1", "sh", "-c", "hostname; exit 3");
        assertThat(execResult.status()).as(execResult.output()).isEqualTo(3);
        assertThat(execResult.out().strip())
                .isEqualTo(docker(manager, "inspect", "--format", "{{.Config.Hostname}}", name + ".1")
                        .requireSuccess());

        ProcessResult stdinResult = Commands.run(
                place.clientEnvironment(manager),
                List.of("sh", "-c", "seq 100000 | docker exec --interactive %s.1 sh -c 'cat | wc -l'".formatted(name)));
        assertThat(stdinResult.requireSuccess()).isEqualTo("100000");
    }

    @Test
    void logsProcessesStatsAndFilesComeFromTheWorker(@TempDir Path directory) throws IOException {
        String task = name + ".1";
        assertThat(docker("manager-1", "logs", task).requireSuccess()).isEqualTo("begun");
        assertThat(docker("manager-1", "top", task).requireSuccess()).contains("sleep 1000");
        assertThat(docker("manager-1", "stats", "--no-stream", "--format", "{{.PIDs}}", task)
                        .requireSuccess())
                .isEqualTo("1");

        Path sent = Files.write(directory.resolve("sent"), new byte[3_000_000]);
        docker("manager-1", "cp", sent.toString(), task + ":/sent").requireSuccess();
        docker("manager-1", "cp", task + ":/sent", directory.resolve("back").toString())
                .requireSuccess();
        assertThat(directory.resolve("back")).hasSameBinaryContentAs(sent);
    }

    @Test
    void aTasksIdShowsTheTaskAndNamesItsContainer() {
        String task = docker("manager-1", "service", "ps", "--quiet", name).requireSuccess();

        String container = docker("manager-1", "inspect", "--format", "{{.Status.ContainerStatus.ContainerID}}", task)
                .requireSuccess();

        assertThat(docker("manager-1", "exec", task, "true").output())
                .contains("or its container " + container.substring(0, 12));
    }

    @Test
    void aWorkerReachesNoOtherNode() {
        assertThat(docker("worker-2", "exec", name + ".1", "true").output()).contains("No such container");
    }

    private ProcessResult docker(String machine, String... words) {
        return place.docker(machine, words);
    }
}
