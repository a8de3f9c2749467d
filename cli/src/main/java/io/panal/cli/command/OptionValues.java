package io.panal.cli.command;

import io.panal.core.text.Booleans;
import io.panal.core.text.Durations;
import io.panal.core.text.Sizes;
import java.math.BigDecimal;
import java.math.BigInteger;

/// Validates option values with Go's parsing rules and error messages.
final class OptionValues {
    /// The exclusive upper bound of integer option values: 2^64.
    private static final BigInteger UINT64_LIMIT = BigInteger.ONE.shiftLeft(64);

    private OptionValues() {}

    /// Returns Go's error message if a value is invalid for the option type, or an empty string if valid.
    static String validationError(String type, String value) {
        return switch (type) {
            case "" -> Booleans.parse(value).isPresent() ? "" : Booleans.parseError(value);
            case "uint", "uint32" -> integerError("ParseUint", value, false);
            case "int" -> integerError("ParseInt", value, true);
            case "float" -> isDecimal(value) ? "" : syntaxError("ParseFloat", value);
            case "duration" -> Durations.parseError(value).orElse("");
            case "bytes" -> Sizes.parse(value).isEmpty() ? "invalid size: '" + value + "'" : "";
            case "decimal" ->
                isDecimal(value) ? precisionError(value) : "failed to parse " + value + " as a rational number";
            default -> "";
        };
    }

    /// Returns an error message if a number has more than nine decimal places; otherwise an empty string.
    private static String precisionError(String value) {
        return new BigDecimal(value).scale() > 9
                        && new BigDecimal(value).stripTrailingZeros().scale() > 9
                ? "value is too precise"
                : "";
    }

    /// Returns the "invalid syntax" message of a Go `strconv` function, as the docker client prints.
    private static String syntaxError(String function, String value) {
        return "strconv." + function + ": parsing \"" + value + "\": invalid syntax";
    }

    /// Returns the error message of Go's `strconv` for an invalid integer, or an empty string if valid.
    private static String integerError(String function, String value, boolean signed) {
        try {
            var number = new BigInteger(value);
            if ((number.signum() < 0 || value.startsWith("+") || value.startsWith("-")) && !signed) {
                return syntaxError(function, value);
            }
            return number.compareTo(UINT64_LIMIT) < 0
                    ? ""
                    : "strconv." + function + ": parsing \"" + value + "\": value out of range";
        } catch (NumberFormatException _) {
            return syntaxError(function, value);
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
