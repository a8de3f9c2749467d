package io.panal.api.template;

import java.math.BigDecimal;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Implements Go's rules for formatting values, for truthiness and for type names.
public final class GoText {
    private GoText() {}

    /// Formats a value as the output of a template action; null becomes `<no value>`.
    static String formatForOutput(@Nullable Object value) {
        return value == null ? "<no value>" : format(value);
    }

    /// Formats a value like Go's `%v`.
    public static String format(@Nullable Object value) {
        if (value instanceof String text) {
            return text;
        }
        if (value == null) {
            return "<nil>";
        }
        if (value == Missing.VALUE) {
            return "<no value>";
        }
        if (value instanceof Double || value instanceof BigDecimal) {
            return formatFloat(((Number) value).doubleValue());
        }
        if (value instanceof Row row) {
            return formatMap(row.fields());
        }
        if (value instanceof Map<?, ?> map) {
            return formatMap(map);
        }
        return value instanceof List<?> list ? formatList(list) : value.toString();
    }

    /// Formats a map as Go does, such as `map[a:1 b:2]`.
    private static String formatMap(Map<?, ?> map) {
        var out = new StringBuilder("map[");
        for (Map.Entry<String, @Nullable Object> entry : sortByKey(map).entrySet()) {
            out.append(out.length() == 4 ? "" : " ").append(entry.getKey());
            out.append(':').append(format(entry.getValue()));
        }
        return out.append(']').toString();
    }

    /// Formats a list as Go does, such as `[a b]`.
    private static String formatList(List<?> list) {
        var out = new StringBuilder("[");
        for (Object element : list) {
            out.append(out.length() == 1 ? "" : " ").append(format(element));
        }
        return out.append(']').toString();
    }

    private static Map<String, @Nullable Object> sortByKey(Map<?, ?> map) {
        var sorted = new TreeMap<String, @Nullable Object>();
        map.forEach((key, value) -> sorted.put(String.valueOf(key), value));
        return sorted;
    }

    /// Formats a float like Go's `%v`: in the shortest form, with an exponent below 1e-4 and from 1e21.
    static String formatFloat(double value) {
        if (value == Math.rint(value) && Math.abs(value) < 1e15) {
            return Long.toString((long) value);
        }
        double size = Math.abs(value);
        if (size < 1e21 && size >= 1e-4) {
            return new BigDecimal(Double.toString(value)).toPlainString();
        }
        String text =
                Double.toString(value).replace("E-", "e-").replace("E", "e+").replace(".0e", "e");
        int exponent = text.length() - 2;
        return "+-".indexOf(text.charAt(exponent)) >= 0
                ? text.substring(0, exponent + 1) + "0" + text.substring(exponent + 1)
                : text;
    }

    /// Returns a value's truthiness in Go templates: false for nil, zero, false, and empty or missing values.
    static boolean isTrue(@Nullable Object value) {
        if (value instanceof Boolean truth) {
            return truth;
        }
        if (value instanceof String text) {
            return !text.isEmpty();
        }
        if (value instanceof Number number) {
            return number.doubleValue() != 0;
        }
        if (value instanceof Map<?, ?> map) {
            return !map.isEmpty();
        }
        return value instanceof List<?> list ? !list.isEmpty() : value != null && value != Missing.VALUE;
    }

    /// Returns the name of a value's Go type, for `%T` and error messages.
    public static String typeOf(@Nullable Object value) {
        return switch (value) {
            case null -> "nil";
            case String _ -> "string";
            case Boolean _ -> "bool";
            case Double _ -> "float64";
            case Number _ -> "int";
            case List<?> _ -> "[]interface {}";
            case Row row -> row.kind();
            default -> "map[string]interface {}";
        };
    }
}
