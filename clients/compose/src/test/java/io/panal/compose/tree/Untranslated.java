package io.panal.compose.tree;

import io.panal.api.reason.Reason;
import io.panal.api.reason.StoredSentences;
import java.util.List;
import java.util.stream.Stream;

/// Finds the parts of messages that the page would show in English.
public final class Untranslated {
    /// The kinds that quote the YAML parser, the file system, or a variable's own message.
    private static final List<String> QUOTING_KINDS =
            List.of("NOT_YAML", "NOT_YAML_AT_ALIAS", "FILE_UNREADABLE", "NEEDS_VARIABLE_BECAUSE");

    private Untranslated() {}

    /// Returns the phrases of these errors or warnings that have no kind.
    public static List<String> findIn(List<Problem> problems) {
        return problems.stream()
                .map(problem -> (problem.path().isEmpty() ? "" : problem.path() + ": ") + problem.message())
                .map(StoredSentences::recover)
                .flatMap(Untranslated::findQuotations)
                .toList();
    }

    private static Stream<String> findQuotations(Reason reason) {
        if (reason.isQuotation()) {
            // A single word is a key or a value.
            return reason.text().contains(" ") ? Stream.of(reason.text()) : Stream.empty();
        }
        return QUOTING_KINDS.contains(reason.kind())
                ? Stream.empty()
                : reason.values().stream().flatMap(Untranslated::findQuotations);
    }
}
