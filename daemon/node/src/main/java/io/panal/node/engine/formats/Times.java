package io.panal.node.engine.formats;

import io.panal.http.HttpRefusal;
import java.math.BigDecimal;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Optional;

/// Parses and formats timestamps in the formats of Docker's clients.
public final class Times {
    /// The RFC 3339 format of log timestamps, in UTC with nine decimal digits.
    private static final DateTimeFormatter NANOSECONDS =
            DateTimeFormatter.ofPattern("yyyy-MM-dd'T'HH:mm:ss.SSSSSSSSS'Z'").withZone(ZoneOffset.UTC);

    private Times() {}

    /// Parses Unix seconds (`1700000000`, `1700000000.123456789`) or RFC 3339. Returns empty for an empty string
    /// and for `0`.
    ///
    /// @throws HttpRefusal with status 400 for any other format
    public static Optional<Instant> parse(String text) throws HttpRefusal {
        if (text.isEmpty() || text.equals("0")) {
            return Optional.empty();
        }
        try {
            if (text.indexOf('T') > 0) {
                return Optional.of(OffsetDateTime.parse(text).toInstant());
            }
            BigDecimal seconds = new BigDecimal(text);
            long whole = seconds.longValue();
            long nanos = seconds.subtract(BigDecimal.valueOf(whole))
                    .movePointRight(9)
                    .longValue();
            return Optional.of(Instant.ofEpochSecond(whole, nanos));
        } catch (DateTimeException | NumberFormatException wrong) {
            throw new HttpRefusal(400, "invalid time \"%s\": seconds since 1970 or RFC 3339 expected".formatted(text));
        }
    }

    /// Formats a time as RFC 3339 in UTC with all nine decimal digits, as in logs.
    static String formatWithNanos(Instant at) {
        return NANOSECONDS.format(at);
    }
}
