package io.panal.cli.command;

import io.panal.api.text.Booleans;
import io.panal.api.text.Durations;
import io.panal.api.text.Sizes;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.Optional;

/// Validates option values with Go's parsing rules and error messages.
final class OptionValues {
    /// The exclusive upper bound of integer option values: 2^64.
    private static final BigInteger UINT64_LIMIT = BigInteger.ONE.shiftLeft(64);

    private OptionValues() {}

    /// Returns Go's error message if a value is invalid for the option type; empty if the value is valid.
    static Optional<String> findError(String type, String value) {
        return switch (type) {
            case "" -> Booleans.parse(value).isPresent() ? Optional.empty() : Optional.of(Booleans.parseError(value));
            case "uint", "uint32" -> findIntegerError("ParseUint", value, false);
            case "int" -> findIntegerError("ParseInt", value, true);
            case "float" -> isDecimal(value) ? Optional.empty() : Optional.of(syntaxError("ParseFloat", value));
            case "duration" -> Durations.parseError(value);
            case "bytes" ->
                Sizes.parse(value).isEmpty() ? Optional.of("invalid size: '" + value + "'") : Optional.empty();
            case "decimal" ->
                isDecimal(value)
                        ? findPrecisionError(value)
                        : Optional.of("failed to parse " + value + " as a rational number");
            default -> Optional.empty();
        };
    }

    /// Returns an error message if a number has more than nine decimal places.
    private static Optional<String> findPrecisionError(String value) {
        var number = new BigDecimal(value);
        return number.scale() > 9 && number.stripTrailingZeros().scale() > 9
                ? Optional.of("value is too precise")
                : Optional.empty();
    }

    /// Returns the "invalid syntax" message of a Go `strconv` function, as the docker client prints.
    private static String syntaxError(String function, String value) {
        return "strconv." + function + ": parsing \"" + value + "\": invalid syntax";
    }

    /// Returns the error message of Go's `strconv` for an invalid integer; empty if the integer is valid.
    private static Optional<String> findIntegerError(String function, String value, boolean signed) {
        try {
            var number = new BigInteger(value);
            if ((number.signum() < 0 || value.startsWith("+") || value.startsWith("-")) && !signed) {
                return Optional.of(syntaxError(function, value));
            }
            return number.compareTo(UINT64_LIMIT) < 0
                    ? Optional.empty()
                    : Optional.of("strconv." + function + ": parsing \"" + value + "\": value out of range");
        } catch (NumberFormatException _) {
            return Optional.of(syntaxError(function, value));
        }
    }

    private static boolean isDecimal(String value) {
        try {
            return new BigDecimal(value).precision() > 0;
        } catch (NumberFormatException _) {
            return false;
        }
    }
}
