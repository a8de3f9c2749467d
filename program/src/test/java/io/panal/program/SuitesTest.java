package io.panal.program;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The runner behind `./test`, in a tree with a few tests that behave as the property `sample` says.
class SuitesTest {
    private static final String SUITES = """
            core 1 pure
            modules 1 quick
                1 sample *
            lab 1 real
            slow 1 slow
                1 sample SlowTest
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
        write("setup/suites.py", Files.readString(Path.of("../setup/suites.py")));
        write("setup/suites.txt", SUITES);
        String junit = Stream.of(System.getProperty("java.class.path").split(":"))
                .filter(entry -> entry.matches(".*/(junit|open-?test|apiguardian)[^/]*"))
                .collect(Collectors.joining(":"));
        write("tidy/target/class-path", junit);
        for (String name : List.of("QuickTest", "SlowTest")) {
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
            false | all             | 0 | 2 passed, 0 failed, 2 skipped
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
    void theStatusAndTheClosingLinesSayWhatHappened(String ci, String word, int status, String said) throws Exception {
        Files.deleteIfExists(tree.resolve("sample/tried"));
        var builder = new ProcessBuilder("python3", tree + "/setup/suites.py", word).redirectErrorStream(true);
        builder.environment().putAll(Map.of("CI", ci, "JAVA_HOME", System.getProperty("java.home")));

        Process run = builder.start();

        assertThat(run.inputReader().readAllAsString()).containsPattern("(?s)" + said);
        assertThat(run.waitFor()).isEqualTo(status);
    }
}
