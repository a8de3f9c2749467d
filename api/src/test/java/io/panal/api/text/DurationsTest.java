package io.panal.api.text;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Verifies that durations are parsed and formatted as in Go. The expected results come from Docker 28.5, for
/// `docker create --health-start-period`.
class DurationsTest {
    @ParameterizedTest(name = "{0} is {1} ns, written {2}")
    @CsvSource(delimiter = '|', textBlock = """
            0        | 0                   | 0s
            -0       | 0                   | 0s
            0.5ns    | 0                   | 0s
            +5s      | 5000000000          | 5s
            .5s      | 500000000           | 500ms
            1.s      | 1000000000          | 1s
            1500us   | 1500000             | 1.5ms
            1500µs   | 1500000             | 1.5ms
            1500μs   | 1500000             | 1.5ms
            90s      | 90000000000         | 1m30s
            1m0.5s   | 60500000000         | 1m0.5s
            1h1h     | 7200000000000       | 2h0m0s
            2562047h | 9223369200000000000 | 2562047h0m0s
            """)
    void aDurationIsReadAndWrittenAsInGo(String text, long nanos, String written) {
        assertThat(Durations.parse(text)).contains(Duration.ofNanos(nanos));
        assertThat(Durations.parseError(text)).isEmpty();
        assertThat(Durations.format(nanos)).isEqualTo(written);
    }

    @ParameterizedTest
    @CsvSource({"-1h30m0s", "-1.5ms", "10µs", "20ns"})
    void negativeAndTinyDurationsSurviveARoundTrip(String text) {
        assertThat(Durations.format(Durations.parse(text).orElseThrow().toNanos()))
                .isEqualTo(text);
    }

    @ParameterizedTest(name = "{0}: {1}")
    @CsvSource(delimiter = '|', textBlock = """
            ''       | invalid duration
            s        | invalid duration
            .        | invalid duration
            .s       | invalid duration
            2562048h | invalid duration
            10       | missing unit in duration
            00       | missing unit in duration
            1.2.3s   | missing unit in duration
            1d       | unknown unit "d" in duration
            1 s      | unknown unit " s" in duration
            1e3s     | unknown unit "e" in duration
            """)
    void anInvalidDurationIsRejectedWithGosMessage(String text, String reason) {
        assertThat(Durations.parse(text)).isEmpty();
        assertThat(Durations.parseError(text)).contains("time: %s \"%s\"".formatted(reason, text));
    }

    @ParameterizedTest(name = "{0} s ago: {1}")
    @CsvSource({
        "0, Less than a second",
        "1, 1 second",
        "59, 59 seconds",
        "60, About a minute",
        "150, 2 minutes",
        "3600, About an hour",
        "5400, 2 hours",
        "172800, 2 days",
        "1209600, 2 weeks",
        "7776000, 3 months",
        "63072000, 2 years"
    })
    void agesAreFormattedAsInDocker(long seconds, String expected) {
        assertThat(Durations.human(seconds)).isEqualTo(expected);
    }
}
