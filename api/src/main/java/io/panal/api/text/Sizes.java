package io.panal.api.text;

import java.math.BigDecimal;
import java.math.MathContext;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Parses and formats byte sizes as Docker's library go-units does.
public final class Sizes {
    /// Matches a lower-case size such as `1.5 gib`, and captures the number and the unit's first letter.
    private static final Pattern SIZE =
            Pattern.compile("(\\+?(?:[0-9]++\\.?[0-9]*+|\\.[0-9]++)(?:e[-+]?[0-9]++)?) ?(?:([kmgtp])(?:i?b)?|b)?");
    /// The unit names for powers of 1024.
    private static final List<String> BINARY = List.of("B", "KiB", "MiB", "GiB", "TiB", "PiB", "EiB");
    /// The unit names for powers of 1000.
    private static final List<String> DECIMAL = List.of("B", "kB", "MB", "GB", "TB", "PB", "EB");

    private Sizes() {}

    /// Converts `64m`, `1.5 GiB` or `4096` to bytes. All units are powers of 1024.
    ///
    /// @return empty if the text is no size, is negative, or exceeds 8 EiB
    public static Optional<Long> parse(String text) {
        Matcher size = SIZE.matcher(text.toLowerCase(Locale.ROOT));
        if (!size.matches()) {
            return Optional.empty();
        }
        int power = size.group(2) == null ? 0 : "kmgtp".indexOf(size.group(2)) + 1;
        double bytes = Math.scalb(Double.parseDouble(size.group(1)), 10 * power);
        return bytes < 0x1p63 ? Optional.of((long) bytes) : Optional.empty();
    }

    /// Formats a size in powers of 1024, with four significant digits: `23.54GiB`.
    public static String binary(long bytes) {
        return formatWithUnit(bytes, 1024, BINARY, 4);
    }

    /// Formats a size in powers of 1000, with three significant digits: `4.26MB`.
    public static String decimal(long bytes) {
        return decimal(bytes, 3);
    }

    /// Formats a size in powers of 1000, with `digits` significant digits.
    public static String decimal(long bytes, int digits) {
        return formatWithUnit(bytes, 1000, DECIMAL, digits);
    }

    /// Formats a size in the largest fitting unit, with `digits` significant digits. `base` is 1000 or 1024.
    private static String formatWithUnit(long bytes, int base, List<String> units, int digits) {
        double value = bytes;
        int unit = 0;
        while (value >= base && unit < units.size() - 1) {
            value /= base;
            unit++;
        }
        BigDecimal rounded = new BigDecimal(value).round(new MathContext(digits));
        String text = rounded.signum() == 0 ? "0" : rounded.stripTrailingZeros().toPlainString();
        return text + units.get(unit);
    }
}
