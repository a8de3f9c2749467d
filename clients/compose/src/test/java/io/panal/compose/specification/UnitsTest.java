package io.panal.compose.specification;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.text.Durations;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Verifies that sizes and durations are parsed as in Docker Compose. An empty second column in a case means that
/// the value is invalid.
class UnitsTest {
    @ParameterizedTest(name = "{0} is {1} bytes")
    @CsvSource(delimiter = '|', textBlock = """
        0        | 0
        64       | 64
        64b      | 64
        1k       | 1024
        10KB     | 10240
        64m      | 67108864
        1.5 GiB  | 1610612736
        2t       | 2199023255552
        -1       | -1
        9000000p |
        1x       |
        m        |
        1.2.3m   |
        """)
    void theUnitOfASizeIsOptional(String text, @Nullable Long bytes) {
        assertThat(Units.parseBytes(text).orElse(null)).isEqualTo(bytes);
    }

    @ParameterizedTest(name = "{0} is {1}")
    @CsvSource(delimiter = '|', textBlock = """
        0                | 0s
        10s              | 10s
        90s              | 1m30s
        1m30s            | 1m30s
        1.5h             | 1h30m0s
        1w2d3h           | 219h0m0s
        100us            | 100µs
        1500µs           | 1.5ms
        20ns             | 20ns
        0.25s            | 250ms
        1m0.5s           | 1m0.5s
        10               |
        s                |
        1x               |
        -1s              |
        1 s              |
        99999999999999w  |
        """)
    void aDurationRequiresAUnit(String text, @Nullable String expected) {
        assertThat(Units.parseDuration(text)
                        .map(Duration::toNanos)
                        .map(Durations::format)
                        .orElse(null))
                .isEqualTo(expected);
    }
}
