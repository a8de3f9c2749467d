package io.panal.cli.system;

import io.panal.client.json.JsonObject;
import org.jspecify.annotations.Nullable;

/// Builds a text line by line.
final class Lines {
    /// The lines added so far, each ending with a line feed.
    private final StringBuilder out = new StringBuilder();

    void add(String line) {
        out.append(line).append('\n');
    }

    /// Appends a line with a name and a value, separated by a space.
    void add(String name, @Nullable Object value) {
        add(name + " " + (value == null ? "" : value));
    }

    /// Appends a line with a name and the value at a JSON path, unless the value is missing or empty.
    void addIfPresent(String name, JsonObject holder, String path) {
        Object value = holder.at(path);
        if (value != null && !value.equals("")) {
            add(name, value);
        }
    }

    /// Returns all added lines as one string.
    String text() {
        return out.toString();
    }
}
