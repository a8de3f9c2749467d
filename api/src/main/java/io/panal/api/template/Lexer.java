package io.panal.api.template;

import java.util.ArrayList;
import java.util.List;

/// Splits a Go template into literal text and actions, and an action into tokens.
final class Lexer {
    /// A segment of a template: literal text, or the content of an action in `{{ }}`.
    record Piece(boolean action, String text) {}

    private Lexer() {}

    /// Splits a Go template into literal text and `{{ }}` actions. Applies trim markers, and drops comments.
    static List<Piece> splitPieces(String template) {
        var pieces = new ArrayList<Piece>();
        int at = 0;
        boolean trimStart = false;
        while (true) {
            int open = template.indexOf("{{", at);
            String text = open < 0 ? template.substring(at) : template.substring(at, open);
            if (trimStart) {
                text = text.stripLeading();
            }
            if (open < 0) {
                addText(pieces, text);
                return pieces;
            }
            int start = open + 2;
            boolean trimEnd = template.startsWith("- ", start);
            addText(pieces, trimEnd ? text.stripTrailing() : text);
            start += trimEnd ? 1 : 0;
            int close = findActionEnd(template, start);
            int end = close;
            trimStart = end > start && template.startsWith(" -", end - 2);
            if (trimStart) {
                end--;
            }
            String inside = template.substring(start, end).strip();
            if (!inside.startsWith("/*")) {
                pieces.add(new Piece(true, inside));
            }
            at = close + 2;
        }
    }

    /// Appends a segment of literal template text, unless empty.
    private static void addText(List<Piece> pieces, String text) {
        if (!text.isEmpty()) {
            pieces.add(new Piece(false, text));
        }
    }

    /// Returns the index of the `}}` that closes a template action, skipping quoted strings.
    private static int findActionEnd(String template, int start) {
        char quote = 0;
        for (int i = start; i < template.length(); i++) {
            char c = template.charAt(i);
            if (quote != 0) {
                if (c == '\\' && quote != '`') {
                    i++;
                } else if (c == quote) {
                    quote = 0;
                }
            } else if (c == '"' || c == '`' || c == '\'') {
                quote = c;
            } else if (c == '}') {
                if (template.startsWith("}}", i)) {
                    return i;
                }
                throw TemplateFailure.syntaxError("bad character U+007D '}'");
            }
        }
        throw TemplateFailure.syntaxError(quote == '"' ? "unterminated quoted string" : "unclosed action");
    }

    /// Splits an action into tokens: punctuation, quoted strings, numbers, names, and field chains such as
    /// `.Spec.Name`. Whitespace between tokens is kept as a single space, because `$x .Name` differs from
    /// `$x.Name`.
    static List<String> tokenize(String action) {
        var words = new ArrayList<String>();
        int i = 0;
        while (i < action.length()) {
            int end = tokenEnd(action, i);
            String word = action.substring(i, end);
            words.add(word.isBlank() ? " " : word);
            i = end;
        }
        return words;
    }

    /// Returns the index just after the token that begins at `start`.
    private static int tokenEnd(String action, int start) {
        char c = action.charAt(start);
        int i = start + 1;
        if (Character.isWhitespace(c)) {
            while (i < action.length() && Character.isWhitespace(action.charAt(i))) {
                i++;
            }
            return i;
        }
        if (c == '"' || c == '`' || c == '\'') {
            while (action.charAt(i) != c) {
                i += action.charAt(i) == '\\' && c != '`' ? 2 : 1;
            }
            return i + 1;
        }
        if (c == ':' && action.startsWith(":=", start)) {
            return start + 2;
        }
        boolean sign = (c == '-' || c == '+') && i < action.length() && Character.isDigit(action.charAt(i));
        if (c == '.' || c == '$' || sign || isNameLetter(c)) {
            boolean number = sign || Character.isDigit(c);
            while (i < action.length() && (isNameLetter(action.charAt(i)) || (number && action.charAt(i) == '.'))) {
                i++;
            }
            return i;
        }
        if ("()|,=".indexOf(c) >= 0) {
            return i;
        }
        throw TemplateFailure.syntaxError("unexpected bad character U+%04X '%c'".formatted((int) c, c));
    }

    /// Returns whether a character may appear in a template identifier.
    private static boolean isNameLetter(char c) {
        return Character.isLetterOrDigit(c) || c == '_';
    }
}
