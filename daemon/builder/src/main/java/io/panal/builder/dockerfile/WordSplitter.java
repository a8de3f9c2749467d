package io.panal.builder.dockerfile;

import io.panal.api.text.Glob;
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
    /// The sentinel character for the end of the input.
    private static final char END = '\0';
    /// The characters that form a shell parameter name alone, as in `$@` or `$?`.
    private static final String SPECIAL_PARAMETERS = "@*#?-$!0";
    /// Limits the nesting of variable references, because each level takes stack space.
    private static final int DEPTH_MAX = 100;

    /// The Dockerfile arguments being split and expanded.
    private final String text;
    /// The values to substitute for `$NAME`, by name.
    private final Map<String, String> variables;
    /// The Dockerfile's escape character: a backslash or a backtick.
    private final char escape;
    /// Controls whether quotes are interpreted and removed; false for here-documents.
    private final boolean interpretsQuotes;
    /// Limits the memory that variable expansion may use.
    private final TextBudget budget;
    /// The index of the next unread character of the input.
    private int position;
    /// The number of variable references that enclose the position.
    private int depth;

    private WordSplitter(
            String text, Map<String, String> variables, char escape, boolean interpretsQuotes, TextBudget budget) {
        this.text = text;
        this.variables = variables;
        this.escape = escape;
        this.interpretsQuotes = interpretsQuotes;
        this.budget = budget;
    }

    /// Splits a string into words, removing quotes and expanding variables.
    static List<String> split(String text, Map<String, String> variables, char escape, TextBudget budget)
            throws BuildException {
        return new WordSplitter(text, variables, escape, true, budget).readWords();
    }

    /// Expands variables and removes quotes in a string, without splitting at spaces.
    static String expand(String text, Map<String, String> variables, char escape, TextBudget budget)
            throws BuildException {
        return new WordSplitter(text, variables, escape, true, budget).readWord(END, false, false);
    }

    /// Expands variables in a here-document, keeping quotes.
    static String expandHereDocument(String text, Map<String, String> variables, char escape, TextBudget budget)
            throws BuildException {
        return new WordSplitter(text, variables, escape, false, budget).readWord(END, false, false);
    }

    private List<String> readWords() throws BuildException {
        List<String> words = new ArrayList<>();
        while (true) {
            while (position < text.length() && Character.isWhitespace(text.charAt(position))) {
                position++;
            }
            if (position == text.length()) {
                return words;
            }
            budget.spend(1, 0);
            words.add(readWord(END, true, false));
        }
    }

    private char peek() {
        return position < text.length() ? text.charAt(position) : END;
    }

    /// Reads and expands the next word.
    ///
    /// @param stop the character that ends the word and is consumed; [#END] to read to the end of the input
    /// @param raw whether escape characters are kept, for patterns
    private String readWord(char stop, boolean endsAtSpace, boolean raw) throws BuildException {
        StringBuilder word = new StringBuilder();
        while (position < text.length()) {
            char next = text.charAt(position);
            if (stop != END && next == stop) {
                position++;
                return word.toString();
            }
            if (endsAtSpace && Character.isWhitespace(next)) {
                return word.toString();
            }
            position++;
            if (interpretsQuotes && next == '\'') {
                word.append(text, position, findClosingQuote('\''));
                position = findClosingQuote('\'') + 1;
            } else if (interpretsQuotes && next == '"') {
                readDoubleQuoted(word);
            } else if (next == '$') {
                word.append(expandWithinLimits());
            } else if (next == escape && position < text.length()) {
                word.append(raw ? String.valueOf(next) : "").append(text.charAt(position++));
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
        int end = text.indexOf(quote, position);
        if (end < 0) {
            throw unmatchedQuoteError(quote == '\'' ? "single" : "double");
        }
        return end;
    }

    private static BuildException unmatchedQuoteError(String quote) {
        return new BuildException("unexpected end of statement while looking for matching %s-quote".formatted(quote));
    }

    /// Appends the text up to the closing double quote to `word`, expanding variables and escapes.
    private void readDoubleQuoted(StringBuilder word) throws BuildException {
        while (peek() != '"') {
            if (position == text.length()) {
                throw unmatchedQuoteError("double");
            }
            char next = text.charAt(position++);
            if (next == '$') {
                word.append(expandWithinLimits());
            } else if (next == escape && (peek() == '"' || peek() == '$' || peek() == escape)) {
                word.append(text.charAt(position++));
            } else {
                word.append(next);
            }
        }
        position++;
    }

    /// Expands the variable reference after a `$`, within the limits of nesting and memory.
    private String expandWithinLimits() throws BuildException {
        if (++depth > DEPTH_MAX) {
            throw new BuildException(
                    "variables are nested more than %d deep: use several ARG instructions".formatted(DEPTH_MAX));
        }
        String expansion = budget.spend(expandVariable());
        depth--;
        return expansion;
    }

    /// Reads the variable reference after a `$`, and returns the value, applying modifiers such as `:-default`.
    private String expandVariable() throws BuildException {
        if (peek() != '{') {
            String name = readVariableName();
            return name.isEmpty() ? "$" : variables.getOrDefault(name, "");
        }
        position++;
        if (position == text.length()) {
            throw new BuildException("syntax error: missing '}'");
        }
        if ("{}:".indexOf(peek()) >= 0) {
            throw new BuildException("syntax error: bad substitution");
        }
        String name = readVariableName();
        Optional<String> value = Optional.ofNullable(variables.get(name));
        char modifier = peek();
        position++;
        if (modifier == '}') {
            return value.orElse("");
        }
        if (modifier == '/') {
            return replacePattern(value.orElse(""));
        }
        boolean emptyIsUnset = modifier == ':';
        if (emptyIsUnset) {
            modifier = peek();
            position++;
        }
        Optional<String> set = value.filter(text -> !(emptyIsUnset && text.isEmpty()));
        return switch (modifier) {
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
            case '#', '%' -> trimPattern(value.orElse(""), modifier, readWord('}', false, true));
            default ->
                throw new BuildException(
                        modifier == END
                                ? "syntax error: missing '}'"
                                : "unsupported modifier (%s%s) in substitution"
                                        .formatted(emptyIsUnset ? ":" : "", modifier));
        };
    }

    /// Removes the prefix (`#`) or suffix (`%`) that a pattern matches: the shortest match, or the longest match
    /// if the modifier is doubled.
    private static String trimPattern(String value, char modifier, String pattern) throws BuildException {
        boolean longest = !pattern.isEmpty() && pattern.charAt(0) == modifier;
        return Globs.compileText(longest ? pattern.substring(1) : pattern).trimMatch(value, modifier == '%', longest);
    }

    /// Reads the rest of `${name/pattern/replacement}`, and applies the replacement to the variable's value.
    private String replacePattern(String value) throws BuildException {
        boolean all = peek() == '/';
        position += all ? 1 : 0;
        Glob pattern = Globs.compileText(readWord('/', false, true));
        String replacement = readWord('}', false, true);
        budget.spend(0, all ? (long) pattern.count(value) * replacement.length() : 0);
        return pattern.replace(value, replacement, all);
    }

    private String readVariableName() {
        int start = position;
        if (SPECIAL_PARAMETERS.indexOf(peek()) >= 0 && position < text.length()) {
            position++;
            return text.substring(start, position);
        }
        boolean number = Character.isDigit(peek());
        while (position < text.length()
                && (Character.isDigit(peek()) || (!number && (Character.isLetter(peek()) || peek() == '_')))) {
            position++;
        }
        return text.substring(start, position);
    }
}
