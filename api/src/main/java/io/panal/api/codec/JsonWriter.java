package io.panal.api.codec;

import java.math.BigDecimal;
import java.util.Collection;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Serializes a tree of plain maps and lists, as read by [JsonTrees], with the formatting of Go's `encoding/json`.
/// An instance writes a single document.
public final class JsonWriter {
    /// The digits for Unicode escapes in JSON strings.
    private static final String HEXADECIMAL = "0123456789abcdef";

    /// The JSON written so far.
    private final StringBuilder out = new StringBuilder();
    /// The indentation per nesting level; empty for compact output.
    private final String indentation;
    /// Enables escaping of `<`, `>` and `&` in strings, as in Go's default.
    private final boolean escapesMarkup;
    /// The number of currently open objects and arrays, which sets the indentation.
    private int depth;

    /// Creates a writer for a single document.
    ///
    /// @param indentation the indentation per level; empty for compact output
    /// @param escapesMarkup whether `<`, `>` and `&` are escaped
    public JsonWriter(String indentation, boolean escapesMarkup) {
        this.indentation = indentation;
        this.escapesMarkup = escapesMarkup;
    }

    /// Returns the JSON for a value. Call only once per instance, because the output accumulates.
    public String write(@Nullable Object value) {
        writeValue(value);
        return out.toString();
    }

    /// Appends a map, collection, scalar or null as JSON; any other object becomes a string.
    private void writeValue(@Nullable Object value) {
        if (value instanceof Map<?, ?> map) {
            writeObject(map);
            return;
        }
        if (value instanceof Collection<?> list) {
            writeArray(list);
            return;
        }
        if (value instanceof Double number) {
            out.append(formatDouble(number));
            return;
        }
        boolean plain = value == null || value instanceof Number || value instanceof Boolean;
        if (plain) {
            out.append(value);
        } else {
            writeString(String.valueOf(value));
        }
    }

    private void writeObject(Map<?, ?> map) {
        if (map.isEmpty()) {
            out.append("{}");
            return;
        }
        out.append('{');
        depth++;
        boolean first = true;
        for (Map.Entry<?, ?> entry : map.entrySet()) {
            writeSeparator(first);
            first = false;
            writeString(String.valueOf(entry.getKey()));
            out.append(indentation.isEmpty() ? ":" : ": ");
            writeValue(entry.getValue());
        }
        depth--;
        writeLineBreak();
        out.append('}');
    }

    private void writeArray(Collection<?> list) {
        if (list.isEmpty()) {
            out.append("[]");
            return;
        }
        out.append('[');
        depth++;
        boolean first = true;
        for (Object element : list) {
            writeSeparator(first);
            first = false;
            writeValue(element);
        }
        depth--;
        writeLineBreak();
        out.append(']');
    }

    /// Starts an array element or object field: a comma unless first, then a line break if indenting.
    private void writeSeparator(boolean first) {
        if (!first) {
            out.append(',');
        }
        writeLineBreak();
    }

    /// Starts a new indented line; does nothing for compact output.
    private void writeLineBreak() {
        if (!indentation.isEmpty()) {
            out.append('\n').repeat(indentation, depth);
        }
    }

    /// Formats a number like Go's `encoding/json`, with an exponent only for very small or large values.
    private static String formatDouble(double number) {
        double size = Math.abs(number);
        if (size != 0 && (size < 1e-6 || size >= 1e21)) {
            return Double.toString(number)
                    .replace("E-", "e-")
                    .replace("E", "e+")
                    .replace(".0e", "e");
        }
        return new BigDecimal(Double.toString(number)).stripTrailingZeros().toPlainString();
    }

    private void writeString(String text) {
        out.append('"');
        for (int i = 0; i < text.length(); i++) {
            writeEscaped(text.charAt(i));
        }
        out.append('"');
    }

    /// Appends one character of a JSON string, escaped if necessary.
    private void writeEscaped(char c) {
        switch (c) {
            case '"' -> out.append("\\\"");
            case '\\' -> out.append("\\\\");
            case '\n' -> out.append("\\n");
            case '\r' -> out.append("\\r");
            case '\t' -> out.append("\\t");
            case '\b' -> out.append("\\b");
            case '\f' -> out.append("\\f");
            default -> {
                boolean markup = escapesMarkup && (c == '<' || c == '>' || c == '&');
                if (c >= ' ' && !markup && c != '\u2028' && c != '\u2029') {
                    out.append(c);
                } else {
                    out.append("\\u");
                    for (int shift = 12; shift >= 0; shift -= 4) {
                        out.append(HEXADECIMAL.charAt((c >> shift) & 15));
                    }
                }
            }
        }
    }
}
