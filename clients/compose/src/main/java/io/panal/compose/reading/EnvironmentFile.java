package io.panal.compose.reading;

import io.panal.api.reason.ComposeText;
import io.panal.compose.tree.Place;
import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.Consumer;
import java.util.function.Function;

/// Parses an `.env` file as Compose does: with quotes, comments, `export`, and variable interpolation in values.
///
/// A variable without `=` takes the value from the environment, and is omitted if unset there.
final class EnvironmentFile {
    /// Limits the total number of characters in the values of one file, after interpolation.
    private static final int TOTAL_VALUE_LENGTH_MAX = 8 << 20;

    /// The path of the `.env` file, for error messages.
    private final String file;
    /// The file's content, with CRLF converted to LF.
    private final String text;
    /// Looks up a variable outside this file. Such a variable takes precedence in interpolation.
    private final Function<String, Optional<String>> environment;
    /// Collects the errors and warnings for the user.
    private final Diagnostics findings;
    /// The values parsed so far by variable name, including the variables of earlier files.
    private final SequencedMap<String, String> variables = new LinkedHashMap<>();
    /// The callback that receives each parsed value; present only for a decrypted file.
    private Optional<Consumer<String>> decryptedValues = Optional.empty();
    /// The index of the next character to parse.
    private int position;
    /// The current line number, from 1, for error messages.
    private int line = 1;
    /// The number of characters in all values parsed so far, to enforce the size limit.
    private long totalValueLength;

    /// Creates a parser for the text of one `.env` file.
    ///
    /// @param file the file's path, for messages
    /// @param environment a lookup of environment variables, which take precedence over the file's variables in
    ///     interpolation
    EnvironmentFile(String file, String text, Function<String, Optional<String>> environment, Diagnostics findings) {
        this.file = file;
        this.text = text.replace("\r\n", "\n");
        this.environment = environment;
        this.findings = findings;
    }

    /// Marks this file as decrypted, so that error messages quote no content: any part of a line may belong to a
    /// password.
    ///
    /// @param values a callback that receives each parsed value
    /// @return this parser
    EnvironmentFile markDecrypted(Consumer<String> values) {
        decryptedValues = Optional.of(values);
        return this;
    }

    /// Returns whether the text came from a file encrypted with sops.
    boolean isDecrypted() {
        return decryptedValues.isPresent();
    }

    /// Parses the file into `earlier`, overriding the variables of earlier files. Values may refer to the earlier
    /// variables.
    void addTo(SequencedMap<String, String> earlier, ProjectSizeBudget sizeBudget) {
        variables.putAll(earlier);
        while (position < text.length()
                && totalValueLength <= Math.min(TOTAL_VALUE_LENGTH_MAX, sizeBudget.remaining())) {
            parseStatement();
        }
        sizeBudget.charge(totalValueLength, new Place(file, line, 1));
        if (totalValueLength > TOTAL_VALUE_LENGTH_MAX) {
            reportError(ComposeText.VARIABLES_TOO_LONG.format("%,d".formatted(TOTAL_VALUE_LENGTH_MAX)));
        }
        earlier.putAll(variables);
    }

    /// Parses a file with `format: raw` into `earlier`: each line is a name, `=` and a literal value.
    void addRawTo(SequencedMap<String, String> earlier) {
        for (String line : text.lines().map(String::stripLeading).toList()) {
            int equals = line.indexOf('=');
            if (equals >= 0 && !line.startsWith("#")) {
                earlier.put(line.substring(0, equals), line.substring(equals + 1));
                decryptedValues.ifPresent(values -> values.accept(line.substring(equals + 1)));
            } else if (!line.isBlank() && !line.startsWith("#")) {
                environment.apply(line.strip()).ifPresent(value -> earlier.put(line.strip(), value));
            }
        }
    }

    /// Parses one `NAME=value` assignment, or skips a blank or comment line.
    private void parseStatement() {
        String rest = text.substring(position, lineEnd());
        String start = rest.stripLeading();
        if (start.isEmpty() || start.startsWith("#")) {
            nextLine();
            return;
        }
        if (start.matches("export\\s.*")) {
            start = start.substring("export".length()).stripLeading();
        }
        int separator = separatorIndex(start);
        String name = start.substring(0, separator).strip();
        if (!name.chars().allMatch(EnvironmentFile::isNameCharacter)) {
            reportError(ComposeText.INVALID_VARIABLE_NAME.format(name));
            nextLine();
            return;
        }
        if (separator == start.length()) {
            environment.apply(name).ifPresent(value -> put(name, value));
            nextLine();
            return;
        }
        String value = start.substring(separator + 1).stripLeading();
        position = lineEnd() - value.length();
        if (value.startsWith("\"") || value.startsWith("'")) {
            parseQuotedValue(name, value.charAt(0));
        } else {
            int comment = value.indexOf(" #");
            put(
                    name,
                    interpolate(
                            comment < 0
                                    ? value.strip()
                                    : value.substring(0, comment).strip()));
            nextLine();
        }
    }

    /// Parses the quoted value at the current position, which may span several lines, and stores the variable.
    private void parseQuotedValue(String name, char quote) {
        StringBuilder value = new StringBuilder();
        int begin = line;
        for (position++; position < text.length() && text.charAt(position) != quote; position++) {
            char character = text.charAt(position);
            line += character == '\n' ? 1 : 0;
            if (character == '\\' && position + 1 < text.length()) {
                value.append(
                        quote == '"'
                                ? unescapeInDoubleQuotes(text.charAt(++position))
                                : unescapeInSingleQuotes(text.charAt(++position)));
            } else {
                value.append(character);
            }
        }
        if (position >= text.length()) {
            line = begin;
            reportError(ComposeText.QUOTE_NOT_CLOSED.format(quote, name));
            return;
        }
        position++;
        String rest = text.substring(position, lineEnd()).strip();
        if (!rest.isEmpty() && !rest.startsWith("#")) {
            reportError(ComposeText.TEXT_AFTER_VALUE.format(rest, name));
        }
        put(name, quote == '"' ? interpolate(value.toString()) : value.toString());
        nextLine();
    }

    /// Returns the replacement for a backslash followed by `character` in a double-quoted value.
    private static String unescapeInDoubleQuotes(char character) {
        return switch (character) {
            case 'n' -> "\n";
            case 'r' -> "\r";
            case 't' -> "\t";
            case '"', '\\' -> String.valueOf(character);
            // The replacement of variables converts two dollar signs to one.
            case '$' -> "$$";
            default -> "\\" + character;
        };
    }

    /// Returns the replacement for a backslash followed by `character` in a single-quoted value. Only the quote
    /// can be escaped.
    private static String unescapeInSingleQuotes(char character) {
        return character == '\'' ? "'" : "\\" + character;
    }

    /// Replaces the variable references in a value, and warns about unset variables.
    private String interpolate(String value) {
        Variables.Source source = new Variables.Source() {
            @Override
            public Optional<String> value(String name) {
                return environment.apply(name).or(() -> Optional.ofNullable(variables.get(name)));
            }

            @Override
            public void onMissing(String name) {
                findings.addWarning(
                        new Place(file, line, 1),
                        KeyPath.of(),
                        decryptedValues.isPresent()
                                ? ComposeText.DOLLAR_NAMES_NOTHING.format()
                                : ComposeText.VARIABLE_COUNTS_AS_EMPTY.format(name));
            }
        };
        return switch (Variables.interpolate(value, source)) {
            case Variables.Outcome.Text(String replaced) -> replaced;
            case Variables.Outcome.Invalid(String reason) -> {
                reportError(reason);
                yield "";
            }
        };
    }

    /// Stores a parsed variable, and counts the value towards the size limit.
    private void put(String name, String value) {
        totalValueLength += value.length();
        variables.put(name, value);
        decryptedValues.ifPresent(values -> values.accept(value));
    }

    /// Returns the index of the first `=` or `:`, or the string's length if there is none.
    private static int separatorIndex(String start) {
        for (int i = 0; i < start.length(); i++) {
            if (start.charAt(i) == '=' || start.charAt(i) == ':') {
                return i;
            }
        }
        return start.length();
    }

    private static boolean isNameCharacter(int character) {
        return Character.isLetterOrDigit(character) || "_.-[]".indexOf(character) >= 0;
    }

    /// Returns the index of the next newline, or the text's length on the last line.
    private int lineEnd() {
        int end = text.indexOf('\n', position);
        return end < 0 ? text.length() : end;
    }

    /// Advances the parser to the start of the next line.
    private void nextLine() {
        position = lineEnd() + 1;
        line++;
    }

    /// Reports an error at the current line. Uses a generic message for a decrypted file, so that no password is
    /// printed.
    private void reportError(String message) {
        findings.addError(
                new Place(file, line, 1),
                KeyPath.of(),
                decryptedValues.isPresent() ? ComposeText.INVALID_DECRYPTED_LINE.format() : message);
    }
}
