package io.panal.api.request;

import java.util.Optional;

/// Finds syntax errors in JSON, and describes each error with the message of Go's `encoding/json`, which Docker's
/// users know.
public final class SyntaxErrors {
    /// Aborts the scan at the first JSON syntax error.
    private static final class SyntaxException extends RuntimeException {
        private static final long serialVersionUID = 1;

        SyntaxException(String message) {
            super(message);
        }
    }

    /// The JSON document being checked.
    private final String text;
    /// The index of the next unread character of the JSON document.
    private int position;

    private SyntaxErrors(String text) {
        this.text = text;
    }

    /// Returns the first syntax error; empty if the string is a single valid JSON value.
    public static Optional<String> find(String text) {
        if (text.isBlank()) {
            return Optional.of("EOF");
        }
        try {
            var scanner = new SyntaxErrors(text);
            scanner.scanValue("looking for beginning of value", 0);
            return scanner.isAtEnd() ? Optional.empty() : Optional.of("unexpected content after JSON");
        } catch (SyntaxException wrong) {
            return Optional.of(String.valueOf(wrong.getMessage()));
        }
    }

    /// Consumes one JSON value, and throws at the first syntax error.
    ///
    /// @param context the phrase for Go's error message
    /// @param depth the nesting level
    private void scanValue(String context, int depth) {
        char first = nextNonSpace();
        if (depth > 500) {
            throw new SyntaxException("exceeded max depth");
        }
        switch (first) {
            case '{' -> scanObject(depth);
            case '[' -> scanArray(depth);
            case '"' -> scanString();
            case 't' -> scanLiteral("true");
            case 'f' -> scanLiteral("false");
            case 'n' -> scanLiteral("null");
            case '-', '0', '1', '2', '3', '4', '5', '6', '7', '8', '9' -> scanNumber(first);
            default -> throw invalidCharacter(first, context);
        }
    }

    /// Consumes and checks a JSON object, after the opening brace.
    private void scanObject(int depth) {
        char head = nextNonSpace();
        while (head != '}') {
            if (head != '"') {
                throw invalidCharacter(head, "looking for beginning of object key string");
            }
            scanString();
            expect(':', "after object key");
            scanValue("looking for beginning of value", depth + 1);
            head = nextNonSpace();
            if (head == ',') {
                head = nextNonSpace();
                if (head == '}') {
                    throw invalidCharacter(head, "looking for beginning of object key string");
                }
            } else if (head != '}') {
                throw invalidCharacter(head, "after object key:value pair");
            }
        }
    }

    /// Consumes and checks a JSON array, after the opening bracket.
    private void scanArray(int depth) {
        if (nextNonSpace() == ']') {
            return;
        }
        position--;
        while (true) {
            scanValue("looking for beginning of value", depth + 1);
            char separator = nextNonSpace();
            if (separator == ']') {
                return;
            }
            if (separator != ',') {
                throw invalidCharacter(separator, "after array element");
            }
        }
    }

    /// Consumes and checks a JSON string, after the opening quote.
    private void scanString() {
        while (true) {
            char c = nextCharacter();
            if (c == '"') {
                return;
            }
            if (c < ' ') {
                throw invalidCharacter(c, "in string literal");
            }
            if (c == '\\') {
                char escaped = nextCharacter();
                if ("\"\\/bfnrtu".indexOf(escaped) < 0) {
                    throw invalidCharacter(escaped, "in string escape code");
                }
            }
        }
    }

    /// Consumes the rest of `true`, `false` or `null`, after the first letter.
    private void scanLiteral(String word) {
        for (int i = 1; i < word.length(); i++) {
            char c = nextCharacter();
            if (c != word.charAt(i)) {
                throw invalidCharacter(c, "in literal %s (expecting '%s')".formatted(word, word.charAt(i)));
            }
        }
    }

    /// Scans the remainder of a JSON number.
    ///
    /// @param first the number's first character, which was already consumed
    private void scanNumber(char first) {
        char head = first == '-' ? expectDigit("in numeric literal") : first;
        if (head != '0') {
            skipDigits();
        }
        if (isNext(".")) {
            position++;
            char _ = expectDigit("after decimal point in numeric literal");
            skipDigits();
        }
        if (isNext("eE")) {
            position++;
            position += isNext("+-") ? 1 : 0;
            char _ = expectDigit("in exponent of numeric literal");
            skipDigits();
        }
    }

    /// Consumes and returns a digit, or throws a syntax error that ends with `context`.
    private char expectDigit(String context) {
        char c = nextCharacter();
        if (c < '0' || c > '9') {
            throw invalidCharacter(c, context);
        }
        return c;
    }

    private void skipDigits() {
        while (isNext("0123456789")) {
            position++;
        }
    }

    /// Returns whether the next character is any of these characters, without consuming input.
    private boolean isNext(String characters) {
        return position < text.length() && characters.indexOf(text.charAt(position)) >= 0;
    }

    /// Skips whitespace and consumes the expected character, or throws a syntax error that ends with `context`.
    private void expect(char expected, String context) {
        char c = nextNonSpace();
        if (c != expected) {
            throw invalidCharacter(c, context);
        }
    }

    /// Skips whitespace, and returns whether the JSON input is exhausted.
    private boolean isAtEnd() {
        skipSpace();
        return position >= text.length();
    }

    private void skipSpace() {
        while (position < text.length() && " \t\r\n".indexOf(text.charAt(position)) >= 0) {
            position++;
        }
    }

    /// Skips whitespace, then consumes and returns the next character.
    private char nextNonSpace() {
        skipSpace();
        return nextCharacter();
    }

    /// Consumes and returns the next character; throws "unexpected EOF" at the end.
    private char nextCharacter() {
        if (position >= text.length()) {
            throw new SyntaxException("unexpected EOF");
        }
        return text.charAt(position++);
    }

    /// Creates Go's "invalid character" error, with a context such as `after object key`.
    private static SyntaxException invalidCharacter(char c, String context) {
        return new SyntaxException("invalid character %s %s".formatted(quote(c), context));
    }

    /// Quotes an unexpected character like Go's `encoding/json`.
    private static String quote(char c) {
        return switch (c) {
            case '\'' -> "'\\''";
            case '\n' -> "'\\n'";
            case '\r' -> "'\\r'";
            case '\t' -> "'\\t'";
            default -> c < ' ' ? "'\\x%02x'".formatted((int) c) : "'" + c + "'";
        };
    }
}
