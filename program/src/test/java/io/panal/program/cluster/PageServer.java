package io.panal.program.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;
import static org.assertj.core.api.Assertions.fail;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;

/// A running `panal play` or `panal dashboard` server on a free port, against which the browser tests of
/// `clients/web/page/test` run.
///
/// @param link the first URL that the server printed, including the access token
record PageServer(Process process, String link) implements AutoCloseable {
    /// The path of the source tree's launcher, which also builds the web page.
    static final String LAUNCHER =
            Path.of("..", "panal").toAbsolutePath().normalize().toString();

    static final Path PAGE = Path.of("..", "clients", "web", "page");

    /// The timeout for a browser test file. The longest file runs two complete lessons.
    private static final Duration TIMEOUT = Duration.ofMinutes(15);

    private static final Pattern LINK = Pattern.compile("http://127\\.0\\.0\\.1:\\d+/\\?token=[\\w-]{22}");
    /// Matches a test result in the Test Anything Protocol (TAP), including the indented diagnostic lines.
    private static final Pattern TAP_RESULT = Pattern.compile("(?m)^( *)(not )?ok \\d+ - (.*)\n(?:\\1  .*\n)*+");

    /// Builds the web page, which a clean clone lacks. Every test that runs `panal dashboard serve` calls this
    /// method first, and its suite needs npm.
    static void buildPage() {
        Commands.run(LAUNCHER, "build", "--page").requireSuccess();
    }

    static PageServer start(Path log, Map<String, String> environment, String... words) throws IOException {
        List<String> line = new ArrayList<>(List.of(LAUNCHER));
        line.addAll(List.of(words));
        line.addAll(List.of("--listen", "127.0.0.1:0"));
        var builder = new ProcessBuilder(line).redirectErrorStream(true).redirectOutput(log.toFile());
        builder.environment().putAll(environment);
        Process process = builder.start();
        String serverOutput = Eventually.awaitMatch(
                "the server's link",
                () -> contentOf(log.toFile()),
                text -> LINK.matcher(text).find() || !process.isAlive());
        Matcher link = LINK.matcher(serverOutput);
        assertThat(link.find()).as(serverOutput).isTrue();
        return new PageServer(process, link.group());
    }

    /// Runs a Node.js script of `clients/web/page/test` against this server.
    ProcessResult run(String file) {
        return runScript(Map.of("PANAL_PLAY", link), file);
    }

    /// Runs a Node.js script of `clients/web/page/test`.
    static ProcessResult runScript(Map<String, String> environment, String file, String... arguments) {
        List<String> line =
                new ArrayList<>(List.of("env", "-C", PAGE.toString(), "node", "--test-reporter=tap", "test/" + file));
        line.addAll(List.of(arguments));
        return Commands.run(environment, line, TIMEOUT);
    }

    /// Runs a browser test file, and returns each result as a named JUnit dynamic test.
    Stream<DynamicTest> runTests(String file) {
        return toTests(file, run(file));
    }

    /// Returns each result in a browser test file's output as a named JUnit dynamic test.
    static Stream<DynamicTest> toTests(String file, ProcessResult ran) {
        System.out.print(ran.output());
        List<MatchResult> results = TAP_RESULT.matcher(ran.out()).results().toList();
        Stream<DynamicTest> tests = results.stream()
                .map(result -> DynamicTest.dynamicTest(
                        file + ": " + result.group(3),
                        () -> assertThat(result.group(2))
                                .withFailMessage(result::group)
                                .isNull()));
        boolean isExplained =
                ran.isSuccess() ? !results.isEmpty() : results.stream().anyMatch(result -> result.group(2) != null);
        return isExplained
                ? tests
                : Stream.concat(tests, Stream.of(DynamicTest.dynamicTest(file, () -> fail(ran.output()))));
    }

    @Override
    public void close() throws InterruptedException {
        process.destroy();
        assertThat(process.waitFor(20, TimeUnit.SECONDS)).as("the server ends").isTrue();
    }
}
