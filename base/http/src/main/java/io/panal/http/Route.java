package io.panal.http;

import io.panal.api.request.Query;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Maps an HTTP method and a path pattern to an [Endpoint].
///
/// @param method the HTTP method in capital letters
/// @param segments the pattern: literal text, `{name}` for one segment, or `{name...}` for one or more (an image
///     name contains slashes)
/// @param endpoint the handler of matching requests
record Route(String method, List<String> segments, Endpoint endpoint) {
    Route {
        segments = List.copyOf(segments);
    }

    /// Creates an HTTP route from a path pattern such as `/services/{id}`.
    static Route of(String method, String pattern, Endpoint endpoint) {
        return new Route(method, segments(pattern), endpoint);
    }

    /// Splits a URL path at slashes, ignoring the leading slash.
    static List<String> segments(String path) {
        return List.of((path.startsWith("/") ? path.substring(1) : path).split("/", -1));
    }

    /// Matches the segments of a request path against the pattern, and returns the decoded path variables; empty
    /// if the path does not match.
    Optional<Map<String, String>> match(List<String> path) {
        Map<String, String> names = new LinkedHashMap<>();
        int extra = path.size() - segments.size();
        int at = 0;
        for (String segment : segments) {
            int taken = segment.endsWith("...}") ? 1 + extra : 1;
            if (taken < 1 || at + taken > path.size()) {
                return Optional.empty();
            }
            String text = String.join(
                    "/",
                    path.subList(at, at + taken).stream().map(Query::decode).toList());
            if (segment.startsWith("{")) {
                if (text.isEmpty()) {
                    return Optional.empty();
                }
                names.put(segment.substring(1, segment.length() - (segment.endsWith("...}") ? 4 : 1)), text);
            } else if (!segment.equals(text)) {
                return Optional.empty();
            }
            at += taken;
        }
        return at == path.size() ? Optional.of(names) : Optional.empty();
    }

    @Override
    public String toString() {
        return method + " /" + String.join("/", segments);
    }
}
