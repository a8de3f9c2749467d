package io.panal.cli.table;

import io.panal.api.template.Row;
import io.panal.api.template.TemplateFailure;
import io.panal.cli.template.FormatTemplates;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Defines the output of a list command: the default table, and the placeholders for `--format`.
///
/// @param kind the Go type name in the error for an unknown placeholder, such as `*node.nodeContext`
/// @param table the default format, such as `table {{.ID}}\t{{.Name}}`, with real tabs
/// @param headers the column headers by placeholder
public record ListKind(String kind, String table, Map<String, String> headers) {
    /// The `--format` prefix that selects aligned columns with headers.
    private static final String TABLE = "table";

    /// Renders rows as text, ending every line with a line feed.
    ///
    /// @param format the value of `--format`: empty or `table`, `table TEMPLATE`, `json`, or `TEMPLATE`
    /// @param rows the values by placeholder, in output order
    /// @throws TemplateFailure if the template is invalid, or uses an unknown placeholder
    public String render(String format, List<? extends Map<String, @Nullable Object>> rows) {
        boolean isTable = format.isEmpty() || format.startsWith(TABLE);
        var template = FormatTemplates.parse(templateText(format));
        var out = new StringBuilder();
        for (Map<String, @Nullable Object> row : rows) {
            out.append(template.render(new Row(kind, row))).append('\n');
        }
        if (!isTable) {
            return out.toString();
        }
        Map<String, @Nullable Object> titles = Map.copyOf(headers);
        return Columns.align(template.renderHeader(new Row(kind, titles)) + "\n" + out);
    }

    /// Converts a `--format` value to the Go template for one row, resolving `table`, `json` and escape sequences.
    private String templateText(String format) {
        String text = format.isEmpty() || format.equals(TABLE) ? table : format;
        text = text.startsWith(TABLE) ? text.substring(TABLE.length()).strip() : text;
        return text.equals("json") ? "{{json .}}" : text.replace("\\t", "\t").replace("\\n", "\n");
    }
}
