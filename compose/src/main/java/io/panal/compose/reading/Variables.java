package io.panal.compose.reading;

import java.util.Optional;

/// Replaces `$NAME` and `${NAME...}` by their values; `$$` is a dollar sign.
///
/// | written | result |
/// |---|---|
/// | `${A:-b}`, `${A-b}` | `b` if A is empty or not set; only if it is not set |
/// | `${A:+b}`, `${A+b}` | `b` if A is neither empty nor not set; if it is set |
/// | `${A:?why}`, `${A?why}` | an error if A is empty or not set; only if it is not set |
///
/// `b` and `why` may contain variables themselves.
final class Variables {
    /// The most characters in a replaced text. Only an attack needs more.
    static final int LONGEST = 1 << 20;

    private static final int DEEPEST = 40;

    /// Provides the values.
    interface Source {
        Optional<String> value(String name);

        /// Called for a variable that is not set and has no default value.
        void onMissing(String name);
    }

    /// The result of a replacement.
    sealed interface Outcome {
        record Text(String text) implements Outcome {}

        record Invalid(String reason) implements Outcome {}
    }

    /// Stops the replacement at the first error, at any depth.
    private static final class Failure extends Exception {
        private static final long serialVersionUID = 1;

        Failure(String reason) {
            super(reason, null, false, false);
        }
    }

    private final Source source;

    private Variables(Source source) {
        this.source = source;
    }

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

    private String interpolate(String text, int depth) throws Failure {
        if (depth > DEEPEST) {
            throw new Failure("variables are nested deeper than %d levels".formatted(DEEPEST));
        }
        StringBuilder replaced = new StringBuilder();
        int at = 0;
        while (at < text.length()) {
            int dollar = text.indexOf('$', at);
            if (dollar < 0 || dollar == text.length() - 1) {
                break;
            }
            replaced.append(text, at, dollar);
            char next = text.charAt(dollar + 1);
            int nameEnd = nameEnd(text, dollar + 1);
            if (next == '{') {
                at = indexAfterClosingBrace(text, dollar + 2);
                replaced.append(evaluateBraceExpression(text.substring(dollar + 2, at - 1), depth));
            } else if (nameEnd > dollar + 1) {
                at = nameEnd;
                replaced.append(valueOrEmpty(text.substring(dollar + 1, nameEnd)));
            } else {
                // A dollar sign before any other character stays, and two become one.
                at = next == '$' ? dollar + 2 : dollar + 1;
                replaced.append('$');
            }
            if (replaced.length() > LONGEST) {
                throw new Failure("has more than %,d characters after variables are replaced".formatted(LONGEST));
            }
        }
        return replaced.append(text, at, text.length()).toString();
    }

    private String evaluateBraceExpression(String inside, int depth) throws Failure {
        int end = nameEnd(inside, 0);
        String name = inside.substring(0, end);
        if (end == 0) {
            throw notAVariable(inside);
        }
        if (end == inside.length()) {
            return valueOrEmpty(name);
        }
        boolean alsoEmpty = inside.charAt(end) == ':';
        int operator = alsoEmpty ? end + 1 : end;
        if (operator >= inside.length()) {
            throw notAVariable(inside);
        }
        Optional<String> value = source.value(name).filter(each -> !alsoEmpty || !each.isEmpty());
        String other = inside.substring(operator + 1);
        return switch (inside.charAt(operator)) {
            case '-' -> value.isPresent() ? value.get() : interpolate(other, depth + 1);
            case '+' -> value.isPresent() ? interpolate(other, depth + 1) : "";
            case '?' -> {
                if (value.isEmpty()) {
                    String reason = interpolate(other, depth + 1);
                    throw new Failure(
                            "needs the variable `%s`%s".formatted(name, reason.isEmpty() ? "" : ": " + reason));
                }
                yield value.get();
            }
            default -> throw notAVariable(inside);
        };
    }

    private String valueOrEmpty(String name) {
        Optional<String> value = source.value(name);
        if (value.isEmpty()) {
            source.onMissing(name);
        }
        return value.orElse("");
    }

    /// The position after the brace that closes the present expression.
    private static int indexAfterClosingBrace(String text, int from) throws Failure {
        int open = 1;
        for (int i = from; i < text.length(); i++) {
            char each = text.charAt(i);
            open += each == '{' ? 1 : each == '}' ? -1 : 0;
            if (open == 0) {
                return i + 1;
            }
        }
        throw new Failure("no `}` closes `${%s`".formatted(text.substring(from, Math.min(text.length(), from + 20))));
    }

    private static int nameEnd(String text, int from) {
        int end = from;
        while (end < text.length() && isNameCharacter(text.charAt(end), end == from)) {
            end++;
        }
        return end;
    }

    private static boolean isNameCharacter(char each, boolean isFirst) {
        boolean isLetter = (each >= 'a' && each <= 'z') || (each >= 'A' && each <= 'Z') || each == '_';
        return isLetter || (!isFirst && each >= '0' && each <= '9');
    }

    private static Failure notAVariable(String inside) {
        return new Failure("`${%s}` is not a variable; write `$$` for a dollar sign".formatted(inside));
    }
}
