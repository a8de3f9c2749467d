package io.panal.node.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.images.registry.RegistryServer;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Verifies how the Engine API lists, inspects, tags, commits and removes images.
@Timeout(120)
class ImagesTest extends SharedEngineFixture {
    @TempDir
    private Path directory;

    private String docker(String... words) throws Exception {
        StockDocker.Outcome outcome = host.docker.run(words);
        return outcome.out() + outcome.err();
    }

    private void build(String name) throws Exception {
        Files.writeString(
                directory.resolve("Dockerfile"),
                "FROM busybox\nRUN echo %s > /one\nRUN echo two > /two\nCMD [\"cat\", \"/one\"]\n".formatted(name));
        assertThat(docker("build", "-t", name, directory.toString())).contains("Successfully tagged");
    }

    @Test
    void intermediateImagesAreRemovedWithTheFinalImage() throws Exception {
        int before = docker("images", "-aq").lines().toList().size();
        build("line");
        assertThat(docker("history", "--format", "{{.ID}} {{.CreatedBy}}", "line")
                        .lines()
                        .limit(3))
                .noneMatch(line -> line.contains("<missing>"))
                .first()
                .asString()
                .contains("CMD [\"cat\" \"/one\"]");
        int all = docker("images", "-aq").lines().toList().size();
        assertThat(all).isGreaterThan(before + 1);

        assertThat(docker("image", "prune", "-f")).doesNotContain("deleted");
        assertThat(docker("images", "-aq").lines()).hasSize(all);
        docker("rmi", "line");

        assertThat(docker("images", "-aq").lines()).hasSize(before);
    }

    @ParameterizedTest
    @CsvSource({"1.40, true, true, 0", "1.43, true, true, 1", "1.44, false, true, 1", "1.45, false, false, 1"})
    void eachApiVersionKeepsItsImageFormat(String version, boolean size, boolean container, int unfiltered)
            throws Exception {
        String image = SdkCallsTest.sendVersionedRequest(version, "GET", "/images/busybox/json", "");
        String filtered = SdkCallsTest.sendVersionedRequest(version, "GET", "/images/json?filter=nothing", "");

        assertThat(image.contains("\"VirtualSize\"")).isEqualTo(size);
        assertThat(image.contains("\"ContainerConfig\"")).isEqualTo(container);
        assertThat(filtered.contains("busybox:latest")).isEqualTo(unfiltered == 1);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            POST | /images/busybox/tag?repo=sha256&tag=a                   | 400 | ambiguous tag
            POST | /images/busybox/tag?repo=a&tag=-b                       | 400 | invalid tag format
            POST | /images/create?fromImage=scratch                        | 403 | is a reserved name
            POST | /images/create?fromImage=a&platform=toaster             | 400 | unknown operating system or architecture
            POST | /images/create?fromSrc=-&platform=/arm64                | 400 | is an invalid OS component
            POST | /images/create?fromSrc=-&platform=windows               | 400 | operating system is not supported
            DELETE | /images/%20                                           | 400 | image name cannot be blank
            POST | /build?t=sha256:a                                       | 400 | ambiguous tag
            GET  | /images/json?filters={"dangling":["maybe"]}             | 400 | invalid filter 'dangling=[maybe]'
            GET  | /volumes?filters={"dangling":["0","1"]}                 | 400 | invalid filter 'dangling=[0 1]'
            GET  | /images/json?filters={"until":["0s","1969-01-01"]}      | 200 | []
            """)
    void parametersAreCheckedAsDockerDoes(String method, String path, int status, String text) throws Exception {
        assertThat(SdkCallsTest.sendRequest(method, path, ""))
                .startsWith("HTTP/1.1 " + status)
                .contains(text);
    }

    @Test
    void theTagParameterOverridesTheNamesTagAndAPushWithoutATagSendsAllTags() throws Exception {
        SdkCallsTest.sendRequest("POST", "/images/busybox/tag?repo=127.0.0.1:1/all:old&tag=new", "");

        assertThat(SdkCallsTest.sendRequest("POST", "/images/127.0.0.1:1/all/push?tag=old", ""))
                .contains("does not exist locally");
        assertThat(SdkCallsTest.sendRequest("POST", "/images/127.0.0.1:1/all/push", ""))
                .contains("connection refused");
        assertThat(docker("rmi", "127.0.0.1:1/all:new")).contains("Untagged");
    }

    @Test
    void aCommitKeepsTheContainersSettingsAndTakesThoseOfTheRequest() throws Exception {
        docker("create", "--name", "set", "--expose", "81", "-v", "/v", "--health-cmd", "true", "-e", "A=1", "busybox");

        SdkCallsTest.sendRequest("POST", "/commit?container=set&repo=set", """
                {"Env":["B=2"],"Cmd":["env"],"Healthcheck":{"Retries":7},"Memory":5}""");

        assertThat(docker("image", "inspect", "-f", "{{json .Config}}", "set"))
                .contains("81/tcp", "\"/v\"", "\"CMD-SHELL\",\"true\"", "\"Retries\":7", "A=1", "B=2", "[\"env\"]");
        docker("rm", "-v", "set");
        docker("rmi", "set");
    }

    @Test
    void aBuildForAStackSkipsTheStagesThatItsImageDoesNotNeed() throws Exception {
        Files.writeString(directory.resolve("Dockerfile"), "FROM busybox\nCOPY missing /\nFROM busybox\n");
        Process tar = new ProcessBuilder("tar", "-cC", directory.toString(), "Dockerfile").start();
        String context = new String(tar.getInputStream().readAllBytes(), StandardCharsets.ISO_8859_1);

        assertThat(SdkCallsTest.sendRequest("POST", "/build?likebuildkit=1", context))
                .contains("Successfully built");
        assertThat(SdkCallsTest.sendRequest("POST", "/build", context)).contains("COPY failed");
    }

    @Test
    void aPortWithoutAProtocolIsListedOnceAsTcp() throws Exception {
        SdkCallsTest.sendRequest("POST", "/containers/create?name=twice", """
                {"Image":"busybox","Cmd":["sleep","1000"],"ExposedPorts":{"80":{},"80/tcp":{},"81":{}}}""");
        docker("start", "twice");

        assertThat(docker("inspect", "-f", "{{json .NetworkSettings.Ports}}", "twice"))
                .isEqualTo("{\"80/tcp\":null,\"81/tcp\":null}\n");
        docker("rm", "-f", "twice");
    }

    @Test
    void aRunningContainersImageSurvivesAForcedRemoval() throws Exception {
        Files.writeString(directory.resolve("Dockerfile"), "FROM busybox\nLABEL kept=1\n");
        String id = docker("build", "-q", "-t", "kept", directory.toString())
                .lines()
                .findFirst()
                .orElseThrow();
        docker("run", "-d", "--name", "keeper", "kept", "sleep", "1000");

        assertThat(docker("rmi", "-f", id)).contains("cannot be forced");
        assertThat(docker("rmi", "-f", "kept")).isEqualTo("Untagged: kept:latest\n");
        docker("rm", "-f", "keeper");
        assertThat(docker("rmi", id)).contains("Deleted: " + id);
    }

    @Test
    void manifestsAreShownWithTheirSizes() throws Exception {
        assertThat(SdkCallsTest.sendRequest("GET", "/images/json?manifests=1", ""))
                .contains("\"Kind\":\"image\"")
                .containsPattern("\"Content\":[1-9][0-9]+,\"Total\":[1-9]");
    }

    @Test
    void namesOfFieldsMayHaveAnyCase() throws Exception {
        assertThat(docker("save", "-o", directory.resolve("saved.tar").toString(), "busybox"))
                .isEmpty();
        Process process = new ProcessBuilder("sh", "-c", """
                set -e
                tar -xf saved.tar
                config=$(sed 's/.*"Config":"\\([^"]*\\)".*/\\1/' manifest.json)
                sed 's/"rootfs"/"RootFS"/; s/"diff_ids"/"Diff_IDs"/; s/"architecture"/"Architecture"/; s/"config"/"Config"/' "$config" > odd.json
                sed "s#$config#odd.json#; s/busybox:latest/odd:latest/" manifest.json > new.json
                mv new.json manifest.json
                tar -cf odd.tar blobs odd.json manifest.json
                """)
                .directory(directory.toFile())
                .inheritIO()
                .start();
        assertThat(process.waitFor()).isZero();

        assertThat(docker("load", "-i", directory.resolve("odd.tar").toString()))
                .contains("Loaded image: odd:latest");
        assertThat(docker("run", "--rm", "odd", "echo", "runs")).isEqualTo("runs\n");
        docker("rmi", "odd");
    }

    @Test
    void statisticsContainTheKernelsCounters() throws Exception {
        docker("run", "-d", "--name", "measured", "--memory", "64m", "busybox", "sleep", "1000");
        String measured = SdkCallsTest.sendRequest("GET", "/containers/measured/stats?stream=0&one-shot=1", "");
        assertThat(measured)
                .containsPattern("\"limit\":67108864")
                .containsPattern("\"stats\":\\{\"[a-z_]+\":[0-9]+")
                .contains("\"throttling_data\"");
        assertThat(docker("exec", "-u", "5:7", "measured", "grep", "Groups", "/proc/self/status"))
                .contains("7");
        docker("rm", "-f", "measured");
    }

    @Test
    void eventsSinceZeroReturnsAllStoredEvents() throws Exception {
        docker("create", "--name", "told", "busybox");
        docker("rm", "told");

        long soon = Instant.now().getEpochSecond() + 1;
        assertThat(SdkCallsTest.sendRequest("GET", "/events?since=0&until=" + soon, ""))
                .contains("\"name\":\"told\"", "\"Action\":\"create\"");
    }

    @Test
    void aContainerKeepsItsImageWhenTheTagMoves() throws Exception {
        build("moving");
        String id = docker("inspect", "-f", "{{.Id}}", "moving").strip();
        docker("create", "--name", "stays", "moving");
        docker("tag", "busybox", "moving");

        assertThat(docker("inspect", "-f", "{{.Image}}", "stays").strip()).isEqualTo(id);
        assertThat(docker("ps", "-a", "--no-trunc", "--filter", "name=stays", "--format", "{{.Image}}")
                        .strip())
                .isEqualTo(id);
        docker("rm", "stays");
        docker("rmi", "moving", id);
    }

    @Test
    void aListByNameShowsAnImageOnceAfterAPullAndATag() throws Exception {
        var anywhere = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        try (RegistryServer registry = RegistryServer.start(anywhere, directory.resolve("registry"))) {
            String far = "127.0.0.1:%d/far".formatted(registry.address().getPort());
            build(far);
            docker("push", far);
            docker("rmi", far);
            docker("pull", far);
            docker("tag", far, "near");

            assertThat(docker("images", "-q", "near").lines()).hasSize(1);
            assertThat(docker("images", "-q", far)).isEqualTo(docker("images", "-q", "near"));
            String digest = docker("images", "--digests", "--format", "{{.Digest}}", far + ":latest")
                    .strip();
            assertThat(digest).matches("sha256:\\w+");
            assertThat(docker("images", "-q", far + "@" + digest)).isEqualTo(docker("images", "-q", "near"));
            docker("rmi", far, "near");
        }
    }

    @Test
    void exposedPortsInAnySpellingArePublished() throws Exception {
        Files.writeString(directory.resolve("Dockerfile"), "FROM busybox\nEXPOSE 80/TCP 90-91/UDP 70/ 0100 8080:81\n");
        docker("build", "-t", "capitals", directory.toString());
        docker("create", "--name", "capitals", "capitals", "true");
        docker("commit", "-c", "EXPOSE 82/Tcp", "capitals", "changed");
        // The settings of a commit are stored unchanged, like those of an image from elsewhere.
        SdkCallsTest.sendRequest("POST", "/commit?container=capitals&repo=foreign", """
                {"ExposedPorts":{"83/TCP":{},"84":{},"85-86/tcp":{},"http":{},"87/xyz":{}}}""");

        assertThat(docker("inspect", "-f", "{{range $p, $_ := .Config.ExposedPorts}}{{$p}} {{end}}", "changed"))
                .isEqualTo("100/tcp 70/tcp 80/tcp 81/tcp 82/tcp 90/udp 91/udp \n");
        assertThat(docker("run", "-dP", "--name", "spelled", "--expose", "88/TCP", "foreign", "sleep", "1000"))
                .matches("\\w{64}\n");
        assertThat(docker("port", "spelled")
                        .lines()
                        .map(line -> line.split(" ", 2)[0])
                        .distinct())
                .containsExactlyInAnyOrder(
                        "70/tcp 80/tcp 81/tcp 83/tcp 84/tcp 85/tcp 86/tcp 88/tcp 100/tcp 90/udp 91/udp".split(" ", -1));
        assertThat(docker("ps", "-f", "expose=88", "--format", "{{.Names}} {{.Ports}}"))
                .startsWith("spelled ")
                .contains("->80/tcp");
        assertThat(docker("ps", "-f", "expose=83", "--format", "{{.Names}}"))
                .as("a port that only the image exposes")
                .isEqualTo("spelled\n");
        assertThat(docker("ps", "-q", "-f", "expose=83/udp")).isEmpty();
        docker("rm", "-f", "spelled", "capitals");
        docker("rmi", "foreign", "changed", "capitals");
    }

    @ParameterizedTest
    @CsvSource({"80/xyz, invalid proto: xyz", "70000, invalid containerPort", "90-80, invalid containerPort"})
    void anImportExposesNoInvalidPort(String port, String refusal) throws Exception {
        Path archive = Files.write(directory.resolve("empty.tar"), new byte[1024]);

        assertThat(docker("import", "-c", "EXPOSE " + port, archive.toString())).contains(refusal);
    }

    @Test
    void theVolumeFilterFindsABindMountBySourceOrTarget() throws Exception {
        String id = docker("create", "-v", directory + ":/bound", "busybox");

        assertThat(docker("ps", "-aq", "--no-trunc", "--filter", "volume=" + directory))
                .isEqualTo(id);
        assertThat(docker("ps", "-aq", "--no-trunc", "--filter", "volume=/bound"))
                .isEqualTo(id);
        assertThat(docker("ps", "-aq", "--filter", "volume=" + directory + "/other"))
                .isEmpty();
        docker("rm", id.strip());
    }
}
