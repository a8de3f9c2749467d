package io.panal.program;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests that the Docker client gets the responses that were recorded from Docker 28.5, except for the differences
/// in `bench/compare/explained.txt`.
///
/// `-Dpanal.compare=all` runs all recorded command files, and `-Dpanal.compare=run,swarm` runs the named files.
@ParameterizedClass(name = "on {0}")
@ValueSource(strings = {"runc", "crun"})
class RecordedResponsesTest {
    /// The command files that run by default, chosen for the most commands per running time.
    private static final String DEFAULT_FILES = "list,inspect,exec,events,logs,copy,system,images,life";

    private static final Path BENCH = Path.of("..", "bench").toAbsolutePath();
    private static final Path CLIENT = Path.of("target", "docker-buildx").toAbsolutePath();

    @TempDir
    private static Path place;

    private static DaemonProcess daemon;

    @Parameter
    private String runtime;

    @BeforeParameterizedClassInvocation
    static void start(String runtime) throws Exception {
        daemon = new DaemonProcess(
                Files.createDirectory(place.resolve(runtime)),
                Map.of(),
                List.of(),
                List.of("--default-runtime", runtime));
        run(List.of("../setup/docker-buildx.sh", CLIENT.toString()));
        assertThat(DaemonProcess.awaitCondition(() -> Files.exists(daemon.socket())))
                .isTrue();
    }

    @AfterParameterizedClassInvocation
    static void stop() throws IOException {
        daemon.closeWithContainers();
    }

    static List<String> files() throws IOException {
        String expected = System.getProperty("panal.compare", DEFAULT_FILES);
        if (!expected.equals("all")) {
            return List.of(expected.split(","));
        }
        try (Stream<Path> files = Files.list(BENCH.resolve("compare/recorded"))) {
            return files.map(file -> file.getFileName().toString().replace(".txt", ""))
                    .sorted()
                    .toList();
        }
    }

    @ParameterizedTest
    @MethodSource("files")
    void commandsGetDockersResponses(String file) throws Exception {
        List<String> words = new ArrayList<>(daemon.networkNamespacePrefix());
        words.addAll(List.of("python3", BENCH.resolve("compare.py").toString(), "--replay", "--only", file));
        words.addAll(List.of("--panal", "unix://" + daemon.socket()));
        words.addAll(List.of("--client", CLIENT.resolve("usr/bin/docker").toString()));

        assertThat(run(words)).as(runtime).contains(" 0 with others");
    }

    private static String run(List<String> words) throws IOException, InterruptedException {
        var builder = new ProcessBuilder(words).redirectErrorStream(true);
        builder.environment().put("DOCKER_CONFIG", CLIENT.resolve("config").toString());
        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
        return output;
    }
}
