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
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// The docker client gets the answers that it got from Docker 28.5, but for `bench/compare/explained.txt`.
///
/// `-Dpanal.compare=all` runs all recorded files of commands, and `-Dpanal.compare=run,swarm` the named ones.
class RecordedAnswersTest {
    /// The files with the most commands for their time.
    private static final String USUAL = "list,inspect,exec,events,logs,copy,system,images,life";

    private static final Path BENCH = Path.of("..", "bench").toAbsolutePath();
    private static final Path CLIENT = Path.of("target", "docker-buildx").toAbsolutePath();

    @TempDir
    private static Path place;

    private static DaemonProcess daemon;

    @BeforeAll
    static void start() throws Exception {
        // The recordings have the name and the words of runc.
        daemon = new DaemonProcess(place, Map.of(), List.of(), List.of("--default-runtime", "runc"));
        run(List.of("../setup/docker-buildx.sh", CLIENT.toString()));
        assertThat(DaemonProcess.holds(() -> Files.exists(daemon.socket()))).isTrue();
    }

    @AfterAll
    static void stop() throws IOException {
        daemon.closeWithContainers();
    }

    static List<String> files() throws IOException {
        String wanted = System.getProperty("panal.compare", USUAL);
        if (!wanted.equals("all")) {
            return List.of(wanted.split(","));
        }
        try (Stream<Path> files = Files.list(BENCH.resolve("compare/recorded"))) {
            return files.map(file -> file.getFileName().toString().replace(".txt", ""))
                    .sorted()
                    .toList();
        }
    }

    @ParameterizedTest
    @MethodSource("files")
    void commandsGetDockersAnswers(String file) throws Exception {
        List<String> words = new ArrayList<>(daemon.inItsNetwork());
        words.addAll(List.of("python3", BENCH.resolve("compare.py").toString(), "--replay", "--only", file));
        words.addAll(List.of("--panal", "unix://" + daemon.socket()));
        words.addAll(List.of("--client", CLIENT.resolve("usr/bin/docker").toString()));

        assertThat(run(words)).contains(" 0 with others");
    }

    private static String run(List<String> words) throws IOException, InterruptedException {
        var builder = new ProcessBuilder(words).redirectErrorStream(true);
        builder.environment().put("DOCKER_CONFIG", CLIENT.resolve("config").toString());
        Process process = builder.start();
        String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(said).isZero();
        return said;
    }
}
