package io.panal.cli.service;

import java.util.ArrayList;
import java.util.List;

/// Splits one line of comma-separated values, for `--mount` and similar options. A field may be in double quotes.
final class CsvFields {
    private CsvFields() {}

    /// Splits a line at commas, honouring CSV double quotes.
    static List<String> of(String line) {
        List<String> fields = new ArrayList<>();
        var field = new StringBuilder();
        boolean quoted = false;
        for (int i = 0; i < line.length(); i++) {
            char c = line.charAt(i);
            if (c == '"' && quoted && i + 1 < line.length() && line.charAt(i + 1) == '"') {
                field.append('"');
                i++;
            } else if (c == '"' && (quoted || field.isEmpty())) {
                quoted = !quoted;
            } else if (c == ',' && !quoted) {
                fields.add(field.toString());
                field.setLength(0);
            } else {
                field.append(c);
            }
        }
        fields.add(field.toString());
        return fields;
    }
}
