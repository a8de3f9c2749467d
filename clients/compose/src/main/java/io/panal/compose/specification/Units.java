package io.panal.compose.specification;

import io.panal.api.text.Durations;
import io.panal.api.text.Sizes;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.Optional;

/// Parses byte sizes, durations and numbers in the formats of the Compose specification.
public final class Units {

    private Units() {}

    /// Parses a size such as `512m` into bytes; `-1` means no limit. Returns empty for invalid input.
    public static Optional<Long> parseBytes(String text) {
        return text.equals("-1") ? Optional.of(-1L) : Sizes.parse(text.strip());
    }

    /// Parses a duration such as `1m30s`, `1.5h` or `2d`. Returns empty if the duration is invalid, is negative,
    /// or lacks a unit and is not `0`.
    public static Optional<Duration> parseDuration(String text) {
        return Durations.parseWithDays(text).filter(duration -> !duration.isNegative());
    }

    /// Parses a decimal number with an optional minus sign and no exponent. Returns empty for invalid input.
    static Optional<BigDecimal> parseDecimal(String text) {
        boolean isNegative = text.startsWith("-");
        String digits = isNegative ? text.substring(1) : text;
        boolean isNumber =
                digits.chars().allMatch(character -> (character >= '0' && character <= '9') || character == '.')
                        && digits.chars().filter(character -> character == '.').count() <= 1
                        && digits.length() > (digits.contains(".") ? 1 : 0)
                        && digits.length() < 40;
        return isNumber ? Optional.of(new BigDecimal(isNegative ? "-" + digits : digits)) : Optional.empty();
    }
}
