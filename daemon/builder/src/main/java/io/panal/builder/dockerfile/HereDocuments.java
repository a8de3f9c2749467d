package io.panal.builder.dockerfile;

import io.panal.builder.dockerfile.Instruction.Document;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Finds here-documents in an instruction: `<<NAME`, `<<-NAME`, `<<"NAME"`.
///
/// Source: the Dockerfile reference, "Here-Documents", and POSIX's shell.
final class HereDocuments {
    /// Matches `<<NAME` or `<<-NAME`, and captures the dash and the name.
    private static final Pattern MARKER = Pattern.compile("[0-9]*<<(-?)([^<]+)");
    /// Matches the indentation that `<<-` strips from each line.
    private static final Pattern LEADING_TABS = Pattern.compile("(?m)^\t+");

    private HereDocuments() {}

    /// The `<<NAME` marker that opens a here-document, before the content is read.
    record Marker(String name, boolean expandsVariables, boolean stripsTabs) {
        /// Returns whether a line ends the here-document.
        boolean isTerminator(String line) {
            return (stripsTabs ? line.replaceFirst("^\t+", "") : line).equals(name);
        }

        /// Returns the here-document with this content, stripping leading tabs for `<<-`.
        Document toDocument(String text) {
            return new Document(
                    name,
                    expandsVariables,
                    stripsTabs ? LEADING_TABS.matcher(text).replaceAll("") : text);
        }
    }

    /// Parses a word such as `<<EOF`; returns empty if the word opens no here-document.
    static Optional<Marker> parseMarker(String word) throws BuildException {
        Matcher named = MARKER.matcher(word);
        if (!named.matches()) {
            return Optional.empty();
        }
        String name = WordSplitter.expand(named.group(2), Map.of(), '\\', new TextBudget());
        return name.isEmpty()
                ? Optional.empty()
                : Optional.of(new Marker(
                        name, name.equals(named.group(2)), !named.group(1).isEmpty()));
    }

    /// Returns all here-document markers in a line, in order.
    static List<Marker> of(String line) throws BuildException {
        List<Marker> found = new ArrayList<>();
        if (line.contains("<<")) {
            for (String word : splitKeepingQuotes(line)) {
                parseMarker(word).ifPresent(found::add);
            }
        }
        return found;
    }

    /// Splits a line into words and keeps the quotes, because `"<<EOF"` is not a here-document.
    private static List<String> splitKeepingQuotes(String line) {
        List<String> words = new ArrayList<>();
        StringBuilder word = new StringBuilder();
        char quote = 0;
        for (int i = 0; i < line.length(); i++) {
            char next = line.charAt(i);
            if (quote == 0 && Character.isWhitespace(next)) {
                words.add(word.toString());
                word.setLength(0);
                continue;
            }
            if (next == quote) {
                quote = 0;
            } else if (quote == 0 && (next == '"' || next == '\'')) {
                quote = next;
            }
            word.append(next);
            if (next == '\\' && quote != '\'' && i + 1 < line.length()) {
                word.append(line.charAt(++i));
            }
        }
        words.add(word.toString());
        return words;
    }
}
