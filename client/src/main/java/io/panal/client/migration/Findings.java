package io.panal.client.migration;

import io.panal.client.session.CommandFailure;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Collects the blocking errors and the notes that migration planning reports to the user.
///
/// @param obstacles the errors, each with the object that cannot move, the reason and the remedy
/// @param notes the differences to expect after the migration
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

    /// Adds the findings about connections or data that a migration would lose. With `--force`, the obstacles
    /// among `losses` become notes and do not block the migration.
    void addLosses(Findings losses, boolean isForced) {
        notes.addAll(losses.notes());
        if (isForced) {
            notes.addAll(losses.obstacles());
        } else {
            losses.obstacles().forEach(loss -> obstacles.add(loss + ", or add --force"));
        }
    }

    /// Formats these findings as the lines below a move command in the migration plan: "needs --force for" for
    /// each obstacle, and "affects" for each note.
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
