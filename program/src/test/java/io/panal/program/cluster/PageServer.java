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

/// `panal play` or `panal dashboard` on a free port, and the browser tests of `web/page/test` against it.
///
/// @param link the first that the server has printed, with its token
record PageServer(Process process, String link) implements AutoCloseable {
    /// The source tree's launcher, which builds the page.
    static final String LAUNCHER =
            Path.of("..", "panal").toAbsolutePath().normalize().toString();

    static final Path PAGE = Path.of("..", "web", "page");

    /// One file runs two whole lessons.
    private static final Duration TIMEOUT = Duration.ofMinutes(15);

    private static final Pattern LINK = Pattern.compile("http://127\\.0\\.0\\.1:\\d+/\\?token=[\\w-]{22}");
    /// A result in the Test Anything Protocol, with the indented lines that explain it.
    private static final Pattern TAP_RESULT = Pattern.compile("(?m)^( *)(not )?ok \\d+ - (.*)\n(?:\\1  .*\n)*+");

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

    /// Runs a script of `web/page/test`.
    ProcessResult run(String file) {
        return Commands.run(
                Map.of("PANAL_PLAY", link),
                List.of("env", "-C", PAGE.toString(), "node", "--test-reporter=tap", "test/" + file),
                TIMEOUT);
    }

    /// Runs a file of tests, and returns the result of each under its own name.
    Stream<DynamicTest> runTests(String file) {
        ProcessResult ran = run(file);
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
