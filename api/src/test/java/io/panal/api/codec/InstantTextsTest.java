package io.panal.api.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Verifies the formatting and parsing of timestamps by [InstantTexts] against the JDK.
class InstantTextsTest {
    @Test
    void writesWhatTheJdkWritesWithoutTrailingZerosAndReadsItBack() {
        var chance = new SplittableRandom(1);
        for (int i = 0; i < 5_000; i++) {
            int step = (int) Math.pow(10, chance.nextInt(10));
            Instant moment = Instant.ofEpochSecond(
                    chance.nextLong(-62_167_219_200L, 253_402_300_800L), chance.nextInt(1_000_000_000) / step * step);

            assertThat(InstantTexts.format(moment)).isEqualTo(moment.toString().replaceFirst("(\\.\\d*?)0*Z", "$1Z"));
            assertThat(InstantTexts.parse(InstantTexts.format(moment))).isEqualTo(moment);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"0001-01-01T00:00:00Z", "2026-03-01T10:00:00.5+02:00", "2026-03-01t10:00:00z"})
    void readsOtherFormsAsTheJdkDoes(String text) {
        assertThat(InstantTexts.parse(text))
                .isEqualTo(OffsetDateTime.parse(text).toInstant());
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "2026-02-30T00:00:00Z", "2026-01-01T25:00:00Z", "2026-01-01T00:00:0xZ"})
    void rejectsInvalidTimestamps(String text) {
        assertThatThrownBy(() -> InstantTexts.parse(text)).isInstanceOf(DateTimeException.class);
    }
}
