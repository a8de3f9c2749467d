package io.panal.node.engine;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Verifies mounts of the type `image`, which mount an image's files read-only into a container.
@Timeout(120)
class ImageMountsTest extends SharedEngineFixture {
    private static final String NAME = "reader";

    @TempDir
    private Path directory;

    private static String docker(String... words) throws Exception {
        StockDocker.Outcome outcome = host.docker.run(words);
        return outcome.out() + outcome.err();
    }

    private static String create(String mount, String command) throws Exception {
        return SdkCallsTest.sendVersionedRequest(
                "1.52", "POST", "/containers/create?name=" + NAME, """
                {"Image":"busybox","Cmd":["sh","-c","%s"],"HostConfig":{"Mounts":[%s]}}""".formatted(command, mount));
    }

    @BeforeEach
    void build() throws Exception {
        Files.writeString(directory.resolve("Dockerfile"), "FROM busybox\nRUN mkdir /data && echo text > /data/file\n");
        assertThat(docker("build", "-t", "data", directory.toString())).contains("Successfully tagged data:latest");
    }

    @AfterEach
    void remove() throws Exception {
        docker("rm", "-f", NAME);
        docker("rmi", "-f", "data");
    }

    @Test
    void aMountedImageIsReadOnly() throws Exception {
        assertThat(create(
                        "{\"Type\":\"image\",\"Source\":\"data\",\"Target\":\"/other\"}",
                        "cat /other/data/file; sleep 99"))
                .contains(" 201 ");

        assertThat(docker(
                        "cp",
                        NAME + ":/other/data/file",
                        directory.resolve("early").toString()))
                .doesNotContain("Error");
        docker("start", NAME);
        host.awaitOutput("text", "logs", NAME);
        assertThat(docker("exec", NAME, "touch", "/other/new")).contains("Read-only file system");
        assertThat(docker("exec", NAME, "cat", "/other/data/file")).isEqualTo("text\n");
        assertThat(Files.readString(directory.resolve("early"))).isEqualTo("text\n");
        assertThat(docker("inspect", "-f", "{{json .Mounts}}", NAME))
                .contains("\"Type\":\"image\",\"Name\":\"data\"", "\"Destination\":\"/other\"", "\"RW\":false");
    }

    @Test
    void aMountedImageStaysUsableAfterItsNameIsRemoved() throws Exception {
        create("{\"Type\":\"image\",\"Source\":\"data\",\"Target\":\"/other\"}", "cat /other/data/file");

        assertThat(docker("rmi", "data")).contains("conflict", "is using its referenced image");
        assertThat(docker("rmi", "-f", "data")).contains("Untagged: data:latest");
        docker("builder", "prune", "-f");
        assertThat(docker("start", "-a", NAME)).isEqualTo("text\n");
        assertThat(docker("start", "-a", NAME)).isEqualTo("text\n");
    }

    @ParameterizedTest(name = "{0}: {1}")
    @CsvSource({"data, ls /other, file", "data/file, cat /other, text"})
    void aSubpathMayBeADirectoryOrAFile(String part, String command, String seen) throws Exception {
        create("""
                {"Type":"image","Source":"data","Target":"/other","ImageOptions":{"Subpath":"%s"}}""".formatted(part), command);

        assertThat(docker("start", "-a", NAME)).isEqualTo(seen + "\n");
    }

    @ParameterizedTest(name = "{0}: {1}")
    @CsvSource(delimiter = '|', textBlock = """
            {"Type":"image","Source":"nosuch","Target":"/a"}                                       | No such image: nosuch:latest
            {"Type":"image","Target":"/a"}                                                         | field Source must not be empty
            {"Type":"image","Source":"data","Target":"/a","ImageOptions":{"Subpath":"../b"}}       | subpath must be a relative path within the volume
            {"Type":"volume","Source":"data","Target":"/a","ImageOptions":{"Subpath":"b"}}         | field ImageOptions must not be specified
            {"Type":"image","Source":"data","Target":"/a","BindOptions":{}}                        | BindOptions must not be specified on mount type
            """)
    void anInvalidMountIsRefused(String mount, String refusal) throws Exception {
        assertThat(create(mount, "true")).contains(refusal);
    }

    @Test
    void aMissingSubpathIsReportedAtTheStart() throws Exception {
        create(
                "{\"Type\":\"image\",\"Source\":\"data\",\"Target\":\"/other\",\"ImageOptions\":{\"Subpath\":\"nosuch\"}}",
                "true");

        assertThat(docker("start", NAME)).contains("cannot access path nosuch of image data");
    }
}
