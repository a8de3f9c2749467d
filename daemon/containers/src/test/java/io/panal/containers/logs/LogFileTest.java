package io.panal.containers.logs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.panal.containers.plan.LogDriverOptions;
import io.panal.containers.plan.LogPlan;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.json.JsonMapper;

/// Verifies the `json-file` log of a container: line format, rotation, compression, queries and crash recovery.
class LogFileTest {
    @TempDir
    private Path directory;

    private LogFile openLog(LogPlan plan) {
        var log = new LogFile(directory.resolve("a.log"), plan, new LogLines());
        log.begin();
        return log;
    }

    private static void print(LogFile log, String text) throws IOException {
        var bytes = text.getBytes(StandardCharsets.UTF_8);
        log.append(LogStream.STDOUT, bytes, bytes.length);
    }

    private static List<String> read(LogFile log, LogQuery query) throws IOException {
        var lines = new ArrayList<String>();
        new LogReader(
                        log,
                        query,
                        (_, _, text) ->
                                lines.add(StandardCharsets.UTF_8.decode(text).toString()))
                .read();
        return lines;
    }

    @ParameterizedTest
    @ValueSource(strings = {"plain", "quote \" and \\", "tab\tbell\u0007", "señal ✓ 🐝", "", "a\r"})
    void aLineIsStoredAsJsonAndReadBackUnchanged(String text) throws IOException {
        var log = openLog(LogPlan.standard());
        print(log, text + "\n");

        var line = Files.readString(directory.resolve("a.log"));
        var json = JsonMapper.shared().readTree(line);

        assertThat(json.path("log").asString()).isEqualTo(text + "\n");
        assertThat(Instant.parse(json.path("time").asString())).isBeforeOrEqualTo(Instant.now());
        assertThat(read(log, LogQuery.all())).containsExactly(text + "\n");
    }

    @Test
    void aLineHasTheAttributesThatItsUserChose() throws IOException {
        var subject = new LogDriverOptions.ContainerMetadata(
                "4f1c".repeat(16), "web", "app:1", "sha256:ab", Map.of("team", "a&b", "x", "y"), List.of("A=1", "B=2"));
        var wish = new LogDriverOptions(
                "json-file", Map.of("labels", "team", "env-regex", "^B", "tag", "{{.Name}}/{{.ID}}"));
        var plan = wish.plan(subject);
        var log = openLog(plan);
        print(log, "one\ntwo\n");

        var json = JsonMapper.shared()
                .readTree(Files.readAllLines(directory.resolve("a.log")).getFirst());

        assertThat(json.path("attrs").toString())
                .isEqualTo("{\"B\":\"2\",\"tag\":\"web/4f1c4f1c4f1c\",\"team\":\"a&b\"}");
        assertThat(plan.details()).isEqualTo("B=2,tag=web%2F4f1c4f1c4f1c,team=a%26b");
        assertThat(read(log, LogQuery.all())).containsExactly("one\n", "two\n");
    }

    @Test
    void longAttributesOfManyLinesAreWrittenInPieces() throws IOException {
        var subject = new LogDriverOptions.ContainerMetadata(
                "4f1c".repeat(16), "web", "app:1", "sha256:ab", Map.of("team", "a".repeat(20_000)), List.of());
        var log = openLog(new LogDriverOptions("json-file", Map.of("labels", "team")).plan(subject));
        var threads = (com.sun.management.ThreadMXBean) java.lang.management.ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadAllocatedBytes();

        print(log, "\n".repeat(1000));

        assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(10 << 20);
        assertThat(Files.readAllLines(directory.resolve("a.log"))).hasSize(1000);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "json-file | speed | unknown log opt 'speed' for json-file log driver",
                "local | labels | unknown log opt 'labels' for log driver local",
                "json-file | max-file | invalid value for max-file",
                "splunk | | no log driver named 'splunk' is registered",
            })
    void anOptionOfAnotherDriverIsRefused(String driver, @Nullable String option, String reason) {
        var wish = new LogDriverOptions(driver, option == null ? Map.of() : Map.of(option, "x"));

        assertThatThrownBy(() -> wish.plan(new LogDriverOptions.ContainerMetadata("", "", "", "", Map.of(), List.of())))
                .hasMessageContaining(reason);
    }

    @Test
    void invalidUtf8BytesAreReplaced() throws IOException {
        var log = openLog(LogPlan.standard());
        log.append(LogStream.STDERR, new byte[] {'a', (byte) 0xff, (byte) 0xe2, (byte) 0x82, '\n'}, 5);

        assertThat(read(log, LogQuery.all())).containsExactly("a\ufffd\ufffd\ufffd\n");
    }

    @Test
    void partialLinesAreJoinedAndALongLineIsSplit() throws IOException {
        var log = openLog(LogPlan.standard());
        print(log, "half");
        assertThat(read(log, LogQuery.all())).isEmpty();
        print(log, " line\nx".repeat(1));
        print(log, "y".repeat(40_000));
        log.close();

        var lines = read(log, LogQuery.all());

        assertThat(lines).hasSize(4).first().isEqualTo("half line\n");
        assertThat(lines.subList(1, 4)).extracting(String::length).containsExactly(16384, 16384, 40_001 - 32768);
    }

    @Test
    void fullFilesAreRotatedAndTheOldestAreDeleted() throws IOException {
        var log = openLog(new LogPlan(true, 1000, 3));
        for (int i = 0; i < 100; i++) {
            print(log, "line " + i + "\n");
        }

        assertThat(directory.resolve("a.log.1")).exists();
        assertThat(directory.resolve("a.log.2")).exists();
        assertThat(directory.resolve("a.log.3")).doesNotExist();
        var lines = read(log, LogQuery.all());
        assertThat(lines).last().isEqualTo("line 99\n");
        assertThat(read(log, new LogQuery(true, true, Optional.empty(), Optional.empty(), 25, false)))
                .isEqualTo(lines.subList(lines.size() - 25, lines.size()));
    }

    @Test
    void linesAreFilteredByTime() throws IOException {
        var log = openLog(LogPlan.standard());
        print(log, "early\n");
        var middle = Instant.now().plusNanos(1);
        while (!Instant.now().isAfter(middle)) {
            Thread.onSpinWait();
        }
        print(log, "late\n");

        assertThat(read(log, new LogQuery(true, true, Optional.of(middle), Optional.empty(), -1, false)))
                .containsExactly("late\n");
        assertThat(read(log, new LogQuery(true, true, Optional.empty(), Optional.of(middle), -1, false)))
                .containsExactly("early\n");
    }

    private static LogPlan rotationPlan(String size, int files, String compress) throws IOException {
        return new LogDriverOptions(
                        "json-file", Map.of("max-size", size, "max-file", String.valueOf(files), "compress", compress))
                .plan(new LogDriverOptions.ContainerMetadata("", "", "", "", Map.of(), List.of()));
    }

    private List<String> files() throws IOException {
        try (var all = Files.list(directory)) {
            return all.map(file -> file.getFileName().toString()).sorted().toList();
        }
    }

    /// Waits until the compression thread has processed up to `files` rotated files. Each job of the thread
    /// compresses a single file, and the log then queues the next job.
    private static void awaitCompression(int files) {
        for (int turn = 0; turn <= files; turn++) {
            CompletableFuture.runAsync(() -> {}, CompressedFiles.THREAD).join();
        }
    }

    @Test
    void olderFilesAreCompressedAndStillRead() throws IOException {
        var log = openLog(rotationPlan("4000", 3, "true"));
        for (int i = 0; i < 500; i++) {
            print(log, i + "\n");
        }
        log.close();
        awaitCompression(3);

        assertThat(files()).containsExactly("a.log", "a.log.1.gz", "a.log.2.gz");
        try (var in = new GZIPInputStream(Files.newInputStream(directory.resolve("a.log.1.gz")))) {
            assertThat(new String(in.readAllBytes(), StandardCharsets.UTF_8))
                    .hasSizeGreaterThanOrEqualTo(4000)
                    .startsWith("{\"log\":");
        }
        List<String> all = read(log, LogQuery.all());
        assertThat(all)
                .hasSizeGreaterThan(100)
                .isEqualTo(IntStream.range(500 - all.size(), 500)
                        .mapToObj(i -> i + "\n")
                        .toList());
        assertThat(read(log, new LogQuery(true, true, Optional.empty(), Optional.empty(), 90, false)))
                .isEqualTo(all.subList(all.size() - 90, all.size()));
        assertThat(files()).as("reading leaves nothing").hasSize(3);
    }

    @Test
    void aFileLeftBothPlainAndCompressedByACrashIsReadOnce() throws IOException {
        var before = openLog(rotationPlan("10", 3, "false"));
        print(before, "one\n");
        before.close();
        try (var out = new GZIPOutputStream(Files.newOutputStream(directory.resolve("a.log.1.gz")))) {
            Files.copy(directory.resolve("a.log.1"), out);
        }
        Files.writeString(directory.resolve("compressing.tmp"), "half".repeat(1000));

        var log = openLog(rotationPlan("10", 3, "true"));
        assertThat(read(log, LogQuery.all())).containsExactly("one\n");
        print(log, "two\n");
        awaitCompression(3);

        assertThat(files()).containsExactly("a.log", "a.log.1.gz", "a.log.2.gz");
        assertThat(read(log, LogQuery.all())).containsExactly("one\n", "two\n");
    }

    @Test
    void compressIsTrueOrFalse() {
        assertThatThrownBy(() -> rotationPlan("1m", 3, "gzip")).hasMessageContaining("expected true or false");
    }

    @ParameterizedTest(name = "compress={0}")
    @ValueSource(strings = {"false", "true"})
    void aFollowerSeesEachLineOnceOverRotations(String compress) throws Exception {
        var log = openLog(rotationPlan("4000", 100, compress));
        var seen = new CopyOnWriteArrayList<String>();
        var follower = Thread.ofVirtual().start(() -> follow(log, seen));

        for (int i = 0; i < 500; i++) {
            print(log, i + "\n");
        }
        log.close();
        follower.join();
        awaitCompression(100);

        var expected = new ArrayList<String>();
        for (int i = 0; i < 500; i++) {
            expected.add(i + "\n");
        }
        assertThat(seen).isEqualTo(expected);
    }

    private static void follow(LogFile log, List<String> seen) {
        try {
            new LogReader(
                            log,
                            LogQuery.followAll(),
                            (_, _, text) ->
                                    seen.add(StandardCharsets.UTF_8.decode(text).toString()))
                    .read();
        } catch (IOException failed) {
            throw new IllegalStateException(failed);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{\"log\":\"cut",
                "\0\0\0\0",
                "{\"log\":\"cut\\n\",\"stream\":\"stdout\",\"attrs\":{\"tag\":\"a tag that is longer than a time\"}"
            })
    void aTornLastLineDoesNotCorruptTheFirstLineOfTheNextRun(String torn) throws IOException {
        try (var before = openLog(LogPlan.standard())) {
            print(before, "one\n");
        }
        Files.writeString(directory.resolve("a.log"), torn, StandardOpenOption.APPEND);

        var log = openLog(LogPlan.standard());
        print(log, "two\n");

        assertThat(read(log, LogQuery.all())).containsExactly("one\n", "two\n");
    }

    @ParameterizedTest(name = "driver {0}, {1}={2}: {4} files of {3} bytes")
    @CsvSource({
        "'', mode, blocking, 20971520, 5",
        "json-file, max-file, 2, 20971520, 2",
        "json-file, max-size, 1g, 1073741824, 1",
        "json-file, max-size, 0, 0, 1",
        "local, max-size, 1m, 1048576, 5"
    })
    void aLogIsRotatedByDefault(String driver, String option, String value, long bytes, int files) throws IOException {
        var subject =
                new LogDriverOptions.ContainerMetadata("4f1c".repeat(16), "web", "app:1", "", Map.of(), List.of());

        assertThat(new LogDriverOptions(driver, Map.of(option, value)).plan(subject))
                .isEqualTo(new LogPlan(true, bytes, files));
    }
}
