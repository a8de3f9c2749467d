package io.panal.compose.specification;

import io.panal.compose.tree.Scalar;
import io.panal.core.text.Durations;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;

/// Converts single values to the standard format of their kind.
public final class ValueForms {
    private static final int LAST_PORT = 65535;

    private ValueForms() {}

    /// Texts stay unchanged, numbers and booleans lose their quotes, and sizes become bytes.
    ///
    /// @return empty if the value does not match the kind
    public static Optional<Scalar> of(ValueKind kind, Scalar typed) {
        String text = typed.text();
        return switch (kind) {
            case TEXT, CONTENT, VARIABLE, PATH, SOURCE -> Optional.of(Scalar.quoted(typed.place(), text));
            case NAME -> isName(text) ? Optional.of(Scalar.quoted(typed.place(), text)) : Optional.empty();
            case PORTS -> isPorts(text) ? Optional.of(Scalar.quoted(typed.place(), text)) : Optional.empty();
            case BOOLEAN -> plain(typed, truth(text));
            case INTEGER -> plain(typed, integer(text));
            case COUNT -> plain(typed, text.equals("all") ? Optional.of("-1") : integer(text));
            case DECIMAL -> plain(typed, Units.number(text).map(_ -> text));
            case BYTES -> plain(typed, Units.bytes(text).map(String::valueOf));
            case DURATION ->
                plain(typed, Units.duration(text).map(Duration::toNanos).map(Durations::format));
            case MODE -> mode(typed).map(mode -> Scalar.quoted(typed.place(), "0%o".formatted(mode)));
            case PORT -> plain(typed, integer(text).filter(ValueForms::isPort));
        };
    }

    /// Whether the text is a boolean only in old versions of YAML, such as `yes`.
    public static boolean isOldTruth(String text) {
        return truth(text).filter(each -> !each.equalsIgnoreCase(text)).isPresent();
    }

    /// Whether a file mode was probably meant as an octal number, although YAML reads it as decimal.
    public static boolean isDoubtfulMode(Scalar typed) {
        return typed.form() == Scalar.Form.PLAIN && typed.text().matches("[1-7][0-7]{2,3}");
    }

    static boolean isPort(String text) {
        return integer(text)
                .filter(digits -> digits.length() <= 5 && !digits.startsWith("-"))
                .map(Integer::parseInt)
                .filter(port -> port <= LAST_PORT)
                .isPresent();
    }

    private static boolean isPorts(String text) {
        int dash = text.indexOf('-');
        return dash < 0
                ? isPort(text)
                : isPort(text.substring(0, dash))
                        && isPort(text.substring(dash + 1))
                        && Integer.parseInt(text.substring(0, dash)) <= Integer.parseInt(text.substring(dash + 1));
    }

    private static boolean isName(String text) {
        return text.matches("[a-zA-Z0-9][a-zA-Z0-9_.-]+");
    }

    private static Optional<String> truth(String text) {
        return switch (text.toLowerCase(Locale.ROOT)) {
            case "true", "yes", "y", "on" -> Optional.of("true");
            case "false", "no", "n", "off" -> Optional.of("false");
            default -> Optional.empty();
        };
    }

    private static Optional<String> integer(String text) {
        boolean isInteger = text.length() < 19
                && !text.isEmpty()
                && !text.equals("-")
                && text.chars().skip(text.startsWith("-") ? 1 : 0).allMatch(each -> each >= '0' && each <= '9');
        return isInteger ? Optional.of(String.valueOf(Long.parseLong(text))) : Optional.empty();
    }

    /// A quoted mode is octal. Without quotes, YAML's rules apply: only `0440` and `0o440` are octal.
    private static Optional<Integer> mode(Scalar typed) {
        String digits = typed.text().replaceFirst("^0[oO]", "0");
        boolean isOctal = typed.form() == Scalar.Form.QUOTED || digits.startsWith("0");
        boolean isMode = digits.matches(isOctal ? "[0-7]{1,7}" : "[0-9]{1,7}");
        return isMode ? Optional.of(Integer.parseInt(digits, isOctal ? 8 : 10)) : Optional.empty();
    }

    private static Optional<Scalar> plain(Scalar typed, Optional<String> text) {
        return text.map(each -> Scalar.plain(typed.place(), each));
    }
}
