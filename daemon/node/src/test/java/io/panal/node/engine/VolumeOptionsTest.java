package io.panal.node.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.kernel.system.HostMounts;
import io.panal.kernel.system.MountTable;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests volumes with driver options, and subpath mounts, through the stock Docker client.
@Timeout(300)
class VolumeOptionsTest extends SharedEngineFixture {
    private static StockDocker.Outcome docker(String... words) throws Exception {
        return host.docker.run(words);
    }

    private static void createVolume(String name, String type, String device, String options) throws Exception {
        assertThat(docker(
                        "volume", "create", "-o", "type=" + type, "-o", "device=" + device, "-o", "o=" + options, name))
                .isEqualTo(new StockDocker.Outcome(0, name + "\n", ""));
    }

    @Test
    void aTmpfsVolumeIsMountedWhileAContainerUsesIt() throws Exception {
        createVolume("memory", "tmpfs", "tmpfs", "size=1m,mode=1777");
        Path data = host.directory.resolve("volumes/memory/_data");

        docker(
                "run",
                "-d",
                "--name",
                "first",
                "-v",
                "memory:/m",
                "busybox",
                "sh",
                "-c",
                "echo kept > /m/a; sleep 1000");
        assertThat(docker("run", "--rm", "-v", "memory:/m", "busybox", "sh", "-c", "cat /m/a; df -m /m | tail -n 1")
                        .out())
                .startsWith("kept\ntmpfs")
                .containsPattern(" 1 +0 +1 ");
        assertThat(HostMounts.isMounted(data)).isTrue();
        docker("rm", "-f", "first");

        assertThat(HostMounts.isMounted(data)).isFalse();
        assertThat(docker("volume", "inspect", "memory", "--format", "{{json .Options}}")
                        .out())
                .isEqualTo("{\"device\":\"tmpfs\",\"o\":\"size=1m,mode=1777\",\"type\":\"tmpfs\"}\n");
        assertThat(docker("volume", "rm", "memory").code()).isZero();
    }

    @Test
    void removingAVolumeKeepsItsHostDirectory() throws Exception {
        Path files = Files.createDirectory(host.directory.resolve("srv"));
        Files.writeString(files.resolve("a"), "here");
        createVolume("srv", "none", files.toString(), "bind");

        assertThat(docker("run", "--rm", "-v", "srv:/s", "busybox", "sh", "-c", "cat /s/a; touch /s/b")
                        .out())
                .isEqualTo("here");
        docker("create", "--name", "stopped", "-v", "srv:/s", "busybox");
        assertThat(docker("cp", "stopped:/s/a", host.directory + "/copied").code())
                .isZero();
        assertThat(host.directory.resolve("copied")).hasContent("here");
        docker("rm", "stopped");
        // The state that a killed daemon leaves.
        HostMounts.mount("none", files.toString(), host.directory.resolve("volumes/srv/_data"), List.of("bind"));

        assertThat(docker("volume", "rm", "srv").code()).isZero();
        assertThat(files.resolve("a")).exists();
        assertThat(files.resolve("b")).exists();
    }

    @ParameterizedTest
    @CsvSource({"rslave, false", "private, false", "rshared, true"})
    void aPropagationAmongTheOptionsIsAppliedToTheMount(String propagation, boolean isShared) throws Exception {
        createVolume(propagation, "tmpfs", "tmpfs", "size=1m," + propagation);

        assertThat(docker("run", "-d", "--name", propagation, "-v", propagation + ":/m", "busybox", "sleep", "1000")
                        .err())
                .isEmpty();

        assertThat(MountTable.read().findMountOf(host.directory.resolve("volumes/%s/_data".formatted(propagation))))
                .get()
                .extracting(MountTable.Mount::type, MountTable.Mount::isShared)
                .containsExactly("tmpfs", isShared);
        docker("rm", "-f", propagation);
        docker("volume", "rm", propagation);
    }

    @Test
    void aMissingDeviceIsReportedAtTheStart() throws Exception {
        createVolume("nowhere", "none", host.directory + "/nowhere", "bind");

        assertThat(docker("run", "--name", "lost", "-v", "nowhere:/n", "busybox", "true")
                        .err())
                .contains("error while mounting volume");
        assertThat(docker("inspect", "lost", "--format", "{{.State.Status}} {{.State.ExitCode}}")
                        .out())
                .isEqualTo("created 128\n");
        docker("rm", "lost");
        assertThat(docker("volume", "create", "-o", "speed=high", "fast").err())
                .contains("create fast: invalid option: \"speed\"");
        assertThat(docker("volume", "create", "-o", "type=tmpfs", "half").err())
                .contains("create half: missing required option: \"device\"");
    }

    @Test
    void oldClientsPruneNamedVolumesButNobodyPrunesThoseWithOptionsOrReplacedCopies() throws Exception {
        String only = "/volumes/prune?filters=%7B%22label%22:%5B%22spare%22%5D%7D";
        docker("volume", "create", "--label", "spare", "named");
        docker("volume", "create", "--label", "spare", "db.replaced-20261231-061435");
        docker("volume", "create", "--label", "spare", "-o", "type=tmpfs", "-o", "device=tmpfs", "elsewhere");

        assertThat(SdkCallsTest.sendVersionedRequest("1.42", "POST", only, "")).contains("\"VolumesDeleted\":[]");
        assertThat(SdkCallsTest.sendVersionedRequest("1.41", "POST", only, ""))
                .contains("\"VolumesDeleted\":[\"named\"]");
    }

    @Test
    void aSubpathOfAVolumeIsMountedWithoutFollowingLinksOutside() throws Exception {
        docker(
                "run",
                "--rm",
                "-v",
                "whole:/w",
                "busybox",
                "sh",
                "-c",
                "mkdir -p /w/a/b /w/empty; echo in > /w/a/b/c; ln -s / /w/out");
        String part = "type=volume,src=whole,dst=/p,volume-subpath=";

        assertThat(docker("run", "--rm", "--mount", part + "a/b", "busybox", "cat", "/p/c")
                        .out())
                .isEqualTo("in\n");
        assertThat(docker("run", "--rm", "--mount", part + "a/b/c", "busybox", "cat", "/p")
                        .out())
                .isEqualTo("in\n");
        assertThat(docker("run", "--rm", "--mount", part + "out", "busybox", "ls", "/p")
                        .err())
                .contains("escapes the base directory");
        assertThat(docker(
                                "run",
                                "--rm",
                                "--mount",
                                part.replace("/p", "/Aa") + "a",
                                "--mount",
                                part.replace("/p", "/BB") + "a/b",
                                "busybox",
                                "cat",
                                "/Aa/b/c",
                                "/BB/c")
                        .out())
                .as("two targets with the same hash code")
                .isEqualTo("in\nin\n");
        String filled = "type=volume,src=whole,dst=/tmp,volume-subpath=empty";
        docker("run", "--name", "linker", "busybox", "sh", "-c", "echo 1 > /tmp/a; busybox ln /tmp/a /tmp/b");
        docker("commit", "linker", "linked");
        assertThat(docker("run", "--rm", "--mount", filled, "linked", "busybox", "stat", "-c", "%h", "/tmp/b")
                        .out())
                .as("an empty part gets the image's files, with their hard links")
                .isEqualTo("2\n");
        assertThat(docker("run", "--rm", "--mount", part + "none", "busybox", "true")
                        .err())
                .contains("cannot access path");
        assertThat(docker("run", "--rm", "--mount", part + "../x", "busybox", "true")
                        .err())
                .contains("subpath must be a relative path within the volume");
        assertThat(docker("volume", "rm", "whole").code()).isZero();
    }
}
