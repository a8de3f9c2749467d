package io.panal.compose.specification;

import io.panal.core.text.Durations;
import io.panal.core.text.Sizes;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.Optional;

/// Sizes and durations in the specification's format.
public final class Units {

    private Units() {}

    /// A size in bytes, or -1 for no limit.
    public static Optional<Long> parseBytes(String text) {
        return text.equals("-1") ? Optional.of(-1L) : Sizes.parse(text.strip());
    }

    /// Reads `1m30s`, `1.5h` or `2d`; empty if the unit is missing, except for `0`.
    public static Optional<Duration> parseDuration(String text) {
        return Durations.parseWithDays(text).filter(duration -> !duration.isNegative());
    }

    /// Reads a number that consists only of digits and at most one point, without exponent.
    static Optional<BigDecimal> parseDecimal(String text) {
        boolean isNegative = text.startsWith("-");
        String digits = isNegative ? text.substring(1) : text;
        boolean isNumber = digits.chars().allMatch(character -> (character >= '0' && character <= '9') || character == '.')
                && digits.chars().filter(character -> character == '.').count() <= 1
                && digits.length() > (digits.contains(".") ? 1 : 0)
                && digits.length() < 40;
        return isNumber ? Optional.of(new BigDecimal(isNegative ? "-" + digits : digits)) : Optional.empty();
    }
}
