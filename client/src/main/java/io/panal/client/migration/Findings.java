package io.panal.client.migration;

import io.panal.client.session.CommandFailure;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// What a plan tells its reader.
///
/// @param obstacles each says what cannot move, why, and what to do
/// @param notes what will be different afterwards
record Findings(Set<String> obstacles, Set<String> notes) {
    Findings() {
        this(new LinkedHashSet<>(), new LinkedHashSet<>());
    }

    void addObstacle(String subject, String reason) {
        obstacles.add(subject + ": " + reason);
    }

    void note(String subject, String text) {
        notes.add(subject + ": " + text);
    }

    /// Adds what a move would lose: as obstacles, or only as notes if the move is forced.
    void addLosses(Findings losses, boolean isForced) {
        notes.addAll(losses.notes());
        if (isForced) {
            notes.addAll(losses.obstacles());
        } else {
            losses.obstacles().forEach(loss -> obstacles.add(loss + ", or add --force"));
        }
    }

    /// Returns the lines that a plan prints below the move that has these losses.
    List<String> describeAsLosses() {
        return Stream.concat(
                        obstacles.stream().map("    needs --force for "::concat),
                        notes.stream().map("    affects "::concat))
                .toList();
    }

    void requireNoObstacle() throws CommandFailure {
        if (!obstacles.isEmpty()) {
            throw CommandFailure.because(formatSection("Nothing was stopped, because:", obstacles));
        }
    }

    static String formatSection(String title, Collection<String> lines) {
        return lines.stream().map(line -> "\n  " + line).collect(Collectors.joining("", title, ""));
    }
}
