package io.panal.builder.dockerfile;

import io.panal.core.text.Glob;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Splits an instruction's arguments into words, removes quotes and replaces variables.
///
/// Text in single quotes stays unchanged. The escape character keeps the next character unchanged.
///
/// Source: the Dockerfile reference, "Environment replacement".
final class WordSplitter {
    private static final char END = '\0';
    private static final String SPECIAL = "@*#?-$!0";

    private final String text;
    private final Map<String, String> variables;
    private final char escape;
    /// Whether to interpret quotes.
    private final boolean quotes;
    private final TextBudget budget;
    private int at;

    private WordSplitter(String text, Map<String, String> variables, char escape, boolean quotes, TextBudget budget) {
        this.text = text;
        this.variables = variables;
        this.escape = escape;
        this.quotes = quotes;
        this.budget = budget;
    }

    /// Splits a text into words.
    static List<String> split(String text, Map<String, String> variables, char escape, TextBudget budget)
            throws BuildException {
        return new WordSplitter(text, variables, escape, true, budget).readWords();
    }

    /// Reads a text as one word.
    static String expand(String text, Map<String, String> variables, char escape, TextBudget budget)
            throws BuildException {
        return new WordSplitter(text, variables, escape, true, budget).readWord(END, false, false);
    }

    /// Replaces variables in a text but keeps its quotes, as in a here-document.
    static String expandHereDocument(String text, Map<String, String> variables, char escape, TextBudget budget)
            throws BuildException {
        return new WordSplitter(text, variables, escape, false, budget).readWord(END, false, false);
    }

    private List<String> readWords() throws BuildException {
        List<String> words = new ArrayList<>();
        while (true) {
            while (at < text.length() && Character.isWhitespace(text.charAt(at))) {
                at++;
            }
            if (at == text.length()) {
                return words;
            }
            budget.spend(1, 0);
            words.add(readWord(END, true, false));
        }
    }

    private char peek() {
        return at < text.length() ? text.charAt(at) : END;
    }

    /// @param stop the character that ends the word, and is skipped; [#END] to read until the text's end
    /// @param raw whether escape characters remain, for patterns
    private String readWord(char stop, boolean endsAtSpace, boolean raw) throws BuildException {
        StringBuilder word = new StringBuilder();
        while (at < text.length()) {
            char next = text.charAt(at);
            if (stop != END && next == stop) {
                at++;
                return word.toString();
            }
            if (endsAtSpace && Character.isWhitespace(next)) {
                return word.toString();
            }
            at++;
            if (quotes && next == '\'') {
                word.append(text, at, findClosingQuote('\''));
                at = findClosingQuote('\'') + 1;
            } else if (quotes && next == '"') {
                readDoubleQuoted(word);
            } else if (next == '$') {
                word.append(budget.spend(expandVariable()));
            } else if (next == escape && at < text.length()) {
                word.append(raw ? String.valueOf(next) : "").append(text.charAt(at++));
            } else {
                word.append(next);
            }
        }
        if (stop != END) {
            throw new BuildException(
                    stop == '}'
                            ? "syntax error: missing '}'"
                            : "syntax error: missing '%s' in substitution".formatted(stop));
        }
        return word.toString();
    }

    private int findClosingQuote(char quote) throws BuildException {
        int end = text.indexOf(quote, at);
        if (end < 0) {
            throw unmatchedQuoteError(quote == '\'' ? "single" : "double");
        }
        return end;
    }

    private static BuildException unmatchedQuoteError(String quote) {
        return new BuildException("unexpected end of statement while looking for matching %s-quote".formatted(quote));
    }

    private void readDoubleQuoted(StringBuilder word) throws BuildException {
        while (peek() != '"') {
            if (at == text.length()) {
                throw unmatchedQuoteError("double");
            }
            char next = text.charAt(at++);
            if (next == '$') {
                word.append(budget.spend(expandVariable()));
            } else if (next == escape && (peek() == '"' || peek() == '$' || peek() == escape)) {
                word.append(text.charAt(at++));
            } else {
                word.append(next);
            }
        }
        at++;
    }

    private String expandVariable() throws BuildException {
        if (peek() != '{') {
            String name = readVariableName();
            return name.isEmpty() ? "$" : variables.getOrDefault(name, "");
        }
        at++;
        if (at == text.length()) {
            throw new BuildException("syntax error: missing '}'");
        }
        if ("{}:".indexOf(peek()) >= 0) {
            throw new BuildException("syntax error: bad substitution");
        }
        String name = readVariableName();
        Optional<String> value = Optional.ofNullable(variables.get(name));
        char how = peek();
        at++;
        if (how == '}') {
            return value.orElse("");
        }
        if (how == '/') {
            return replacePattern(value.orElse(""));
        }
        boolean emptyIsUnset = how == ':';
        if (emptyIsUnset) {
            how = peek();
            at++;
        }
        Optional<String> set = value.filter(text -> !(emptyIsUnset && text.isEmpty()));
        return switch (how) {
            case '-' -> {
                String otherwise = readWord('}', false, false);
                yield set.orElse(otherwise);
            }
            case '+' -> {
                String instead = readWord('}', false, false);
                yield set.isPresent() ? instead : "";
            }
            case '?' -> {
                String reason = readWord('}', false, false);
                yield set.orElseThrow(() -> new BuildException("%s: %s"
                        .formatted(
                                name,
                                !reason.isEmpty()
                                        ? reason
                                        : "is not allowed to be " + (value.isPresent() ? "empty" : "unset"))));
            }
            case '#', '%' -> trimPattern(value.orElse(""), how, readWord('}', false, true));
            default ->
                throw new BuildException(
                        how == END
                                ? "syntax error: missing '}'"
                                : "unsupported modifier (%s%s) in substitution"
                                        .formatted(emptyIsUnset ? ":" : "", how));
        };
    }

    /// Removes the beginning (`#`) or end (`%`) that a pattern matches: the shortest match, or the longest one if
    /// the sign is doubled.
    private static String trimPattern(String value, char how, String pattern) throws BuildException {
        boolean longest = !pattern.isEmpty() && pattern.charAt(0) == how;
        return Globs.compileText(longest ? pattern.substring(1) : pattern).trimMatch(value, how == '%', longest);
    }

    private String replacePattern(String value) throws BuildException {
        boolean all = peek() == '/';
        at += all ? 1 : 0;
        Glob pattern = Globs.compileText(readWord('/', false, true));
        String replacement = readWord('}', false, true);
        budget.spend(0, all ? (long) pattern.count(value) * replacement.length() : 0);
        return pattern.replace(value, replacement, all);
    }

    private String readVariableName() {
        int start = at;
        if (SPECIAL.indexOf(peek()) >= 0 && at < text.length()) {
            at++;
            return text.substring(start, at);
        }
        boolean number = Character.isDigit(peek());
        while (at < text.length()
                && (Character.isDigit(peek()) || (!number && (Character.isLetter(peek()) || peek() == '_')))) {
            at++;
        }
        return text.substring(start, at);
    }
}
