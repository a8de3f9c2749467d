package io.panal.program.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/// Tests the playground (`panal play`) through the command line and in a real browser.
class PlayIT {
    /// The name by which the browser tests find the shared session (`clients/web/page/test/shared.mjs`).
    private static final String SHARED_SESSION_NAME = "shared by the tests";

    private static final String LESSONS = "lesson.test.mjs";

    private static Path directory;
    private static String sessionNumber;

    @BeforeAll
    static void prepare() throws IOException {
        Path _ = Distribution.launcher();
        directory = Scratch.createDirectory("play-");
        sessionNumber = play("create", "--quiet", "--template", "1-manager-1-worker", "--name", SHARED_SESSION_NAME)
                .requireSuccess();
    }

    @AfterAll
    static void tearDown() throws IOException {
        removePlayground(directory);
    }

    private static void removePlayground(Path playground) throws IOException {
        play(playground, "rm", "--all").requireSuccess();
        assertThat(Commands.run("ip", "-o", "link").requireSuccess()).doesNotContain(playground.toString());
        try (Stream<Path> left = Files.walk(playground.resolve("sessions"))) {
            assertThat(left.filter(Files::isRegularFile).map(Path::getFileName).map(Path::toString))
                    .containsOnly("lock");
        }
        Commands.run("rm", "-r", playground.toString()).requireSuccess();
    }

    private static ProcessResult play(String... words) {
        return play(directory, words);
    }

    private static ProcessResult play(Path playground, String... words) {
        List<String> line = new ArrayList<>(List.of(PageServer.LAUNCHER, "play", "--directory", playground.toString()));
        line.addAll(List.of(words));
        return Commands.run(Map.of(), line);
    }

    @Test
    void aScriptMakesASessionWorksInItAndRemovesIt() throws IOException {
        assertThat(play("ls").requireSuccess()).contains(SHARED_SESSION_NAME, "manager1 (leader)", "worker1 (worker)");
        assertThat(play("exec", sessionNumber, "manager1", "docker", "node", "ls", "-q")
                        .requireSuccess()
                        .lines())
                .hasSize(2);
        assertThat(play("exec", sessionNumber, "worker1", "exit 7").status()).isEqualTo(7);

        Path file = Files.writeString(directory.resolve("greeting"), "¡hola!\n");
        play("cp", file.toString(), sessionNumber + ":worker1:/srv/new/").requireSuccess();
        Path back = directory.resolve("back");
        play("cp", sessionNumber + ":worker1:/srv/new/greeting", back.toString())
                .requireSuccess();
        assertThat(back).hasSameBinaryContentAs(file);
        assertThat(play("exec", "none", "worker1", "true").err()).contains("there is no session \"none\"");
    }

    /// Verifies that each test in `clients/web/page/test` passes in Chromium, and that the tests together press every
    /// control.
    ///
    /// `-Dpanal.pages=buttons.test.mjs,pages/map.mjs` runs only the named files.
    @TestFactory
    List<DynamicTest> allBrowserTestsPassAndPressEveryControl() throws Exception {
        String named = System.getProperty("panal.pages", "");
        Stream<String> files = named.isEmpty() ? listBrowserTests() : Stream.of(named.split(","));
        Files.deleteIfExists(PageServer.PAGE.resolve("../target/presses"));
        if (named.isEmpty() || named.contains("conditions")) {
            ProblemCases.write();
        }
        try (PageServer server = serve(directory);
                var scope = Executors.newVirtualThreadPerTaskExecutor()) {
            Future<List<DynamicTest>> lessons = scope.submit(() -> named.isEmpty() ? runLessonTests() : List.of());
            List<DynamicTest> tests =
                    new ArrayList<>(files.flatMap(server::runTests).toList());
            tests.addAll(lessons.get());
            if (named.isEmpty()) {
                tests.add(DynamicTest.dynamicTest(
                        "every control is pressed", server.run("unpressed.mjs")::requireSuccess));
            }
            return tests;
        }
    }

    /// Lists the files of the playground's tests without the lessons, and those of the dashboard's pages.
    private static Stream<String> listBrowserTests() {
        Path tests = PageServer.PAGE.resolve("test");
        return Stream.concat(
                        Stream.of(tests.toFile().list())
                                .filter(name -> name.endsWith(".test.mjs") && !name.equals(LESSONS)),
                        Stream.of(tests.resolve("pages").toFile().list()).map("pages/"::concat))
                .sorted();
    }

    /// Runs the lessons' browser tests on a separate server, so that other tests do not see the lessons' session.
    private static List<DynamicTest> runLessonTests() throws Exception {
        Path directory = Scratch.createDirectory("play-");
        try (PageServer server = serve(directory)) {
            return server.runTests(LESSONS).toList();
        } finally {
            removePlayground(directory);
        }
    }

    @Test
    void sessionsOutliveAKilledServer() throws Exception {
        try (PageServer killed = serve(directory)) {
            // The launcher's process becomes the server.
            killed.process().destroyForcibly();
        }
        try (PageServer server = serve(directory)) {
            assertThat(directory.resolve("server.log")).content().contains("The playground is open: " + server.link());
            assertThat(Commands.run("curl", "-s", server.link().replaceFirst("[?].*", "api/sessions"))
                            .requireSuccess())
                    .as("root on 127.0.0.1, without the token")
                    .contains("only a teacher");
            assertThat(Commands.run("curl", "-s", server.link().replace("/?", "/api/sessions?"))
                            .requireSuccess())
                    .contains("\"name\":\"%s\"".formatted(SHARED_SESSION_NAME), "\"state\":\"running\"");
        }
    }

    private static PageServer serve(Path playground) throws IOException {
        return PageServer.start(
                playground.resolve("server.log"), Map.of(), "play", "--directory", playground.toString());
    }
}
