package io.panal.api.text;

import java.util.List;

/// Filters image names by the patterns of `docker images NAME`. As in Go's `path.Match`, a star matches anything
/// but a slash.
public record ImagePatterns(List<String> patterns) {
    public ImagePatterns {
        patterns = List.copyOf(patterns);
    }

    /// Returns the names of an image to include in a listing: the matching tags, and the digests in the matching
    /// repositories.
    ///
    /// Other digests are omitted, because the client would print a line for each further repository.
    ///
    /// @param names the short names, each with a tag or a digest
    public List<String> filterNames(List<String> names) {
        List<String> repositories = names.stream()
                .filter(this::matches)
                .map(ImagePatterns::repository)
                .toList();
        return names.stream()
                .filter(name -> name.contains("@") ? repositories.contains(repository(name)) : matches(name))
                .toList();
    }

    /// Returns whether any pattern matches the image name, with or without the tag; true if there are no patterns.
    private boolean matches(String name) {
        return patterns.isEmpty()
                || patterns.stream()
                        .map(ImagePatterns::toRegex)
                        .anyMatch(pattern ->
                                name.matches(pattern) || repository(name).matches(pattern));
    }

    /// Converts a glob pattern to a regular expression in which wildcards do not match slashes.
    private static String toRegex(String pattern) {
        return "\\Q" + pattern.replace("\\E", "").replace("*", "\\E[^/]*\\Q").replace("?", "\\E[^/]\\Q") + "\\E";
    }

    /// Returns an image name without the trailing tag or digest.
    private static String repository(String name) {
        return name.replaceFirst("@.*|:[^:/]*$", "");
    }
}
