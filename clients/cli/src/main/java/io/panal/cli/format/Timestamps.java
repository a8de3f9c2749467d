package io.panal.cli.format;

import io.panal.api.text.Durations;
import io.panal.client.session.CommandFailure;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.format.DateTimeParseException;
import java.util.Optional;

/// Parses the time formats of `--since` and `--until`.
public final class Timestamps {
    private Timestamps() {}

    /// Converts a relative time (`42m`, `7d`), a timestamp, a date or seconds to seconds since 1970.
    public static String toEpochSeconds(String text) throws CommandFailure {
        Optional<Instant> then = Durations.parseWithDays(text).map(Instant.now()::minus);
        if (then.isEmpty() && text.matches("[0-9.]+")) {
            return text;
        }
        try {
            Instant at = then.orElseGet(() -> instant(text));
            return "%d.%09d".formatted(at.getEpochSecond(), at.getNano());
        } catch (DateTimeParseException _) {
            throw CommandFailure.because("failed to parse value as time or duration: \"" + text + "\"");
        }
    }

    /// Parses an ISO 8601 date or timestamp. Without an offset, the local time zone applies.
    private static Instant instant(String text) {
        int time = text.indexOf('T');
        if (time < 0) {
            return LocalDate.parse(text).atStartOfDay(ZoneId.systemDefault()).toInstant();
        }
        boolean zoned = text.endsWith("Z") || text.indexOf('+', time) > 0 || text.indexOf('-', time) > 0;
        return zoned
                ? OffsetDateTime.parse(text).toInstant()
                : LocalDateTime.parse(text).atZone(ZoneId.systemDefault()).toInstant();
    }
}
