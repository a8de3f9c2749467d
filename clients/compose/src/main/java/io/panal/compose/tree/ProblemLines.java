package io.panal.compose.tree;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.stream.Collectors;

/// Formats the errors and warnings about compose files for a terminal, in few and short lines.
///
/// @param directory the absolute working directory; the files below it get relative names
public record ProblemLines(String directory) {
    /// Returns a line for each error, because the user must change each place.
    public List<String> formatErrors(List<Problem> errors) {
        return errors.stream().map(this::format).toList();
    }

    /// Returns a line for each distinct warning, with its first place and the number of further ones.
    public List<String> formatWarnings(List<Problem> warnings) {
        return warnings.stream()
                .collect(Collectors.groupingBy(Problem::message, LinkedHashMap::new, Collectors.toList()))
                .values()
                .stream()
                .map(same -> format(same.getFirst())
                        + (same.size() == 1 ? "" : " (and %d more like it)".formatted(same.size() - 1)))
                .toList();
    }

    private String format(Problem problem) {
        String line = problem.toString();
        return line.startsWith(directory + "/") ? line.substring(directory.length() + 1) : line;
    }
}
