package io.panal.api.template;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// Implements Go's `fmt.Sprintf` for the useful verbs: `%v %s %q %d %t %f %g %e %x %X %o %b %c %T %%` with flags,
/// width and precision.
final class Printf {
    /// The Go format string, with verbs such as `%s`.
    private final String format;
    /// The values that the format's verbs consume, in order.
    private final List<@Nullable Object> arguments;
    /// The formatted output so far.
    private final StringBuilder out = new StringBuilder();
    /// The index of the argument for the next format verb.
    private int nextArgument;

    private Printf(String format, List<@Nullable Object> arguments) {
        this.format = format;
        this.arguments = arguments;
    }

    /// Formats the arguments like Go's `fmt.Sprintf`.
    static String format(String format, List<@Nullable Object> arguments) {
        return new Printf(format, arguments).run();
    }

    /// Returns an upper bound on the characters that a verb's width and precision can add.
    ///
    /// @param verb the part of the format string after a `%`
    static long maxPadding(String verb) {
        long total = 0;
        long number = 0;
        for (int i = 0; i < verb.length() && "-+ #0123456789.".indexOf(verb.charAt(i)) >= 0; i++) {
            int digit = Character.digit(verb.charAt(i), 10);
            number = digit < 0 ? 0 : Math.min(Integer.MAX_VALUE, number * 10 + digit);
            total += number;
        }
        return total;
    }

    /// Returns a string in double quotes with escapes, like Go's `%q`.
    private static String quote(String text) {
        var quoted = new StringBuilder("\"");
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            int known = "\"\\\n\r\t".indexOf(c);
            if (known >= 0) {
                quoted.append('\\').append("\"\\nrt".charAt(known));
            } else {
                quoted.append(c < ' ' ? "\\x%02x".formatted((int) c) : String.valueOf(c));
            }
        }
        return quoted.append('"').toString();
    }

    /// Expands the whole format string, and reports unused arguments in the output as Go does.
    private String run() {
        int i = 0;
        while (i < format.length()) {
            char c = format.charAt(i);
            if (c != '%') {
                out.append(c);
                i++;
                continue;
            }
            int end = i + 1;
            while (end < format.length() && "-+ #0123456789.".indexOf(format.charAt(end)) >= 0) {
                end++;
            }
            if (end == format.length()) {
                out.append("%!(NOVERB)");
                break;
            }
            appendVerb(format.substring(i + 1, end), format.charAt(end));
            i = end + 1;
        }
        if (nextArgument < arguments.size()) {
            out.append("%!(EXTRA ");
            for (int rest = nextArgument; rest < arguments.size(); rest++) {
                Object value = arguments.get(rest);
                out.append(rest == nextArgument ? "" : ", ")
                        .append(GoText.typeOf(value))
                        .append('=');
                out.append(GoText.format(value));
            }
            out.append(')');
        }
        return out.toString();
    }

    /// Formats the next argument for a verb such as `%5d`, and appends the result to the output.
    private void appendVerb(String flags, char verb) {
        if (verb == '%') {
            out.append('%');
            return;
        }
        if (nextArgument >= arguments.size()) {
            out.append("%!").append(verb).append("(MISSING)");
            return;
        }
        Object value = arguments.get(nextArgument++);
        int dot = flags.indexOf('.');
        int precision = dot < 0 ? -1 : parseIntOrZero(flags.substring(dot + 1));
        String text = formatValue(value, verb, precision, flags);
        pad(text, dot < 0 ? flags : flags.substring(0, dot), value instanceof Number);
    }

    /// Parses a verb's width or precision; an empty string means 0.
    private static int parseIntOrZero(String digits) {
        return digits.isEmpty() ? 0 : Integer.parseInt(digits);
    }

    /// Formats a value for a Go format verb, without padding. A precision of -1 means none.
    private static String formatValue(@Nullable Object value, char verb, int precision, String flags) {
        String text = switch (verb) {
            case 'v', 's' -> truncate(GoText.format(value), verb == 's' ? precision : -1);
            case 'q' -> quote(GoText.format(value));
            case 'T' -> GoText.typeOf(value);
            case 't' -> value instanceof Boolean ? GoText.format(value) : formatBadVerb(value, verb);
            case 'd' -> value instanceof Long number ? Long.toString(number) : formatBadVerb(value, verb);
            case 'c' ->
                value instanceof Long number ? Character.toString(number.intValue()) : formatBadVerb(value, verb);
            case 'o' -> value instanceof Long number ? Long.toString(number, 8) : formatBadVerb(value, verb);
            case 'b' -> value instanceof Long number ? Long.toString(number, 2) : formatBadVerb(value, verb);
            case 'x', 'X' -> formatHex(value, verb);
            case 'f', 'F', 'e', 'E', 'g', 'G' -> formatFloat(value, verb, precision);
            default -> formatBadVerb(value, verb);
        };
        boolean positive = value instanceof Number number && number.doubleValue() >= 0;
        return positive && flags.indexOf('+') >= 0 ? "+" + text : text;
    }

    /// Cuts a string to `precision` characters; a negative precision means no limit.
    private static String truncate(String text, int precision) {
        return precision < 0 || text.length() <= precision ? text : text.substring(0, precision);
    }

    /// Formats an integer or a string's bytes for Go's `%x` or `%X`.
    private static String formatHex(@Nullable Object value, char verb) {
        String text = switch (value) {
            case Long number -> Long.toString(number, 16);
            case String string -> HexFormat.of().formatHex(string.getBytes(StandardCharsets.UTF_8));
            case null, default -> formatBadVerb(value, verb);
        };
        return verb == 'X' ? text.toUpperCase(Locale.ROOT) : text;
    }

    /// Formats a number for Go's `%f`, `%e` or `%g`. A precision of -1 means the default.
    private static String formatFloat(@Nullable Object value, char verb, int precision) {
        if (!(value instanceof Double number)) {
            return formatBadVerb(value, verb);
        }
        if (verb == 'g' || verb == 'G') {
            return GoText.formatFloat(number);
        }
        if (verb == 'f' || verb == 'F') {
            return new BigDecimal(number)
                    .setScale(precision < 0 ? 6 : precision, RoundingMode.HALF_EVEN)
                    .toPlainString();
        }
        char shape = verb == 'E' ? 'E' : Character.toLowerCase(verb);
        return String.format(Locale.ROOT, "%." + (precision < 0 ? 6 : precision) + shape, number);
    }

    /// Returns Go's error marker for a verb that does not suit the value, such as `%!d(string=a)`.
    private static String formatBadVerb(@Nullable Object value, char verb) {
        return "%!" + verb + "(" + GoText.typeOf(value) + "=" + GoText.format(value) + ")";
    }

    /// Appends `text` to the output, padded to the width in `flags`. Only a number may be padded with zeros.
    private void pad(String text, String flags, boolean number) {
        int start = 0;
        while (start < flags.length() && "-+ #0".indexOf(flags.charAt(start)) >= 0) {
            start++;
        }
        int missing = parseIntOrZero(flags.substring(start)) - text.codePointCount(0, text.length());
        boolean left = flags.indexOf('-') >= 0 && flags.indexOf('-') < start;
        int zero = flags.indexOf('0');
        boolean zeros = number && !left && zero >= 0 && zero < start;
        if (missing <= 0) {
            out.append(text);
        } else if (left) {
            out.append(text).repeat(' ', missing);
        } else if (zeros && (text.startsWith("-") || text.startsWith("+"))) {
            out.append(text.charAt(0)).repeat('0', missing).append(text, 1, text.length());
        } else {
            out.repeat(zeros ? '0' : ' ', missing).append(text);
        }
    }
}
