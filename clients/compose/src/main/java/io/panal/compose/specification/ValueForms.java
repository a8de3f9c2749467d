package io.panal.compose.specification;

import io.panal.api.text.Durations;
import io.panal.compose.tree.Scalar;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;

/// Validates the scalars of a compose file, and converts each scalar to the canonical format of the expected
/// [ValueKind].
public final class ValueForms {
    private static final int PORT_MAX = 65535;

    private ValueForms() {}

    /// Converts a scalar to the canonical format: strings stay unchanged, numbers and booleans are unquoted, and
    /// sizes become bytes.
    ///
    /// @return the converted scalar; empty if the value does not match the kind
    public static Optional<Scalar> normalize(ValueKind kind, Scalar input) {
        String text = input.text();
        return switch (kind) {
            case TEXT, CONTENT, VARIABLE, PATH, SOURCE -> Optional.of(Scalar.ofString(input.place(), text));
            case NAME -> isContainerName(text) ? Optional.of(Scalar.ofString(input.place(), text)) : Optional.empty();
            case PORTS -> isPortOrRange(text) ? Optional.of(Scalar.ofString(input.place(), text)) : Optional.empty();
            case BOOLEAN -> plainScalarAt(input, normalizeBoolean(text));
            case INTEGER -> plainScalarAt(input, normalizeInteger(text));
            case COUNT -> plainScalarAt(input, text.equals("all") ? Optional.of("-1") : normalizeInteger(text));
            case DECIMAL -> plainScalarAt(input, Units.parseDecimal(text).map(_ -> text));
            case BYTES -> plainScalarAt(input, Units.parseBytes(text).map(String::valueOf));
            case DURATION ->
                plainScalarAt(
                        input, Units.parseDuration(text).map(Duration::toNanos).map(Durations::format));
            case MODE -> parseFileMode(input).map(mode -> Scalar.ofString(input.place(), "0%o".formatted(mode)));
            case PORT -> plainScalarAt(input, normalizeInteger(text).filter(ValueForms::isPort));
        };
    }

    /// Returns whether the string is a boolean only in YAML 1.1 and older, such as `yes`.
    public static boolean isLegacyBoolean(String text) {
        return normalizeBoolean(text)
                .filter(canonical -> !canonical.equalsIgnoreCase(text))
                .isPresent();
    }

    /// Returns whether a file mode such as `644` was probably meant as octal, although YAML parses the number as
    /// decimal.
    public static boolean isAmbiguousMode(Scalar mode) {
        return mode.form() == Scalar.Form.PLAIN && mode.text().matches("[1-7][0-7]{2,3}");
    }

    static boolean isPort(String text) {
        return normalizeInteger(text)
                .filter(digits -> digits.length() <= 5 && !digits.startsWith("-"))
                .map(Integer::parseInt)
                .filter(port -> port <= PORT_MAX)
                .isPresent();
    }

    private static boolean isPortOrRange(String text) {
        int dash = text.indexOf('-');
        return dash < 0
                ? isPort(text)
                : isPort(text.substring(0, dash))
                        && isPort(text.substring(dash + 1))
                        && Integer.parseInt(text.substring(0, dash)) <= Integer.parseInt(text.substring(dash + 1));
    }

    private static boolean isContainerName(String text) {
        return text.matches("[a-zA-Z0-9][a-zA-Z0-9_.-]+");
    }

    /// Converts a spelling such as `yes` or `off` to `true` or `false`; empty for a non-boolean.
    private static Optional<String> normalizeBoolean(String text) {
        return switch (text.toLowerCase(Locale.ROOT)) {
            case "true", "yes", "y", "on" -> Optional.of("true");
            case "false", "no", "n", "off" -> Optional.of("false");
            default -> Optional.empty();
        };
    }

    /// Returns a decimal integer without leading zeros; empty if invalid or too long.
    private static Optional<String> normalizeInteger(String text) {
        boolean isInteger = text.length() < 19
                && !text.isEmpty()
                && !text.equals("-")
                && text.chars()
                        .skip(text.startsWith("-") ? 1 : 0)
                        .allMatch(character -> character >= '0' && character <= '9');
        return isInteger ? Optional.of(String.valueOf(Long.parseLong(text))) : Optional.empty();
    }

    /// Parses file permissions; empty if invalid. A quoted mode is octal. Without quotes, YAML's rules apply: only
    /// the forms `0440` and `0o440` are octal.
    private static Optional<Integer> parseFileMode(Scalar input) {
        String digits = input.text().replaceFirst("^0[oO]", "0");
        boolean isOctal = input.form() == Scalar.Form.QUOTED || digits.startsWith("0");
        boolean isMode = digits.matches(isOctal ? "[0-7]{1,7}" : "[0-9]{1,7}");
        return isMode ? Optional.of(Integer.parseInt(digits, isOctal ? 8 : 10)) : Optional.empty();
    }

    /// Wraps the text, if present, in an unquoted scalar with the source position of another scalar.
    private static Optional<Scalar> plainScalarAt(Scalar origin, Optional<String> text) {
        return text.map(value -> Scalar.ofPlain(origin.place(), value));
    }
}
