package io.panal.compose.reading;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Interprets YAML scalars as `docker stack deploy` does: variables, numbers, dates and comments in commands. See
/// [DockerRule].
final class DockerScalars {
    /// The regex for a variable's name with an optional default or error message, such as `NAME:-default`.
    private static final String EXPRESSION = "([_a-zA-Z]\\w*+(?::?[-?][^}]*+)?)";
    /// Matches `$NAME`, `${NAME}`, the escape `$$`, or a lone `$`.
    private static final Pattern VARIABLE = Pattern.compile("\\$(?:\\$|" + EXPRESSION + "|\\{" + EXPRESSION + "})?");
    /// Matches a signed YAML integer in hexadecimal, binary, octal or decimal notation.
    private static final Pattern INTEGER =
            Pattern.compile("([-+]?)(?:0x([0-9a-f]+)|0b([01]+)|0o?([0-7]+)|(0|[1-9]\\d*))");
    /// The radix of each capturing group of [#INTEGER] after the sign.
    private static final List<Integer> RADIXES = List.of(16, 2, 8, 10);

    /// Matches a decimal YAML number with an optional fraction and exponent.
    private static final Pattern FLOAT = Pattern.compile("[-+]?(?:\\.\\d+|\\d+(?:\\.\\d*)?)(?:e[-+]?\\d+)?");
    /// Matches a YAML date such as `2024-01-31`, with an optional time of day.
    private static final Pattern DATE =
            Pattern.compile("(\\d{4}-(?:0[1-9]|1[0-2])-[0-3]\\d)(?:T([\\d:]{8})Z| ([\\d:]{8}))?");
    /// The length, in characters, above which a scalar is not parsed as a number.
    private static final int NUMBER_LENGTH_MAX = 400;

    private DockerScalars() {}

    /// Interpolates variables with the syntax of `docker stack deploy`. Falls back to Compose's rules for a string
    /// that Docker rejects.
    static Variables.Outcome substitute(String text, Variables.Source source) {
        Matcher matcher = VARIABLE.matcher(text);
        var result = new StringBuilder();
        while (matcher.find()) {
            Optional<String> replacement = switch (matcher.group()) {
                case "$" -> Optional.empty();
                case "$$" -> Optional.of("$");
                default -> evaluate(matcher.group(matcher.start(1) < 0 ? 2 : 1), source);
            };
            if (replacement.isEmpty() || result.length() > Variables.RESULT_LENGTH_MAX) {
                return Variables.interpolate(text, source);
            }
            matcher.appendReplacement(result, Matcher.quoteReplacement(replacement.get()));
        }
        return new Variables.Outcome.Text(matcher.appendTail(result).toString());
    }

    /// Evaluates one variable expression, such as `NAME:-default`; empty if a required variable is missing.
    private static Optional<String> evaluate(String expression, Variables.Source source) {
        // Docker tries the operators in this order, wherever they stand.
        for (String operator : List.of(":-", "-", ":?", "?")) {
            int at = expression.indexOf(operator);
            if (at >= 0) {
                Optional<String> found = source.value(expression.substring(0, at))
                        .filter(text -> !text.isEmpty() || !operator.startsWith(":"));
                return operator.endsWith("?")
                        ? found
                        : Optional.of(found.orElse(expression.substring(at + operator.length())));
            }
        }
        if (source.value(expression).isEmpty()) {
            source.onMissing(expression);
        }
        return Optional.of(source.value(expression).orElse(""));
    }

    /// Reformats an unquoted number or date in Go's output format, such as `1.10` to `1.1`. Returns any other
    /// string unchanged.
    static String rewriteNumber(String text) {
        if (text.length() > NUMBER_LENGTH_MAX || text.startsWith("_")) {
            return text;
        }
        Matcher date = DATE.matcher(text);
        if (date.matches()) {
            return date.replaceFirst(date.end(1) == text.length() ? "$1 00:00:00" : "$1 $2$3") + " +0000 UTC";
        }
        String digits = text.replace("_", "").toLowerCase(Locale.ROOT);
        Optional<BigInteger> integer = parseInteger(digits).filter(number -> number.bitLength() <= Long.SIZE);
        if (integer.isPresent()) {
            return integer.get().toString();
        }
        boolean isFloat = FLOAT.matcher(digits).matches() && Double.isFinite(Double.parseDouble(digits));
        return isFloat ? formatFloat(Double.parseDouble(digits)) : text;
    }

    /// Parses a hexadecimal, binary, octal or decimal integer; empty for any other string.
    private static Optional<BigInteger> parseInteger(String digits) {
        Matcher integer = INTEGER.matcher(digits);
        for (int i = 0; i < RADIXES.size() && integer.matches(); i++) {
            if (integer.start(i + 2) >= 0) {
                return Optional.of(new BigInteger(integer.group(1) + integer.group(i + 2), RADIXES.get(i)));
            }
        }
        return Optional.empty();
    }

    /// Formats a number as Docker's Go code does, with an exponent for very small or large values, such as
    /// `1e+06`.
    private static String formatFloat(double number) {
        if (Double.compare(number, -0.0) == 0) {
            return "-0";
        }
        BigDecimal decimal = BigDecimal.valueOf(number).stripTrailingZeros();
        int exponent = decimal.precision() - decimal.scale() - 1;
        boolean isPlain = exponent >= -4 && exponent < 6;
        return isPlain
                ? decimal.toPlainString()
                : String.format(
                        Locale.ROOT,
                        "%se%+03d",
                        decimal.scaleByPowerOfTen(-exponent).toPlainString(),
                        exponent);
    }

    /// Removes shell comments from a command: from an unquoted word that begins with `#` to the end of the line.
    static String dropComments(String command) {
        var result = new StringBuilder();
        boolean isBetweenWords = true;
        boolean isEscaped = false;
        boolean isComment = false;
        char quote = 0;
        for (int i = 0; i < command.length(); i++) {
            char next = command.charAt(i);
            isComment = isComment ? next != '\n' : (isBetweenWords && next == '#');
            if (isComment) {
                continue;
            }
            result.append(next);
            isBetweenWords = !isEscaped && quote == 0 && Character.isWhitespace(next);
            if (!isEscaped && next == quote) {
                quote = 0;
            } else if (!isEscaped && quote == 0 && (next == '"' || next == '\'')) {
                quote = next;
            }
            isEscaped = !isEscaped && next == '\\' && quote != '\'';
        }
        return result.toString();
    }
}
