package io.panal.cli.format;

import io.panal.api.template.TemplateFunction;
import java.util.Map;
import java.util.TreeMap;

/// Formats labels for the tables and templates of list commands.
public final class LabelColumn {
    private LabelColumn() {}

    /// Formats labels as `a=b,c=d`, sorted by name.
    public static String format(Map<String, String> labels) {
        var out = new StringBuilder();
        new TreeMap<>(labels)
                .forEach((name, value) -> out.append(out.isEmpty() ? "" : ",")
                        .append(name)
                        .append('=')
                        .append(value));
        return out.toString();
    }

    /// Returns the template function behind `.Label "name"`, which yields a label's value or an empty string.
    public static TemplateFunction lookup(Map<String, String> labels) {
        return arguments -> arguments.isEmpty() ? "" : labels.getOrDefault(String.valueOf(arguments.getFirst()), "");
    }
}
