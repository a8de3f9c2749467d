package io.panal.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.cli.Cli;
import io.panal.cli.command.Session.Streams;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/// Compares the help texts with the help of the docker client 28.2.2, at 80 columns. The expected files have this
/// program's name, and add `swarm invite`, `swarm update --allow`, `--trusted-network`, `--leave-data`,
/// `--renew-anon-volumes`, `node rebalance`, `node what-if` and `service why`, which docker lacks. Docker's help has
/// no examples.
class HelpTest {
    static Stream<Path> recordedHelpFiles() throws IOException {
        try (Stream<Path> files = Files.list(Path.of("src/test/resources/help"))) {
            return files.sorted().toList().stream();
        }
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("recordedHelpFiles")
    void helpMatchesTheDockerClient(Path file) throws IOException {
        String name = file.getFileName().toString().replace(".txt", "");
        boolean isToken = name.equals("swarm-join-token") || name.equals("swarm-unlock-key");
        var words = new ArrayList<String>(
                isToken ? List.of("swarm", name.substring("swarm-".length())) : List.of(name.split("-", 2)));
        words.add("--help");
        var out = new ByteArrayOutputStream();
        var printer = new PrintStream(out, true, StandardCharsets.UTF_8);

        new Cli(List.of()).run(words, Map.of(), new Streams(InputStream.nullInputStream(), printer, printer, false));

        assertThat(out.toString(StandardCharsets.UTF_8).replaceFirst("\nExamples:\n(  panal .*\n)+", ""))
                .isEqualTo(Files.readString(file));
    }

    private static String run(String line) {
        var out = new ByteArrayOutputStream();
        var printer = new PrintStream(out, true, StandardCharsets.UTF_8);
        new Cli(List.of())
                .run(
                        List.of(line.split(" ")),
                        Map.of("HOME", "/nowhere"),
                        new Streams(InputStream.nullInputStream(), printer, printer, false));
        return out.toString(StandardCharsets.UTF_8);
    }

    /// Returns the examples of this module's commands, without comments and redirections.
    static Stream<String> examples() {
        return Stream.concat(Examples.ALL.lines(), Examples.EVERYDAY.lines().skip(1))
                .map(line -> line.strip().replaceAll("^panal |  .*| >.*", ""))
                .filter(line -> !line.startsWith("dashboard"));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("examples")
    void anExampleIsAValidCommandLine(String example, @TempDir Path configuration) {
        assertThat(run("--config " + configuration + " -H unix:///nowhere " + example))
                .doesNotContain("Usage:", "unknown command");
    }

    @Test
    void theFirstScreenBeginsWithEverydayCommandsThatHaveExamples() {
        List<String> commands = run("--help")
                .lines()
                .limit(24)
                .filter(line -> line.startsWith("  panal "))
                .map(line -> line.strip().replaceAll("^panal |  .*", ""))
                .toList();

        assertThat(commands)
                .startsWith("stack deploy")
                .allSatisfy(command -> assertThat(run(command + " --help")).contains("\nExamples:\n  panal "));
    }

    @ParameterizedTest(name = "{0}: {1}")
    @CsvSource(delimiter = '|', textBlock = """
            deploy                | panal stack deploy
            up                    | panal stack deploy
            deplyo                | panal stack deploy
            rollback              | panal stack rollback
            history               | panal stack history
            stak deploy           | panal stack
            stack deplyo          | panal stack deploy
            service log web       | panal service logs
            stack deploy --dryrun | --dry-run
            --contxt luis info    | --context
            """)
    void aMistypedCommandGetsASuggestion(String line, String suggestion) {
        assertThat(run(line)).contains("Did you mean this?\n  " + suggestion + "\n");
    }

    @ParameterizedTest
    @CsvSource({"nonsense", "service nonsense", "service ls --nonsense", "pull nginx"})
    void aWordThatResemblesNothingGetsNoSuggestion(String line) {
        assertThat(run(line)).doesNotContain("Did you mean");
    }
}
