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

    /// Records an error that blocks the migration.
    ///
    /// @param subject the affected object, such as `service shop_web`
    void addObstacle(String subject, String reason) {
        obstacles.add(subject + ": " + reason);
    }

    /// Records a non-blocking difference that the user should expect after the migration.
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

    /// Formats the findings for the printed migration plan. Each blocking error starts with "needs --force for",
    /// and each note with "affects".
    List<String> describeAsLosses() {
        return Stream.concat(
                        obstacles.stream().map("    needs --force for "::concat),
                        notes.stream().map("    affects "::concat))
                .toList();
    }

    /// Aborts the migration with the list of all blocking errors, if there are any.
    void requireNoObstacle() throws CommandFailure {
        if (!obstacles.isEmpty()) {
            throw CommandFailure.because(formatSection("Nothing was stopped, because:", obstacles));
        }
    }

    /// Formats a title followed by indented lines.
    static String formatSection(String title, Collection<String> lines) {
        return lines.stream().map(line -> "\n  " + line).collect(Collectors.joining("", title, ""));
    }
}
