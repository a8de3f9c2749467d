package io.panal.cli.context;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.panal.cli.Cli;
import io.panal.cli.command.Session.Streams;
import io.panal.client.engine.DockerContexts;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests that the commands for contexts neither lose settings nor trust an archive.
class ContextCommandsTest {
    @TempDir
    private Path home;

    private byte[] input = new byte[0];
    private final Map<String, String> environment = new HashMap<>();

    @Test
    void selectingAndRemovingKeepTheOtherSettingsOfALinkedFile() throws IOException {
        Path settings = Files.writeString(home.resolve("dotfile"), "{\"auths\":{\"a.test\":{\"auth\":\"secret\"}}}");
        Files.createSymbolicLink(home.resolve("config.json"), settings);

        run(0, "context create --use shop --docker host=ssh://a");
        assertThat(settings).content().contains("secret", "shop");
        assertThat(run(1, "context create shop --docker host=ssh://b")).contains("already exists");
        assertThat(run(1, "context use absent")).contains("does not exist");
        assertThat(run(1, "context rm shop")).contains("in use");
        run(0, "context rm -f shop absent");
        assertThat(settings).content().contains("secret").doesNotContain("shop");
    }

    @Test
    void completionKnowsTheContextsWithoutADaemon() {
        run(0, "context create shop --docker host=ssh://a");

        for (String line : List.of("--context s", "-c s", "context use s", "context rm other s")) {
            assertThat(run(0, "__complete " + line)).as(line).isEqualTo("shop\n");
        }
        assertThat(run(0, "__complete --context=d")).isEqualTo("--context=default\n");
    }

    @Test
    void anArchiveWritesOnlyThePrivateFilesOfItsContext() throws IOException {
        input = DockerContexts.archive("x", "tcp://a", Map.of("key.pem", "k", "../../../../config.json", "{}"));
        run(0, "context import shop -");

        try (Stream<Path> files = Files.walk(home)) {
            assertThat(files.filter(Files::isRegularFile))
                    .allSatisfy(file -> assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                            .isEqualTo("rw-------"))
                    .map(file -> file.getFileName().toString())
                    .containsExactlyInAnyOrder("meta.json", "key.pem");
        }
    }

    @Test
    void aTruncatedHugeOrHostileArchiveIsRefused() throws IOException {
        byte[] archive = DockerContexts.archive("x", "tcp://a", Map.of("key.pem", "k"));
        for (int length = 0; length < archive.length - 22; length += 7) {
            input = Arrays.copyOf(archive, length);
            assertThat(run(1, "context import shop -")).contains("is no context");
        }
        input = DockerContexts.archive("x", "tcp://a", Map.of("key.pem", "k".repeat(2 << 20)));
        assertThat(run(1, "context import shop -")).contains("more than 1 MiB");
        input = DockerContexts.archive("x", "ssh://-oProxyCommand=id", Map.of());
        assertThat(run(1, "context import shop -")).contains("is no address");
        assertThat(home).isEmptyDirectory();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "x", "not a key"})
    void aPipelineWithoutAValidKeyReachesNoOtherDaemon(String key) {
        environment.put("PANAL_KEY", key);
        assertThat(run(1, "service ls")).startsWith("PANAL_KEY is ");
    }

    private String run(int expectedExitCode, String words) {
        var output = new ByteArrayOutputStream();
        var out = new PrintStream(output, true, UTF_8);
        environment.put("DOCKER_CONFIG", home.toString());
        int exitCode = new Cli(List.of())
                .run(
                        List.of(words.split(" ")),
                        environment,
                        new Streams(new ByteArrayInputStream(input), out, out, false));
        assertThat(exitCode).as(output.toString(UTF_8)).isEqualTo(expectedExitCode);
        return output.toString(UTF_8);
    }
}
