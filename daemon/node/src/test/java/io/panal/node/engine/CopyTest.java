package io.panal.node.engine;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Verifies the copying of files into and out of created, running, exiting and stopped containers.
@Timeout(120)
class CopyTest extends SharedEngineFixture {
    @TempDir
    private Path directory;

    private String docker(String... words) throws Exception {
        StockDocker.Outcome outcome = host.docker.run(words);
        return outcome.out() + outcome.err();
    }

    @ParameterizedTest
    @ValueSource(strings = {"gzip", "bzip2", "xz", "zstd"})
    void aTinyArchiveIsUnpackedWithAnyCompression(String program) throws Exception {
        docker("create", "--name", program, "busybox", "cat", "/tmp/hello");
        Files.writeString(directory.resolve("hello"), "hi " + program);
        Process packing = new ProcessBuilder("sh", "-c", "tar -c hello | " + program)
                .directory(directory.toFile())
                .start();
        String packed = new String(packing.getInputStream().readAllBytes(), ISO_8859_1);

        assertThat(SdkCallsTest.sendRequest("PUT", "/containers/%s/archive?path=/tmp".formatted(program), packed))
                .contains(" 200 ");

        assertThat(docker("start", "-a", program)).isEqualTo("hi " + program);
        docker("rm", program);
    }

    @Test
    void anEditedResolverFileSurvivesAStartAndAnEmptiedOneIsWrittenAgain() throws Exception {
        String edit =
                "cd /etc; cat resolv.conf; grep -q edited resolv.conf && : >resolv.conf || echo edited >resolv.conf";
        String original = docker("run", "--name", "resolver", "--network", "none", "busybox", "sh", "-c", edit);

        assertThat(docker("start", "-a", "resolver")).isEqualTo("edited\n");
        assertThat(docker("start", "-a", "resolver")).contains("nameserver").isEqualTo(original);
        docker("rm", "resolver");
    }

    @Test
    void hardLinksArePreservedAndTheRootKeepsItsName() throws Exception {
        docker("run", "--name", "twins", "busybox", "sh", "-c", "mkdir /two; echo a >/two/a; ln /two/a /two/b");

        assertThat(docker("cp", "-q", "twins:/", directory.resolve("all").toString()))
                .isEmpty();

        assertThat(Files.isSameFile(directory.resolve("all/two/a"), directory.resolve("all/two/b")))
                .isTrue();
        assertThat(SdkCallsTest.sendRequest("GET", "/containers/twins/archive?path=/", ""))
                .contains("\0/two/\0");
        docker("rm", "twins");
    }

    @Test
    void theRootOfARunningContainerIsCopiedWithoutPseudoFileSystems() throws Exception {
        docker("run", "-d", "--name", "whole", "busybox", "sleep", "999");
        docker("exec", "whole", "touch", "/zebra");

        assertThat(docker("cp", "-q", "whole:/", directory.resolve("all").toString()))
                .isEmpty();

        assertThat(directory.resolve("all/zebra")).exists();
        assertThat(directory.resolve("all/proc")).isEmptyDirectory();
        docker("rm", "-f", "whole");
    }

    @Test
    void anExportOfARunningContainerHasItsFilesButNotItsVolumes() throws Exception {
        docker("run", "-d", "--name", "exported", "-v", "/data", "busybox", "sleep", "999");
        docker("exec", "exported", "touch", "/own-file", "/data/of-volume");

        String archive = SdkCallsTest.sendRequest("GET", "/containers/exported/export", "");

        assertThat(archive.contains("own-file")).isTrue();
        assertThat(archive.contains("of-volume")).isFalse();
        assertThat(docker("exec", "exported", "touch", "/still-writable")).isEmpty();
        docker("rm", "-fv", "exported");
    }

    @Test
    void filesCopiedBeforeTheStartDoNotHideMounts() throws Exception {
        Path file = Files.writeString(directory.resolve("app.conf"), "of the host\n");
        docker(
                "create",
                "--name",
                "bound",
                "-v",
                file + ":/etc/new/app.conf",
                "-v",
                "v1:/a",
                "-v",
                "v2:/a/b",
                "busybox",
                "cat",
                "/etc/new/app.conf",
                "/a/b/app.conf");

        assertThat(docker("cp", file.toString(), "bound:/a/b/")).doesNotContain("Error");

        assertThat(docker("start", "-a", "bound")).isEqualTo("of the host\nof the host\n");
        docker("rm", "bound");
    }

    @Test
    void copyingToAReadOnlyDirectoryIsRefused() throws Exception {
        Path file = Files.writeString(directory.resolve("file"), "text");
        Path locked = Files.createDirectory(directory.resolve("locked"));
        docker(
                "create",
                "--name",
                "locked",
                "--read-only",
                "-v",
                locked + ":/locked:ro",
                "-v",
                "v3:/open",
                "busybox",
                "cat",
                "/open/file");

        assertThat(docker("cp", file.toString(), "locked:/tmp/")).contains("container rootfs is marked read-only");
        assertThat(docker("cp", file.toString(), "locked:/locked/")).contains("mounted volume is marked read-only");
        assertThat(docker("cp", file.toString(), "locked:/open/")).doesNotContain("Error");

        assertThat(locked).isEmptyDirectory();
        assertThat(docker("start", "-a", "locked")).isEqualTo("text");
        docker("rm", "locked");
    }

    @RepeatedTest(2)
    void filesOfAnEndingContainerAreCopiedCompletely() throws Exception {
        String waits = "yes | head -c 3000000 > /v/file; until [ -e /v/go ]; do sleep 0.05; done; rm /v/go";
        docker("run", "-d", "--name", "ending", "-v", "v4:/v", "busybox", "sh", "-c", waits);
        host.awaitOutput("3000000", "exec", "ending", "wc", "-c", "/v/file");
        docker("exec", "ending", "touch", "/v/go");
        boolean isOver = false;
        while (!isOver) {
            isOver =
                    docker("inspect", "ending", "--format", "{{.State.Status}}").startsWith("exited");
            String response = SdkCallsTest.sendRequest("GET", "/containers/ending/archive?path=/v/file", "");

            assertThat(response).contains(" 200 ").endsWith("\r\n0\r\n\r\n").hasSizeGreaterThan(3_000_000);
        }
        docker("rm", "ending");
    }

    @Test
    void savingAnIncompleteImageFails() throws Exception {
        Files.writeString(directory.resolve("Dockerfile"), "FROM busybox\nRUN head -c 99999 /dev/urandom > /noise\n");
        docker("build", "-t", "torn", directory.toString());
        String layer = host.containers
                .images()
                .layers(host.containers
                        .images()
                        .find("docker.io/library/torn:latest")
                        .orElseThrow())
                .getLast()
                .digest();
        try (var blobs = Files.walk(host.directory)) {
            Files.delete(blobs.filter(file -> file.endsWith(layer.substring("sha256:".length())))
                    .findFirst()
                    .orElseThrow());
        }
        Path archive = directory.resolve("torn.tar");

        assertThat(host.docker.run("save", "-o", archive.toString(), "torn").code())
                .isNotZero();

        docker("rmi", "torn");
    }

    @Test
    void filesCopiedInArchiveModeBelongToTheContainersUser() throws Exception {
        Path file = Files.writeString(directory.resolve("file"), "text");
        host.docker.run("run", "-d", "--name", "owner", "-u", "5:7", "busybox", "sleep", "1000");

        host.docker.run("cp", "-a", file.toString(), "owner:/tmp/whole");
        host.docker.run("cp", file.toString(), "owner:/tmp/plain");

        assertThat(host.docker
                        .run("exec", "owner", "busybox", "stat", "-c", "%u:%g", "/tmp/whole", "/tmp/plain")
                        .out())
                .isEqualTo("5:7\n0:0\n");
        host.docker.run("rm", "-f", "owner");
    }
}
