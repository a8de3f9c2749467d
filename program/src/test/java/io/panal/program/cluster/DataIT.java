package io.panal.program.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Tests the data that service tasks receive: templated configs and secrets, and volumes.
@OnSharedCluster
class DataIT {
    private final Cluster cluster;
    private final MachineFixture place;
    private final String name;

    DataIT(Cluster cluster) {
        this.cluster = cluster;
        this.place = cluster.place();
        this.name = "data-" + cluster.allocatePort();
    }

    @AfterEach
    void tearDown() {
        cluster.removeService(name);
    }

    private void create(String... options) {
        List<String> words = new ArrayList<>(
                List.of("service", "create", "-d", "--name", name, "--constraint", "node.hostname==worker-1"));
        words.addAll(List.of(options));
        words.addAll(List.of(cluster.image("busybox"), "sleep", "1000"));
        cluster.docker(words.toArray(String[]::new)).requireSuccess();
    }

    private String container() {
        return place.docker("worker-1", "ps", "-q", "--filter", "name=" + name + ".")
                .requireSuccess();
    }

    private String taskStateAndError() {
        return cluster.panal("service", "ps", "--no-trunc", "--format", "{{.CurrentState}} {{.Error}}", name)
                .requireSuccess();
    }

    @Test
    void templatedConfigsAndSecretsAreExpandedForTheTask() throws IOException {
        Path text = place.storage().resolve("template.txt");
        Files.writeString(text, "{{.Service.Name}}.{{.Task.Slot}} on {{.Node.Hostname}} is {{env \"COLOUR\"}}");
        cluster.docker("config", "create", "--template-driver", "golang", name, text.toString())
                .requireSuccess();
        cluster.docker("secret", "create", "--template-driver", "golang", name, text.toString())
                .requireSuccess();
        create("--env", "COLOUR=blue", "--config", "source=" + name + ",target=/said", "--secret", name);
        cluster.awaitRunning(name, 1);

        String expectedContent = name + ".1 on worker-1 is blue";
        assertThat(place.docker("worker-1", "exec", container(), "cat", "/said", "/run/secrets/" + name)
                        .requireSuccess())
                .isEqualTo(expectedContent + expectedContent);

        Files.writeString(text, "{{range .Networks}}");
        assertThat(cluster.docker("config", "create", "--template-driver", "golang", name + "-2", text.toString())
                        .err())
                .contains("{{range .Networks}} is not known in a template");
    }

    @Test
    void aServicesVolumeIsMadeWithItsLabels() {
        create("--mount", "type=volume,source=" + name + ",target=/kept,volume-label=course=swarm");
        cluster.awaitRunning(name, 1);

        assertThat(place.docker("worker-1", "volume", "ls", "-q", "--filter", "label=course=swarm")
                        .requireSuccess())
                .isEqualTo(name);
    }

    @Test
    void aServiceGoesToTheNodeThatHasItsVolumeAndNeverStartsWithoutItsFiles() {
        String mount = name + ":/kept";
        place.docker("worker-2", "run", "--rm", "-v", mount, cluster.image("busybox"), "touch", "/kept/mark")
                .requireSuccess();
        cluster.docker(
                        "service",
                        "create",
                        "-d",
                        "--name",
                        name,
                        "--stop-grace-period",
                        "0s",
                        "--mount",
                        "source=%s,target=/kept".formatted(name),
                        cluster.image("busybox"),
                        "sleep",
                        "1000")
                .requireSuccess();
        cluster.awaitRunning(name, 1);
        assertThat(cluster.docker("exec", name + ".1", "ls", "/kept").requireSuccess())
                .isEqualTo("mark");

        String folder = place.docker("worker-2", "volume", "inspect", "-f", "{{.Mountpoint}}", name)
                .requireSuccess()
                .replace("/_data", "");
        place.runInside("worker-2", "mv %1$s %1$s-lost".formatted(folder)).requireSuccess();
        cluster.docker("service", "update", "-d", "--force", name).requireSuccess();
        Eventually.untilAsserted(
                () -> assertThat(taskStateAndError()).contains("volume %s is missing on worker-2".formatted(name)));
        place.runInside("worker-2", "mv -T %1$s-lost %1$s".formatted(folder)).requireSuccess();
        cluster.awaitRunning(name, 1);
        assertThat(cluster.docker("exec", name + ".1", "ls", "/kept").requireSuccess())
                .isEqualTo("mark");

        cluster.removeService(name);
        Eventually.untilAsserted(
                () -> place.docker("worker-2", "volume", "rm", name).requireSuccess());
        Eventually.untilAsserted(
                () -> assertThat(place.panal("manager-1", "volume", "ls", "-q").requireSuccess())
                        .doesNotContain(name));
    }

    /// Verifies that no volume is created if the requested driver or options cannot be honoured. Otherwise the
    /// data would be stored in a location that the user does not expect.
    @Test
    void aVolumeWithAnUnusableDriverOrOptionsIsNotCreated() {
        create("--mount", "type=volume,source=" + name + ",target=/kept,volume-opt=type=nosuch,volume-opt=device=/srv");
        Eventually.untilAsserted(
                () -> assertThat(taskStateAndError()).contains("failed to mount local volume", "no such device"));
        cluster.removeService(name);

        create("--mount", "type=volume,source=" + name + ",target=/kept,volume-driver=nosuch");
        Eventually.untilAsserted(
                () -> assertThat(taskStateAndError()).startsWith("Pending").contains("missing plugin on "));
        for (String mountOption : List.of("volume-driver=nosuch", "volume-opt=type=nfs")) {
            assertThat(place.docker(
                                    "worker-1",
                                    "run",
                                    "--rm",
                                    "--mount",
                                    "type=volume,source=%s-here,target=/kept,%s".formatted(name, mountOption),
                                    cluster.image("busybox"),
                                    "true")
                            .err())
                    .containsAnyOf("plugin \"nosuch\" not found", "missing required option: \"device\"");
        }
        assertThat(place.docker("worker-1", "volume", "ls", "-q").requireSuccess())
                .doesNotContain(name + "-here");
    }
}
