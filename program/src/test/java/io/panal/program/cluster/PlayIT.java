package io.panal.program.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/// The playground, used by its commands and by a real browser.
class PlayIT {
    private static final Path LAUNCHER = Path.of("..", "panal").toAbsolutePath().normalize();
    /// Two of these tests run whole lessons.
    private static final Duration WHOLE_LESSONS = Duration.ofMinutes(15);
    private static final Path PAGE = Path.of("..", "web", "page");
    private static final Pattern GREETING =
            Pattern.compile("The playground is open: (http://127\\.0\\.0\\.1:\\d+/\\?token=[\\w-]{22})");

    /// The browser tests find the session by this name (`web/page/test/shared.mjs`).
    private static final String SHARED = "shared by the tests";

    private static Path directory;
    private static String number;

    @BeforeAll
    static void prepare() throws IOException {
        Path _ = Distribution.launcher();
        directory = Scratch.directory("play-");
        number = play("create", "--quiet", "--template", "1-manager-1-worker", "--name", SHARED)
                .must();
    }

    @AfterAll
    static void clear() throws IOException {
        play("rm", "--all").must();
        assertThat(Commands.run("ip", "-o", "link").must()).doesNotContain(directory.toString());
        try (Stream<Path> left = Files.walk(directory.resolve("sessions"))) {
            assertThat(left.filter(Files::isRegularFile).map(Path::getFileName).map(Path::toString))
                    .containsOnly("lock");
        }
        Commands.run("rm", "-r", directory.toString()).must();
    }

    private static Ran play(String... words) {
        List<String> line = new ArrayList<>(List.of(LAUNCHER.toString(), "play", "--directory", directory.toString()));
        line.addAll(List.of(words));
        return Commands.run(Map.of(), line);
    }

    @Test
    void aScriptMakesASessionWorksInItAndRemovesIt() throws IOException {
        assertThat(play("ls").must()).contains(SHARED, "manager1 (leader)", "worker1 (worker)");
        assertThat(play("exec", number, "manager1", "docker", "node", "ls", "-q")
                        .must()
                        .lines())
                .hasSize(2);
        assertThat(play("exec", number, "worker1", "exit 7").status()).isEqualTo(7);

        Path file = Files.writeString(directory.resolve("greeting"), "¡hola!\n");
        play("cp", file.toString(), number + ":worker1:/srv/new/").must();
        Path back = directory.resolve("back");
        play("cp", number + ":worker1:/srv/new/greeting", back.toString()).must();
        assertThat(back).hasSameBinaryContentAs(file);
        assertThat(play("exec", "none", "worker1", "true").err()).contains("there is no session \"none\"");
    }

    /// Runs the browser tests of the page in Chromium, which must press every control. Then the server is killed.
    @Test
    void thePageDoesWhatItsOwnTestsSayAndSessionsOutliveTheServer() throws Exception {
        Path log = directory.resolve("server.log");
        Process server = serve(log);
        try {
            String url = awaitGreeting(log);
            Ran tests = Commands.run(
                    Map.of("PANAL_PLAY", url), List.of("npm", "--prefix", PAGE.toString(), "test"), WHOLE_LESSONS);
            assertThat(tests.status()).as(tests.out() + tests.err()).isZero();
        } finally {
            // The launcher's process becomes the server.
            server.destroyForcibly();
            assertThat(server.waitFor(10, TimeUnit.SECONDS)).isTrue();
        }

        Process again = serve(log);
        try {
            String url = awaitGreeting(log);
            assertThat(Commands.run("curl", "-s", url.replaceFirst("[?].*", "api/sessions"))
                            .must())
                    .as("root on 127.0.0.1, without the token")
                    .contains("only a teacher");
            assertThat(Commands.run("curl", "-s", url.replace("/?", "/api/sessions?"))
                            .must())
                    .contains("\"name\":\"%s\"".formatted(SHARED), "\"state\":\"running\"");
        } finally {
            again.destroy();
            assertThat(again.waitFor(20, TimeUnit.SECONDS)).isTrue();
        }
    }

    private Process serve(Path log) throws IOException {
        return new ProcessBuilder(
                        LAUNCHER.toString(), "play", "--directory", directory.toString(), "--listen", "127.0.0.1:0")
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
    }

    private static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    private static String awaitGreeting(Path log) {
        String said = Eventually.holds(
                "the playground's address",
                () -> read(log),
                text -> GREETING.matcher(text).find());
        Matcher greeting = GREETING.matcher(said);
        assertThat(greeting.find()).isTrue();
        return greeting.group(1);
    }
}
