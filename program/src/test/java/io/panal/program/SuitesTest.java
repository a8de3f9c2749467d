package io.panal.program;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests the runner behind `./test`, in a source tree with a few sample tests that the system property `sample`
/// controls.
class SuitesTest {
    private static final String SUITES = """
            core pure
            modules quick
                1 sample *
            lab real
            slow slow
                needs absent-command:slow-package sh:dash
                covers sample/slow
                1000 sample SlowTest
            other as slow
                covers sample/other
                1000 sample OtherTest
            """;

    private static final String SAMPLE = """
            package sample;
            import org.junit.jupiter.api.*;
            class %s {
                static boolean is(String word) { return word.equals(System.getProperty("sample")); }
                @Test void works() throws Exception {
                    if (is("exit")) System.exit(0);
                    assert !is("broken") && !(is("flaky") && new java.io.File("tried").createNewFile());
                }
                @Test void needsMore() { Assumptions.assumeTrue(false, "this host lacks it"); }
                @AfterAll static void clear() { assert !is("untidy"); }
            }
            """;

    @TempDir
    private static Path tree;

    @BeforeAll
    static void makeTree() throws IOException {
        for (String script : List.of("setup/suites.py", "setup/changes.py", "setup/pace.py")) {
            write(script, Files.readString(Path.of("..", script)));
        }
        write("setup/host.sh", "panal_needs() { echo installs \"$@\"; }");
        write("setup/suites.txt", SUITES);
        String junit = Stream.of(System.getProperty("java.class.path").split(":"))
                .filter(entry -> entry.matches(".*/(junit|open-?test|apiguardian)[^/]*"))
                .collect(Collectors.joining(":"));
        write("tools/tidy/target/class-path", junit);
        for (String name : List.of("QuickTest", "SlowTest", "OtherTest")) {
            Path source = write("sample/src/test/java/sample/%s.java".formatted(name), SAMPLE.formatted(name));
            String[] words = {"-cp", junit, "-d", tree + "/sample/target/test-classes", source.toString()};
            assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, words))
                    .isZero();
        }
    }

    private static Path write(String name, String text) throws IOException {
        Files.createDirectories(tree.resolve(name).getParent());
        return Files.writeString(tree.resolve(name), text);
    }

    @ParameterizedTest(name = "CI={0} ./test {1}: {3}")
    @CsvSource(delimiter = '|', textBlock = """
            false | -Dsample=good   | 0 | Left out: .*slow.*Skipped: 1 in QuickTest, because this host lacks it
            false | all             | 0 | 3 passed, 0 failed, 3 skipped
            false | SlowTest#works  | 0 | 1 passed, 0 failed, 0 skipped
            false | SlowTest#typo   | 1 | SlowTest has no method typo
            false | slwo            | 1 | no suite or test class .*Did you mean slow
            false | -Dtest=SlowTest | 1 | takes no options of Maven
            false | sample.Slow*    | 0 | 1 passed, 0 failed, 1 skipped
            false | -Dsample=exit   | 1 | status 0, and reported no test of QuickTest
            false | -Dsample=untidy | 1 | FAILED: QuickTest
            false | -Dsample=flaky  | 1 | FAILED: QuickTest#works
            true  | -Dsample=flaky  | 0 | FLAKE, passed only at its second try: QuickTest#works.*1 passed, 0 failed
            true  | -Dsample=broken | 1 | a second time.*FAILED: QuickTest#works.*0 passed, 1 failed
            """)
    void theExitStatusAndTheSummaryReportTheOutcome(String ci, String argument, int status, String expectedOutput)
            throws Exception {
        Files.deleteIfExists(tree.resolve("sample/tried"));

        assertThat(shell("PANAL_TEST_PACE=1 CI=%s python3 setup/suites.py '%s'".formatted(ci, argument), status))
                .containsPattern("(?s)" + expectedOutput);
    }

    /// Verifies that the host's speed determines the announced plan and the suites that fit the time budget. Each
    /// slow suite needs 12.3 minutes including the margin, and both together need 14.1.
    @ParameterizedTest(name = "at a pace of {0}, ./test {1}: {2}")
    @CsvSource(delimiter = '|', textBlock = """
            1  | changed             | First: modules.*3 passed, 0 failed
            50 | changed             | Left out for lack of time: ./test slow other.1 passed, 0 failed
            1  | rest --minutes 12   | Left out for lack of time: ./test slow other.0 passed, 0 failed
            1  | rest --minutes 14   | installs absent-command:slow-package.*2 passed, 0 failed
            1  | changed --spent 2990 | Left out for lack of time: ./test slow other.1 passed, 0 failed
            50 | changed slow        | Left out for lack of time: ./test other.2 passed, 0 failed
            1  | --plan changed      | \\nroot$
            50 | all                 | 3 passed, 0 failed
            1  | --plan modules      | \\nroot$
            1  | --plan slow         | about 1. minutes on this host.*root absent-command:slow-package$
            10 | --plan slow         | about 1.. minutes on this host
            """)
    void theHostsSpeedDeterminesTheEstimateAndWhichSuitesFit(int pace, String words, String expectedOutput)
            throws Exception {
        assertThat(shell("PANAL_TEST_PACE=%d python3 setup/suites.py %s".formatted(pace, words), 0))
                .containsPattern("(?s)" + expectedOutput);
    }

    @Test
    void suitesAffectedByAChangeRunFirstAndTheOthersRotate() throws Exception {
        String commit = "git add -A; git -c user.name=a -c user.email=a@example.com commit -qm a --allow-empty; ";
        String choice = "PANAL_TEST_PACE=1 python3 setup/suites.py rest --minutes 13 --dry-run";
        shell("git init -q; export GIT_COMMITTER_DATE=2020-01-01T00:00:00; " + commit, 0);

        assertThat(shell(commit + choice, 0)).startsWith("In turn: slow (").endsWith("./test other\n");
        assertThat(shell(commit + choice, 0)).startsWith("In turn: other (").endsWith("./test slow\n");
        write("sample/src/main/java/io/panal/sample/slow/Part.java", "");
        assertThat(shell(choice, 0)).startsWith("Touched by the newest changes: slow (");
        assertThat(shell(commit + commit + choice, 0)).startsWith("Touched by the newest changes: slow (");
        assertThat(shell("echo >>sample/src/test/java/sample/OtherTest.java; " + commit + choice, 0))
                .startsWith("Touched by the newest changes: other (")
                .contains("although touched: ./test slow");
    }

    @ParameterizedTest(name = "./test {0} runs [{1}]")
    @CsvSource(delimiter = '|', textBlock = """
            ''               | ''
            rest --minutes 0 | oldest-kernel
            changed          | oldest-kernel
            kernels          | oldest-kernel unstable-kernel
            all              | oldest-kernel unstable-kernel
            """)
    void everyTimeBudgetBootsOnlyTheFirstKernel(String words, String kernels) throws Exception {
        write("setup/suites.txt", SUITES + "kernels emulated\n 9 check oldest-kernel\n 9 check unstable-kernel\n");
        write("setup/check", "#!/bin/sh\necho $1 >>booted");
        write("booted", "");

        shell("chmod +x setup/check; PANAL_TEST_PACE=1 python3 setup/suites.py " + words, 0);

        assertThat(shell("sort booted | xargs", 0).strip()).isEqualTo(kernels);
    }

    /// Shortens the runner's timeout to one second, and runs a check that takes longer.
    @ParameterizedTest(name = "at a pace of {0}, a job of {1} s: {3}")
    @CsvSource(delimiter = '|', textBlock = """
            2   | 90 | 1 | 0 passed, 1 failed
            100 | 3  | 0 | 1 passed, 0 failed
            """)
    void aSlowHostGivesAJobMoreTimeBeforeItIsKilled(int pace, int seconds, int status, String expectedOutput)
            throws Exception {
        String runner = Files.readString(tree.resolve("setup/suites.py"));
        write("setup/impatient.py", runner.replaceFirst("\nTIMEOUT_SECONDS = .*", "\nTIMEOUT_SECONDS = 1"));
        write("setup/suites.txt", SUITES + "checks of sources\n 9 check lengthy\n");
        write("setup/check", "#!/bin/sh\nexec sleep " + seconds);
        String command = "chmod +x setup/check; CI=false PANAL_TEST_PACE=%d python3 setup/impatient.py checks";

        assertThat(shell(command.formatted(pace), status)).contains(expectedOutput);
    }

    /// Runs two checks, of which the first waits up to three seconds for the second to start.
    @Test
    void anExclusiveJobRunsWithNoOtherBesideIt() throws Exception {
        write("setup/suites.txt", SUITES + "checks of sources\n 9 check usual\n 8! check exclusive\n");
        write("events", "");
        write("setup/check", """
                #!/bin/sh
                echo "start $1" >>events
                timeout 3 sh -c 'until [ "$(grep -c start events)" = 2 ]; do sleep 0.1; done'
                echo "end $1" >>events
                """);

        shell("chmod +x setup/check; PANAL_TEST_PACE=1 python3 setup/suites.py checks", 0);

        assertThat(tree.resolve("events"))
                .content()
                .isEqualTo("start usual\nend usual\nstart exclusive\nend exclusive\n");
    }

    @AfterEach
    void resetTree() throws Exception {
        write("setup/suites.txt", SUITES);
        shell("rm -rf .git", 0);
    }

    private static String shell(String line, int status) throws IOException, InterruptedException {
        var builder =
                new ProcessBuilder("sh", "-ec", line).directory(tree.toFile()).redirectErrorStream(true);
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        Process run = builder.start();
        String output = run.inputReader().readAllAsString();
        assertThat(run.waitFor()).as(output).isEqualTo(status);
        return output;
    }
}
