package io.panal.tidy;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Fuzzes the [FuzzTargets] with mutations of the seed inputs. With `-Dpanal.fuzz.seconds`, also runs Jazzer,
/// which is slow to start.
class FuzzTest {
    private static final List<String> MUTATIONS =
            List.of("", "\0", "\377", "9".repeat(20), "-", " ", "\n", "\\", "\"", ":", "/", "0");

    @Test
    void noInputMakesAParserThrowUnchecked(@TempDir Path corpus) throws Exception {
        var failures = new TreeMap<String, String>();
        for (char i = 0; i < FuzzTargets.ALL.size(); i++) {
            String example = i + FuzzTargets.ALL.get(i).example();
            Files.writeString(corpus.resolve("example-" + (int) i), example, StandardCharsets.ISO_8859_1);
            for (int at = 1; at < example.length(); at++) {
                for (String odd : MUTATIONS) {
                    feed(example.substring(0, at) + odd, failures);
                    feed(example.substring(0, at) + odd + example.substring(at + 1), failures);
                }
            }
        }
        assertThat(failures).isEmpty();
        int seconds = Integer.getInteger("panal.fuzz.seconds", 0);
        if (seconds > 0) {
            runJazzer(corpus, seconds);
        }
    }

    /// Runs a fuzzing input, and records any unexpected exception.
    ///
    /// @param failures the collected failures, with an entry for each code location that throws
    private static void feed(String input, Map<String, String> failures) {
        try {
            FuzzTargets.fuzzerTestOneInput(input.getBytes(StandardCharsets.ISO_8859_1));
        } catch (Throwable thrown) {
            var places = Stream.of(thrown.getStackTrace())
                    .filter(place -> place.getClassName().startsWith("io.panal"));
            failures.putIfAbsent(places.limit(2).toList().toString(), thrown + " for " + input.substring(1));
        }
    }

    private static void runJazzer(Path corpus, int seconds) throws Exception {
        Path found = Files.createDirectories(Path.of("target", "fuzz").toAbsolutePath());
        Path log = found.resolve("jazzer.log");
        Process jazzer = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "--enable-native-access=ALL-UNNAMED",
                        "-XX:+UseSerialGC",
                        "-XX:TieredStopAtLevel=1",
                        "-Xmx256m",
                        "-cp",
                        System.getProperty("surefire.test.class.path", System.getProperty("java.class.path")),
                        "com.code_intelligence.jazzer.Jazzer",
                        "--target_class=" + FuzzTargets.class.getName(),
                        "--instrumentation_includes=io.panal.**",
                        "--custom_hook_includes=io.panal.**",
                        "--keep_going=30",
                        "-timeout=60",
                        "-max_len=4096",
                        "-max_total_time=" + seconds,
                        corpus.toString())
                .directory(found.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        int status = jazzer.waitFor();

        assertThat(Files.readAllLines(log, StandardCharsets.ISO_8859_1))
                .as("see %s, and the inputs beside it", log)
                .filteredOn(line -> line.startsWith("=="))
                .isEmpty();
        assertThat(status).as("see %s", log).isZero();
    }
}
