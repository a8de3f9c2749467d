package io.panal.core.text;

import static org.assertj.core.api.Assertions.assertThat;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BooleansTest {
    /// Docker 28.5 gave these results for `docker create --read-only=...`; an empty column is a refusal.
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
