package io.panal.api.schedule;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Instant;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Verifies the parsing of cron expressions, and the computation of the next run time.
class CronTest {
    @ParameterizedTest(name = "{0} after {1}")
    @CsvSource(delimiter = '|', textBlock = """
            */15 * * * *        | 2026-03-01T10:07:30Z | 2026-03-01T10:15:00Z
            0 3 * * *           | 2026-03-01T03:00:00Z | 2026-03-02T03:00:00Z
            0 3 * * *           | 2026-03-01T02:59:59Z | 2026-03-01T03:00:00Z
            30 8-18/5 * * *     | 2026-03-01T09:00:00Z | 2026-03-01T13:30:00Z
            5/20 * * * *        | 2026-03-01T09:06:00Z | 2026-03-01T09:25:00Z
            0 0 * * mon-FRI     | 2026-03-06T12:00:00Z | 2026-03-09T00:00:00Z
            0 0 * * 7           | 2026-03-02T00:00:00Z | 2026-03-08T00:00:00Z
            0 0 * * fri-sun     | 2026-03-07T12:00:00Z | 2026-03-08T00:00:00Z
            0 0 13 * fri        | 2026-03-06T12:00:00Z | 2026-03-13T00:00:00Z
            0 0 1 * mon         | 2026-04-28T00:00:00Z | 2026-05-01T00:00:00Z
            0 0 */2 * mon       | 2026-03-01T00:00:00Z | 2026-03-09T00:00:00Z
            0 0 1,15 jan,jul *  | 2026-01-15T00:00:00Z | 2026-07-01T00:00:00Z
            0 0 29 2 *          | 2096-03-01T00:00:00Z | 2104-02-29T00:00:00Z
            0 0 31 * *          | 2026-03-31T00:00:00Z | 2026-05-31T00:00:00Z
            @hourly             | 2026-12-31T23:30:00Z | 2027-01-01T00:00:00Z
            @Daily              | 2026-12-31T23:30:00Z | 2027-01-01T00:00:00Z
            @weekly             | 2026-03-02T00:00:00Z | 2026-03-08T00:00:00Z
            @monthly            | 2026-03-02T00:00:00Z | 2026-04-01T00:00:00Z
            @yearly             | 2026-03-02T00:00:00Z | 2027-01-01T00:00:00Z
            """)
    void theNextRunIsTheEarliestMatchingTime(String expression, Instant after, Instant next) {
        assertThat(Cron.of(expression, "").next(after)).contains(next);
    }

    /// Verifies that daylight saving time neither skips nor repeats a run. In Madrid, 2:00 becomes 3:00 on 29
    /// March 2026, and 3:00 becomes 2:00 on 25 October.
    @ParameterizedTest(name = "{0} after {1}")
    @CsvSource(delimiter = '|', textBlock = """
            0 3 * * *    | 2026-07-01T00:00:00Z | 2026-07-01T01:00:00Z
            30 2 * * *   | 2026-03-28T12:00:00Z | 2026-03-29T01:00:00Z
            30 2 * * *   | 2026-03-29T01:00:00Z | 2026-03-30T00:30:00Z
            30 2 * * *   | 2026-10-24T12:00:00Z | 2026-10-25T00:30:00Z
            30 2 * * *   | 2026-10-25T00:30:00Z | 2026-10-26T01:30:00Z
            */30 * * * * | 2026-03-29T00:30:00Z | 2026-03-29T01:00:00Z
            */30 * * * * | 2026-10-25T00:30:00Z | 2026-10-25T01:00:00Z
            */30 * * * * | 2026-10-25T01:00:00Z | 2026-10-25T01:30:00Z
            """)
    void daylightSavingChangesNeitherSkipNorRepeatARun(String expression, Instant after, Instant next) {
        assertThat(Cron.of(expression, "Europe/Madrid").next(after)).contains(next);
    }

    @ParameterizedTest(name = "{0} {1}")
    @CsvSource(delimiter = '|', textBlock = """
            * * * *       |             | five fields
            ''            |             | five fields
            0 0 * * * *   |             | five fields
            @reboot       |             | five fields
            60 * * * *    |             | "60" is not a valid minute: it must be from 0 to 59
            * * 0 * *     |             | "0" is not a valid day of the month: it must be from 1 to 31
            * * * foo *   |             | "foo" is not a valid month: it must be from 1 to 12 or jan to dec
            5-1 * * * *   |             | "5-1" ends before it begins
            */0 * * * *   |             | "0" is not a valid step for a minute
            1, * * * *    |             | "" is not a valid minute
            -1 * * * *    |             | "" is not a valid minute
            0 0 31 2 *    |             | never runs
            @daily        | Madrid      | "Madrid" is not a time zone
            """)
    void anInvalidExpressionOrTimeZoneIsRejected(String expression, @Nullable String zone, String reason) {
        assertThatThrownBy(() -> Cron.of(expression, zone == null ? "" : zone))
                .isInstanceOf(Cron.Malformed.class)
                .hasMessageContaining(reason);
    }
}
