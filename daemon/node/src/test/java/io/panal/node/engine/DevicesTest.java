package io.panal.node.engine;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Verifies Container Device Interface (CDI) devices for containers that the stock docker client runs.
@Timeout(120)
class DevicesTest extends SharedEngineFixture {
    private static Path directory;

    @BeforeAll
    static void writeCdiSpec() throws Exception {
        directory = Files.createDirectories(host.directory.resolve("cdi"));
        Files.writeString(directory.resolve("tool.yaml"), """
                cdiVersion: "0.7.0"
                kind: acme.com/tool
                containerEdits:
                  env: [ALL=yes]
                devices:
                - name: one
                  containerEdits:
                    env: [ONE=1]
                    deviceNodes:
                    - {path: /dev/nothing, hostPath: /dev/zero, fileMode: 0640, gid: 44, permissions: r}
                    additionalGids: [44]
                - name: two
                  containerEdits:
                    env: [ONE=2]
                    mounts:
                    - {hostPath: /etc/hostname, containerPath: /opt/name, options: [ro]}
                    hooks:
                    - {hookName: createRuntime, path: /bin/touch, args: [touch, %s]}
                """.formatted(directory.resolve("hooked")));
    }

    private static String run(String options, String command) throws Exception {
        List<String> words = new ArrayList<>(List.of("run", "--rm", "--network", "none"));
        words.addAll(List.of(options.split(" ")));
        words.addAll(List.of("busybox", "sh", "-c", command));
        StockDocker.Outcome outcome = host.docker.run(words.toArray(String[]::new));
        return outcome.out() + outcome.err();
    }

    @Test
    void aDeviceAddsItsNodesFilesVariablesGroupsAndHooks() throws Exception {
        String script = "echo $ALL $ONE; stat -c '%a %g %t:%T' /dev/nothing; head -c 2 /dev/nothing | wc -c;"
                + " cmp /opt/name /proc/sys/kernel/hostname; grep Groups /proc/self/status";

        assertThat(run("--uts host --device acme.com/tool=one --device acme.com/tool=two", script))
                .startsWith("yes 2\n640 44 1:5\n2\n")
                .containsPattern("Groups:.* 44 ");
        assertThat(directory.resolve("hooked")).exists();
    }

    @Test
    void theCdiSpecIsReadAtEachStart() throws Exception {
        Path file = directory.resolve("changing.json");
        String text = """
                {"cdiVersion": "0.3.0", "kind": "acme.com/changing",
                 "devices": [{"name": "a", "containerEdits": {"env": ["NOW=%s"]}}]}""";
        Files.writeString(file, text.formatted("first"));
        host.docker.run("run", "--name", "changing", "--device", "acme.com/changing=a", "busybox", "env");
        Files.writeString(file, text.formatted("second"));
        host.docker.run("update", "--pids-limit", "77", "changing");

        assertThat(host.docker.run("start", "-a", "changing").out())
                .contains("NOW=second")
                .doesNotContain("first");
        assertThat(host.docker
                        .run("inspect", "changing", "--format", "{{json .HostConfig.DeviceRequests}}")
                        .out())
                .contains("\"DeviceIDs\":[\"acme.com/changing=a\"]");
        assertThat(host.docker
                        .run("inspect", "changing", "--format", "{{.HostConfig.PidsLimit}}")
                        .out())
                .isEqualTo("77\n");
        host.docker.run("rm", "changing");
    }

    @Test
    void aMissingDeviceIsReportedWithTheSearchedDirectories() throws Exception {
        Files.writeString(directory.resolve("wrong.yaml"), "{cdiVersion: 0.6.0, kind: acme.com/wrong, zzz: 1}");

        assertThat(run("--device acme.com/tool=three", "true"))
                .contains("unresolvable CDI devices acme.com/tool=three")
                .contains(directory.toString())
                .contains("wrong.yaml cannot be read: unknown field \"zzz\"");
        assertThat(run("--gpus all", "true"))
                .contains("could not select device driver \"\" with capabilities: [[gpu]]")
                .contains("install nvidia-container-toolkit");
    }

    @Test
    void gpusAreReadFromTheirVendorsFile() throws Exception {
        Path file = directory.resolve("nvidia.yaml");
        Files.writeString(file, """
                cdiVersion: 0.5.0
                kind: nvidia.com/gpu
                devices:
                - {name: "0", containerEdits: {env: [FIRST=yes]}}
                - {name: all, containerEdits: {env: [EVERY=yes]}}
                """);

        assertThat(run("--gpus all", "echo $FIRST $EVERY")).isEqualTo("yes\n");
        assertThat(run("--gpus 1", "echo $FIRST:$EVERY")).isEqualTo("yes:\n");
        assertThat(run("--gpus device=0", "echo $FIRST:$EVERY")).isEqualTo("yes:\n");
        assertThat(run("--gpus 2", "true")).contains("nvidia.com/gpu=1");
        Files.delete(file);
    }

    @Test
    void infoShowsDevicesAndDirectories() throws Exception {
        // The client of Debian 13 does not know the devices yet.
        var info = SdkCallsTest.json(SdkCallsTest.sendVersionedRequest("1.50", "GET", "/info", ""));

        assertThat(info.path("CDISpecDirs").toString()).contains(directory.toString());
        assertThat(info.path("DiscoveredDevices").toString()).contains("acme.com/tool=one");
    }
}
