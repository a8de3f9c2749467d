package io.panal.cli.shown;

import io.panal.core.template.TemplateFunction;
import java.util.Map;
import java.util.TreeMap;

/// Labels in lists.
public final class LabelColumn {
    private LabelColumn() {}

    /// `a=b,c=d`, ordered by name.
    public static String format(Map<String, String> labels) {
        var out = new StringBuilder();
        new TreeMap<>(labels)
                .forEach((name, value) -> out.append(out.isEmpty() ? "" : ",")
                        .append(name)
                        .append('=')
                        .append(value));
        return out.toString();
    }

    /// The placeholder `.Label "name"`.
    public static TemplateFunction lookup(Map<String, String> labels) {
        return arguments -> arguments.isEmpty() ? "" : labels.getOrDefault(String.valueOf(arguments.getFirst()), "");
    }
}
