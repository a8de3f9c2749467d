package io.panal.api.text;

import static org.assertj.core.api.Assertions.assertThat;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Verifies that booleans are parsed as in Docker, which uses Go's syntax.
class BooleansTest {
    /// Verifies the parser against the results of Docker 28.5 for `docker create --read-only=...`. An empty column
    /// means that the value is rejected.
    @ParameterizedTest
    @CsvSource({
        "1, true",
        "t, true",
        "T, true",
        "true, true",
        "True, true",
        "TRUE, true",
        "0, false",
        "f, false",
        "F, false",
        "false, false",
        "False, false",
        "FALSE, false",
        "tRUE,",
        "yes,",
        "on,",
        "2,",
        "'',"
    })
    void onlyGosBooleanLiteralsAreAccepted(String text, @Nullable Boolean value) {
        assertThat(Booleans.parse(text).orElse(null)).isEqualTo(value);
    }
}
