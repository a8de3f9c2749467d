package io.panal.proxy.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.kernel.disk.HourlyFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RequestHistoryTest {
    private static final Instant NOW = Instant.now().truncatedTo(ChronoUnit.HOURS);
    private static final Instant YESTERDAY = NOW.minus(Duration.ofDays(1));

    @TempDir
    private Path directory;

    @Test
    void requestsOutlastARestartAndAreFoundByTimeHostAndDuration() throws Exception {
        var history = new RequestHistory(directory);
        history.add("web", request(YESTERDAY, "a.test", "/slow", 1500));
        history.add("web", request(YESTERDAY.plusSeconds(1), "a.test", "/quick", 3));
        history.add("web", request(YESTERDAY.plusSeconds(2), "b.test", "/other-host", 2000));
        history.add("bank", request(YESTERDAY.plusSeconds(3), "a.test", "/other-service", 2000));
        history.add("web", request(NOW, "a.test", "/today", 2000));
        history.flush();

        var query = new RequestQuery(List.of("web"), "a.test", List.of(YESTERDAY), YESTERDAY.plusSeconds(60), 10, 1000);

        assertThat(new RequestHistory(directory).respond(query).lines()).containsExactly(YESTERDAY + " /slow");
    }

    @Test
    void aSummaryJoinsIdsAndHasPercentilesWithinATenth() throws Exception {
        var history = new RequestHistory(directory);
        for (int millis = 1; millis <= 1000; millis++) {
            history.add("web", request(millis % 2 == 0 ? YESTERDAY : NOW, "a.test", "/notes/" + millis, millis));
        }

        RequestQuery.Report report = history.respond(
                new RequestQuery(List.of("web"), "a.test", List.of(YESTERDAY, NOW), NOW.plusSeconds(1), 0, 0));

        assertThat(report.paths()).hasSize(1);
        ResponseTimes times = parse(report.paths().values().iterator().next());
        assertThat(times.requests()).isEqualTo(1000);
        assertThat(times.percentileMillis(0.5)).isBetween(450L, 550L);
        assertThat(times.percentileMillis(0.95)).isBetween(855L, 1045L);
        assertThat(report.periods().stream().map(period -> parse(period).requests()))
                .containsExactly(500L, 500L);
    }

    @Test
    void aFileThatAPowerCutHasTruncatedKeepsItsWholeParts() throws Exception {
        var history = new RequestHistory(directory);
        history.add("web", request(NOW, "a.test", "/kept", 1));
        history.flush();
        Path file = new HourlyFiles(directory.resolve("lines"), 1).resolve("web", HourlyFiles.hourOf(NOW));
        Files.write(file, new byte[] {0x1f, (byte) 0x8b, 8}, StandardOpenOption.APPEND);

        assertThat(history.respond(new RequestQuery(List.of("web"), "", List.of(NOW), NOW, 10, 0))
                        .lines())
                .containsExactly(NOW + " /kept");
    }

    @Test
    void theLargestOwnerLosesItsOldestHoursFirst() throws IOException {
        var files = new HourlyFiles(directory, 4 * 4096);
        long hour = HourlyFiles.hourOf(NOW);
        files.append("quiet", hour - 100, new byte[1]);
        files.append("quiet", hour - 32 * 24, new byte[1]);
        for (int age = 0; age < 10; age++) {
            files.append("../busy", hour - age, new byte[4096]);
        }

        files.trim(NOW);

        assertThat(files.listHours("quiet", Instant.EPOCH, NOW)).containsExactly(hour - 100);
        assertThat(files.listHours("../busy", Instant.EPOCH, NOW)).containsExactly(hour - 2, hour - 1, hour);
    }

    private static ResponseTimes parse(String text) {
        var times = new ResponseTimes();
        times.add(text);
        return times;
    }

    private static RequestHistory.Request request(Instant time, String host, String path, long millis) {
        return new RequestHistory.Request(time, host, path, 200, millis, false, true, time + " " + path);
    }
}
