package io.panal.api.codec;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;

/// Parses and formats instants like Go's `time.RFC3339Nano`: without trailing zeros in the fraction.
///
/// Each task in the Raft log has four instants. The common UTC form has a fast path here, because the JDK's
/// general formatter is slow; the JDK handles all other forms.
final class InstantTexts {
    /// The layout of an RFC 3339 timestamp with nanoseconds and no zone; each `0` stands for a digit.
    private static final String TEMPLATE = "0000-00-00T00:00:00.000000000";
    /// The position of the dot before a timestamp's fractional seconds.
    private static final int DECIMAL_POINT_INDEX = TEMPLATE.indexOf('.');
    /// The first instant with a four-digit year; the JDK's slower formatter handles earlier instants.
    private static final Instant FAST_PATH_MIN = Instant.parse("0000-01-01T00:00:00Z");
    /// The last instant with a four-digit year; the JDK's slower formatter handles later instants.
    private static final Instant FAST_PATH_MAX = Instant.parse("9999-12-31T23:59:59.999999999Z");

    private InstantTexts() {}

    /// Formats an instant as RFC 3339 in UTC, without trailing zeros in the fraction.
    static String format(Instant moment) {
        if (moment.isBefore(FAST_PATH_MIN) || moment.isAfter(FAST_PATH_MAX)) {
            return moment.toString();
        }
        LocalDateTime time = LocalDateTime.ofEpochSecond(moment.getEpochSecond(), 0, ZoneOffset.UTC);
        char[] text = (TEMPLATE + "Z").toCharArray();
        putDigits(time.getYear(), text, 4);
        putDigits(time.getMonthValue(), text, 7);
        putDigits(time.getDayOfMonth(), text, 10);
        putDigits(time.getHour(), text, 13);
        putDigits(time.getMinute(), text, 16);
        putDigits(time.getSecond(), text, DECIMAL_POINT_INDEX);
        putDigits(moment.getNano(), text, TEMPLATE.length());
        int end = moment.getNano() == 0 ? DECIMAL_POINT_INDEX : TEMPLATE.length();
        while (end > DECIMAL_POINT_INDEX && text[end - 1] == '0') {
            end--;
        }
        text[end] = 'Z';
        return new String(text, 0, end + 1);
    }

    /// Writes a number's decimal digits right-aligned, so that the last digit precedes the index `end`.
    private static void putDigits(int number, char[] text, int end) {
        for (int rest = number, at = end - 1; rest > 0; rest /= 10, at--) {
            text[at] = (char) ('0' + rest % 10);
        }
    }

    /// Parses an RFC 3339 timestamp with any offset.
    ///
    /// @throws DateTimeException if the string is not such a timestamp
    static Instant parse(String text) {
        if (!matchesUtcTemplate(text)) {
            return OffsetDateTime.parse(text).toInstant();
        }
        return LocalDateTime.of(
                        parseDigits(text, 0, 4),
                        parseDigits(text, 5, 7),
                        parseDigits(text, 8, 10),
                        parseDigits(text, 11, 13),
                        parseDigits(text, 14, 16),
                        parseDigits(text, 17, DECIMAL_POINT_INDEX),
                        parseDigits(text, DECIMAL_POINT_INDEX + 1, TEMPLATE.length()))
                .toInstant(ZoneOffset.UTC);
    }

    /// Returns whether a timestamp has the common UTC layout that the fast parser handles.
    private static boolean matchesUtcTemplate(String text) {
        int end = text.length() - 1;
        boolean matches = end >= DECIMAL_POINT_INDEX && end <= TEMPLATE.length() && text.charAt(end) == 'Z';
        for (int at = 0; matches && at < end; at++) {
            char found = text.charAt(at);
            matches = TEMPLATE.charAt(at) == '0' ? found >= '0' && found <= '9' : found == TEMPLATE.charAt(at);
        }
        return matches;
    }

    /// Parses the decimal digits in a range of a timestamp. Missing digits of the fraction count as zeros.
    private static int parseDigits(String text, int from, int to) {
        int number = 0;
        for (int at = from; at < to; at++) {
            number = number * 10 + (at < text.length() - 1 ? text.charAt(at) - '0' : 0);
        }
        return number;
    }
}
