package io.panal.core.text;

import java.util.List;

/// The patterns of `docker images NAME`. As in Go's `path.Match`, a star matches anything but a slash.
public record ImagePatterns(List<String> patterns) {
    public ImagePatterns {
        patterns = List.copyOf(patterns);
    }

    /// The names of an image that a list shows: those that match, and the digests in their repositories.
    ///
    /// The client prints a line for each other repository that it finds among the digests.
    ///
    /// @param names short names, each with a tag or a digest
    public List<String> filterNames(List<String> names) {
        List<String> repositories = names.stream()
                .filter(this::matches)
                .map(ImagePatterns::repository)
                .toList();
        return names.stream()
                .filter(name -> name.contains("@") ? repositories.contains(repository(name)) : matches(name))
                .toList();
    }

    private boolean matches(String name) {
        return patterns.isEmpty()
                || patterns.stream()
                        .map(ImagePatterns::toRegex)
                        .anyMatch(pattern ->
                                name.matches(pattern) || repository(name).matches(pattern));
    }

    private static String toRegex(String pattern) {
        return "\\Q" + pattern.replace("\\E", "").replace("*", "\\E[^/]*\\Q").replace("?", "\\E[^/]\\Q") + "\\E";
    }

    private static String repository(String name) {
        return name.replaceFirst("@.*|:[^:/]*$", "");
    }
}
