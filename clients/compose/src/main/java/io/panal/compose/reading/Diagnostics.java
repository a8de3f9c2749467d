package io.panal.compose.reading;

import io.panal.compose.tree.Place;
import io.panal.compose.tree.Problem;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;

/// Collects the errors and warnings for the user while a compose project is parsed.
final class Diagnostics {
    /// Limits the reported errors, and separately the warnings. Further errors usually have the same cause.
    private static final int MESSAGES_MAX = 50;

    /// The errors found so far in the compose files.
    private final SequencedSet<Problem> problems = new LinkedHashSet<>();
    private final SequencedSet<Problem> warnings = new LinkedHashSet<>();

    /// Records an error about the compose key `trail`, at the file position `place`.
    void addError(Place place, KeyPath trail, String message) {
        add(problems, new Problem(place, trail.toString(), message));
    }

    /// Records a warning about the compose key `trail`, at the file position `place`.
    void addWarning(Place place, KeyPath trail, String message) {
        add(warnings, new Problem(place, trail.toString(), message));
    }

    /// Returns whether any error was reported. Warnings do not count.
    boolean hasProblems() {
        return !problems.isEmpty();
    }

    /// Returns the errors, grouped by file and sorted by position within each file.
    List<Problem> problems() {
        return sortByPosition(problems);
    }

    /// Returns the warnings, grouped by file and sorted by position within each file.
    List<Problem> warnings() {
        return sortByPosition(warnings);
    }

    private static List<Problem> sortByPosition(SequencedSet<Problem> all) {
        List<String> files =
                all.stream().map(problem -> problem.place().file()).distinct().toList();
        return all.stream()
                .sorted(Comparator.comparingInt((Problem problem) ->
                                files.indexOf(problem.place().file()))
                        .thenComparingInt(problem -> problem.place().line())
                        .thenComparingInt(problem -> problem.place().column()))
                .toList();
    }

    /// Adds an error or warning to `all`, unless the limit on messages is reached.
    private static void add(SequencedSet<Problem> all, Problem problem) {
        if (all.size() < MESSAGES_MAX) {
            all.add(problem);
        }
    }
}
