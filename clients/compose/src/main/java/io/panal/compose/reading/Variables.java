package io.panal.compose.reading;

import io.panal.api.reason.ComposeText;
import java.util.Optional;

/// Interpolates `$NAME` and `${NAME...}` in a string, with Compose's syntax. `$$` is a literal dollar sign.
///
/// - `${A:-b}` yields `b` if A is empty or unset; `${A-b}` only if A is unset.
/// - `${A:+b}` yields `b` if A is set and not empty; `${A+b}` if A is set.
/// - `${A:?why}` is an error if A is empty or unset; `${A?why}` only if A is unset.
///
/// `b` and `why` may contain further variables.
final class Variables {
    /// Limits the number of characters in one interpolated string. Only a malicious file needs more.
    static final int RESULT_LENGTH_MAX = 1 << 20;

    /// Limits how deeply expressions such as `${A:-${B}}` may nest.
    private static final int NESTING_DEPTH_MAX = 40;

    /// Supplies the values of variables during interpolation.
    interface Source {
        /// Returns the variable's value; empty if the variable is unset.
        Optional<String> value(String name);

        /// Handles a reference to a variable that is unset and has no default.
        void onMissing(String name);
    }

    /// The result of interpolating one string: the new string, or an error.
    sealed interface Outcome {
        /// A successfully interpolated string.
        record Text(String text) implements Outcome {}

        /// A failed interpolation, with the error message for the user.
        record Invalid(String reason) implements Outcome {}
    }

    /// Aborts the interpolation at the first error, from any nesting depth.
    private static final class Failure extends Exception {
        private static final long serialVersionUID = 1;

        Failure(String reason) {
            super(reason, null, false, false);
        }
    }

    /// Looks up the values of variables.
    private final Source source;

    private Variables(Source source) {
        this.source = source;
    }

    /// Replaces `$NAME` and `${NAME...}` in a string, and returns the new string or an error.
    static Outcome interpolate(String text, Source source) {
        if (text.indexOf('$') < 0) {
            return new Outcome.Text(text);
        }
        try {
            return new Outcome.Text(new Variables(source).interpolate(text, 0));
        } catch (Failure failure) {
            return new Outcome.Invalid(String.valueOf(failure.getMessage()));
        }
    }

    /// Replaces the variables in `text`, which is nested in `depth` enclosing expressions.
    private String interpolate(String text, int depth) throws Failure {
        if (depth > NESTING_DEPTH_MAX) {
            throw new Failure(ComposeText.VARIABLES_TOO_DEEP.format(NESTING_DEPTH_MAX));
        }
        StringBuilder result = new StringBuilder();
        int at = 0;
        while (at < text.length()) {
            int dollar = text.indexOf('$', at);
            if (dollar < 0 || dollar == text.length() - 1) {
                break;
            }
            result.append(text, at, dollar);
            char next = text.charAt(dollar + 1);
            int nameEnd = nameEnd(text, dollar + 1);
            if (next == '{') {
                at = indexAfterClosingBrace(text, dollar + 2);
                result.append(evaluateBraceExpression(text.substring(dollar + 2, at - 1), depth));
            } else if (nameEnd > dollar + 1) {
                at = nameEnd;
                result.append(valueOrEmpty(text.substring(dollar + 1, nameEnd)));
            } else {
                // A dollar sign before any other character stays, and two become one.
                at = next == '$' ? dollar + 2 : dollar + 1;
                result.append('$');
            }
            if (result.length() > RESULT_LENGTH_MAX) {
                throw new Failure(ComposeText.VALUE_TOO_LONG.format("%,d".formatted(RESULT_LENGTH_MAX)));
            }
        }
        return result.append(text, at, text.length()).toString();
    }

    /// Evaluates the text between `${` and `}`, such as `NAME:-default`.
    private String evaluateBraceExpression(String expression, int depth) throws Failure {
        int end = nameEnd(expression, 0);
        String name = expression.substring(0, end);
        if (end == 0) {
            throw notAVariable(expression);
        }
        if (end == expression.length()) {
            return valueOrEmpty(name);
        }
        boolean alsoEmpty = expression.charAt(end) == ':';
        int operator = alsoEmpty ? end + 1 : end;
        if (operator >= expression.length()) {
            throw notAVariable(expression);
        }
        Optional<String> value = source.value(name).filter(text -> !alsoEmpty || !text.isEmpty());
        String operand = expression.substring(operator + 1);
        return switch (expression.charAt(operator)) {
            case '-' -> value.isPresent() ? value.get() : interpolate(operand, depth + 1);
            case '+' -> value.isPresent() ? interpolate(operand, depth + 1) : "";
            case '?' -> {
                if (value.isEmpty()) {
                    String reason = interpolate(operand, depth + 1);
                    throw new Failure(
                            reason.isEmpty()
                                    ? ComposeText.NEEDS_VARIABLE.format(name)
                                    : ComposeText.NEEDS_VARIABLE_BECAUSE.format(name, reason));
                }
                yield value.get();
            }
            default -> throw notAVariable(expression);
        };
    }

    /// Returns a variable's value. Reports an unset variable, and then returns an empty string.
    private String valueOrEmpty(String name) {
        Optional<String> value = source.value(name);
        if (value.isEmpty()) {
            source.onMissing(name);
        }
        return value.orElse("");
    }

    /// Returns the index after the brace that closes the current `${` expression, skipping nested braces.
    private static int indexAfterClosingBrace(String text, int from) throws Failure {
        int open = 1;
        for (int i = from; i < text.length(); i++) {
            char character = text.charAt(i);
            open += character == '{' ? 1 : character == '}' ? -1 : 0;
            if (open == 0) {
                return i + 1;
            }
        }
        throw new Failure(
                ComposeText.BRACE_NOT_CLOSED.format("${" + text.substring(from, Math.min(text.length(), from + 20))));
    }

    /// Returns the index after the variable name that starts at `from`.
    private static int nameEnd(String text, int from) {
        int end = from;
        while (end < text.length() && isNameCharacter(text.charAt(end), end == from)) {
            end++;
        }
        return end;
    }

    private static boolean isNameCharacter(char character, boolean isFirst) {
        boolean isLetter =
                (character >= 'a' && character <= 'z') || (character >= 'A' && character <= 'Z') || character == '_';
        return isLetter || (!isFirst && character >= '0' && character <= '9');
    }

    /// Creates the error for a malformed `${...}` expression.
    private static Failure notAVariable(String inside) {
        return new Failure(ComposeText.NOT_A_VARIABLE.format("${" + inside + "}"));
    }
}
