package io.panal.cli.stack;

import io.panal.api.text.Glob;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/// The files of one directory that a Dockerfile may read.
///
/// @param patterns the remaining segments of each pattern; one without segments selects everything
record Selection(List<List<Glob>> patterns) {
    static final Selection ALL = new Selection(List.of(List.of()));

    /// Selects what the clean patterns of `COPY`, `ADD` and `RUN --mount` match, and possibly more.
    static Selection of(Collection<String> sources) {
        List<List<Glob>> patterns = new ArrayList<>();
        for (String source : sources) {
            List<Glob> segments = new ArrayList<>();
            for (String segment : source.split("/", -1)) {
                if (segment.isEmpty() || segment.contains("**")) {
                    break;
                }
                try {
                    segments.add(Glob.compileForPath(segment));
                } catch (Glob.Malformed _) {
                    break;
                }
            }
            patterns.add(segments);
        }
        return new Selection(patterns);
    }

    boolean isAll() {
        return patterns.contains(List.of());
    }

    boolean isEmpty() {
        return patterns.isEmpty();
    }

    /// Returns whether a pattern itself leads to an entry of the directory, so that a build follows a link there.
    boolean isNamed(String name) {
        return patterns.stream()
                .anyMatch(pattern -> !pattern.isEmpty() && pattern.getFirst().matches(name));
    }

    /// Returns the selection for an entry of the directory, and for the files below it.
    Selection enter(String name) {
        return new Selection(patterns.stream()
                .filter(pattern -> pattern.isEmpty() || pattern.getFirst().matches(name))
                .map(pattern -> pattern.isEmpty() ? pattern : pattern.subList(1, pattern.size()))
                .toList());
    }
}
