package io.panal.cli.template;

import static io.panal.api.template.Functions.intArgument;
import static io.panal.api.template.Functions.singleArgument;
import static io.panal.api.template.Functions.stringArgument;

import io.panal.api.template.GoTemplate;
import io.panal.api.template.GoText;
import io.panal.api.template.Missing;
import io.panal.api.template.Row;
import io.panal.api.template.TemplateFailure;
import io.panal.api.template.TemplateFunction;
import io.panal.client.json.Json;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.StringJoiner;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Parses Go templates with the extra functions of the docker client, such as `json` and `join`.
public final class FormatTemplates {
    /// The docker client's extra template functions, such as `json` and `join`, by name.
    private static final Map<String, TemplateFunction> FUNCTIONS = functions();

    private FormatTemplates() {}

    /// Parses the template of a `--format` option.
    ///
    /// @throws TemplateFailure with Go's message if the template is invalid
    public static GoTemplate parse(String text) {
        return GoTemplate.parse(text, FUNCTIONS);
    }

    /// Builds the table of the docker client's extra template functions, by name.
    private static Map<String, TemplateFunction> functions() {
        Map<String, TemplateFunction> functions = new TreeMap<>();
        for (String name :
                List.of("json", "prettyjson", "split", "join", "title", "lower", "upper", "pad", "truncate")) {
            functions.put(name, (List<@Nullable Object> arguments) -> callDockerFunction(name, arguments));
        }
        return functions;
    }

    /// Evaluates one of the docker client's extra template functions, such as `json` or `upper`.
    private static @Nullable Object callDockerFunction(String name, List<@Nullable Object> arguments) {
        return switch (name) {
            case "json" -> json(singleArgument(name, arguments));
            // These are docker-machine's.
            case "prettyjson" -> Json.prettyPrint(toJsonValue(singleArgument(name, arguments)), "    ");
            case "split" -> split(stringArgument(arguments, 0), stringArgument(arguments, 1));
            case "join" -> join(arguments);
            case "title" -> title(stringArgument(arguments, 0));
            case "lower" -> stringArgument(arguments, 0).toLowerCase(Locale.ROOT);
            case "upper" -> stringArgument(arguments, 0).toUpperCase(Locale.ROOT);
            case "pad" -> pad(stringArgument(arguments, 0), intArgument(arguments, 1), intArgument(arguments, 2));
            default -> truncate(stringArgument(arguments, 0), intArgument(arguments, 1));
        };
    }

    /// Implements the template function `json`. HTML characters are escaped in a list row, but not in other
    /// values.
    private static String json(@Nullable Object value) {
        return value instanceof Row row && !row.isObject()
                ? Json.compact(toJsonValue(row))
                : Json.plain(toJsonValue(value));
    }

    /// Prepares a template value for JSON serialization: a row becomes a map, and a missing value becomes null.
    private static @Nullable Object toJsonValue(@Nullable Object value) {
        if (value instanceof Row row) {
            return toJsonValue(row);
        }
        return value == Missing.VALUE ? null : value;
    }

    /// Returns a row's values without the template functions, in docker's field order.
    private static Map<String, @Nullable Object> toJsonValue(Row row) {
        Map<String, @Nullable Object> plain = row.isObject() ? new LinkedHashMap<>() : new TreeMap<>();
        for (Map.Entry<String, @Nullable Object> field : row.fields().entrySet()) {
            if (!(field.getValue() instanceof TemplateFunction)) {
                plain.put(field.getKey(), field.getValue());
            }
        }
        return plain;
    }

    /// Implements the template function `split`. An empty separator splits into single characters.
    private static List<String> split(String text, String separator) {
        var parts = new ArrayList<String>();
        if (separator.isEmpty()) {
            text.codePoints().forEach(point -> parts.add(Character.toString(point)));
            return parts;
        }
        int at = 0;
        while (true) {
            int next = text.indexOf(separator, at);
            if (next < 0) {
                parts.add(text.substring(at));
                return parts;
            }
            parts.add(text.substring(at, next));
            at = next + separator.length();
        }
    }

    /// Implements the template function `join`, whose arguments are a list and a separator.
    private static String join(List<@Nullable Object> arguments) {
        if (!(arguments.getFirst() instanceof List<?> list)) {
            throw TemplateFailure.executionError(
                    "error calling join: expected a list; got " + GoText.typeOf(arguments.getFirst()));
        }
        var out = new StringJoiner(stringArgument(arguments, 1));
        for (Object element : list) {
            out.add(GoText.format(element));
        }
        return out.toString();
    }

    /// Implements the template function `title`, which capitalizes each word.
    private static String title(String text) {
        var out = new StringBuilder(text);
        boolean start = true;
        for (int i = 0; i < out.length(); i++) {
            char c = out.charAt(i);
            if (start) {
                out.setCharAt(i, Character.toTitleCase(c));
            }
            start = !Character.isLetterOrDigit(c) && c != '_' && c != '\'';
        }
        return out.toString();
    }

    /// Implements the template function `pad`, which adds spaces around a non-empty string.
    private static String pad(String text, int before, int after) {
        return text.isEmpty() ? text : " ".repeat(before) + text + " ".repeat(after);
    }

    private static String truncate(String text, int length) {
        return text.codePointCount(0, text.length()) <= length
                ? text
                : text.substring(0, text.offsetByCodePoints(0, length));
    }
}
