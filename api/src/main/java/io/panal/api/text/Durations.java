package io.panal.api.text;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Duration;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Parses and formats durations in Go's format: `1m30s`, `.5s`, `0`.
public final class Durations {
    /// The nanoseconds in a second.
    private static final long SECOND = 1_000_000_000L;
    /// The nanoseconds in an hour.
    private static final long HOUR = 3600 * SECOND;
    /// Matches a number and a unit within a duration. The digits are limited, because further digits add no
    /// information and only cost time.
    private static final Pattern NUMBER_WITH_UNIT =
            Pattern.compile("([0-9]{1,40}+(?:\\.[0-9]{0,40}+)?|\\.[0-9]{1,40}+)([^0-9.]*+)");

    private Durations() {}

    /// The outcome of parsing a duration.
    private sealed interface Result {
        /// A successfully parsed duration.
        record Valid(Duration duration) implements Result {}

        /// A parse failure, with the reason in Go's wording.
        record Invalid(String reason) implements Result {}
    }

    /// Parses a duration as Go's `time.ParseDuration` does.
    ///
    /// @return empty if the text is no duration or exceeds 292 years
    public static Optional<Duration> parse(String text) {
        return read(text, false) instanceof Result.Valid(Duration duration) ? Optional.of(duration) : Optional.empty();
    }

    /// Parses a duration like [#parse], and also accepts the units `d` and `w` of compose files.
    public static Optional<Duration> parseWithDays(String text) {
        return read(text, true) instanceof Result.Valid(Duration duration) ? Optional.of(duration) : Optional.empty();
    }

    /// Returns Go's error message for an invalid duration; empty if [#parse] accepts the string.
    public static Optional<String> parseError(String text) {
        return read(text, false) instanceof Result.Invalid(String reason)
                ? Optional.of("time: " + reason + " \"" + text + "\"")
                : Optional.empty();
    }

    /// Parses a Go duration such as `1m30s` into the value or an error.
    ///
    /// @param hasDays whether the units `d` and `w` are accepted
    private static Result read(String text, boolean hasDays) {
        boolean isNegative = text.startsWith("-");
        String rest = isNegative || text.startsWith("+") ? text.substring(1) : text;
        if (rest.equals("0")) {
            return new Result.Valid(Duration.ZERO);
        }
        BigInteger total = BigInteger.ZERO;
        Matcher part = NUMBER_WITH_UNIT.matcher(rest);
        do {
            if (!part.lookingAt()) {
                return new Result.Invalid("invalid duration");
            }
            String unit = part.group(2);
            long nanos = nanosOf(unit, hasDays);
            if (nanos == 0) {
                return new Result.Invalid(
                        unit.isEmpty() ? "missing unit in duration" : "unknown unit \"" + unit + "\" in duration");
            }
            total = total.add(new BigDecimal(part.group(1))
                    .multiply(BigDecimal.valueOf(nanos))
                    .toBigInteger());
        } while (part.region(part.end(), rest.length()).regionStart() < rest.length());
        return total.bitLength() < Long.SIZE
                ? new Result.Valid(Duration.ofNanos(isNegative ? -total.longValue() : total.longValue()))
                : new Result.Invalid("invalid duration");
    }

    /// Returns the length of a unit such as `ms` in nanoseconds; 0 for an unknown unit.
    private static long nanosOf(String unit, boolean hasDays) {
        return switch (unit) {
            case "ns" -> 1;
            case "us", "µs", "μs" -> 1_000;
            case "ms" -> 1_000_000;
            case "s" -> SECOND;
            case "m" -> 60 * SECOND;
            case "h" -> HOUR;
            case "d" -> hasDays ? 24 * HOUR : 0;
            case "w" -> hasDays ? 7 * 24 * HOUR : 0;
            default -> 0;
        };
    }

    /// Formats nanoseconds as Go does: `2160h0m0s`, `1.5s`, `500ms`, `0s`.
    public static String format(long nanos) {
        String sign = nanos < 0 ? "-" : "";
        long size = Math.abs(Math.max(nanos, -Long.MAX_VALUE));
        if (size == 0) {
            return "0s";
        }
        if (size < 1_000) {
            return nanos + "ns";
        }
        if (size < SECOND) {
            return size < 1_000_000 ? decimal(nanos, 3) + "µs" : decimal(nanos, 6) + "ms";
        }
        long minutes = size / (60 * SECOND);
        return sign
                + (minutes < 60 ? "" : minutes / 60 + "h")
                + (minutes == 0 ? "" : minutes % 60 + "m")
                + decimal(size % (60 * SECOND), 9) + "s";
    }

    /// Formats `value` divided by 10 to the power of `scale`, without trailing zeros.
    private static String decimal(long value, int scale) {
        return BigDecimal.valueOf(value, scale).stripTrailingZeros().toPlainString();
    }

    /// Describes seconds as Docker's tables do: `Less than a second`, `About a minute`, `3 hours`.
    public static String human(long seconds) {
        long minutes = seconds / 60;
        long hours = (seconds + 1800) / 3600;
        long days = hours / 24;
        if (seconds < 1) {
            return "Less than a second";
        }
        if (seconds < 60) {
            return seconds == 1 ? "1 second" : seconds + " seconds";
        }
        if (minutes < 60) {
            return minutes == 1 ? "About a minute" : minutes + " minutes";
        }
        if (hours < 48) {
            return hours == 1 ? "About an hour" : hours + " hours";
        }
        if (days < 60) {
            return days < 14 ? days + " days" : days / 7 + " weeks";
        }
        return days < 730 ? days / 30 + " months" : seconds / (3600 * 24 * 365) + " years";
    }
}
