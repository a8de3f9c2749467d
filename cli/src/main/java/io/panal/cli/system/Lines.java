package io.panal.cli.system;

import io.panal.client.json.JsonObject;
import org.jspecify.annotations.Nullable;

/// Builds a text line by line.
final class Lines {
    private final StringBuilder out = new StringBuilder();

    void add(String line) {
        out.append(line).append('\n');
    }

    /// Adds a name and its value.
    void add(String name, @Nullable Object value) {
        add(name + " " + (value == null ? "" : value));
    }

    /// Adds a name and its value, unless the value is empty.
    void addIfPresent(String name, JsonObject holder, String path) {
        Object value = holder.at(path);
        if (value != null && !value.equals("")) {
            add(name, value);
        }
    }

    String text() {
        return out.toString();
    }
}
