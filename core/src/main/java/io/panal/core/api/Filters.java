package io.panal.core.api;

import io.panal.core.codec.Codec;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.NullNode;

/// The parameter `filters`: an object matches if it matches one of the values for each key.
///
/// @param values the values, in the order of the request; a missing key matches every object
public record Filters(Map<String, List<String>> values) {
    private static final int SIMPLE_QUANTIFIERS_MAX = 2;

    /// Matches every object.
    public static final Filters NONE = new Filters(new TreeMap<>());

    /// Copies the values.
    public Filters {
        values = new TreeMap<>(values);
    }

    /// Reads `{"name": {"web": true}}`, or `{"name": ["web"]}` from old clients.
    ///
    /// @throws ApiRefusal if the text is not JSON, or contains a key that is not accepted
    public static Filters of(Query query, List<String> accepted) {
        Filters filters = of(query);
        for (String key : filters.values().keySet()) {
            if (!accepted.contains(key)) {
                throw new ApiRefusal(400, "invalid filter '%s'".formatted(key));
            }
        }
        return filters;
    }

    /// Reads filters with any keys, for requests in which Docker passes over those that it does not know.
    ///
    /// @throws ApiRefusal if the text is not JSON
    public static Filters of(Query query) {
        String text = query.text("filters");
        if (text.isBlank()) {
            return NONE;
        }
        Map<String, List<String>> values = new TreeMap<>();
        for (Map.Entry<String, JsonNode> entry : parseJson(text).properties()) {
            values.put(entry.getKey(), enabledValues(entry.getValue()));
        }
        return new Filters(values);
    }

    /// The error message gives no details, as in Docker.
    private static JsonNode parseJson(String text) {
        JsonNode parsed = SyntaxErrors.find(text).isPresent()
                ? NullNode.getInstance()
                : Codec.JSON.parse(text.getBytes(StandardCharsets.UTF_8));
        if (!parsed.isObject() || !parsed.valueStream().allMatch(Filters::isFlagsOrList)) {
            throw new ApiRefusal(400, "invalid filter");
        }
        return parsed;
    }

    private static boolean isFlagsOrList(JsonNode requested) {
        return requested.isNull()
                || (requested.isObject() && requested.valueStream().allMatch(JsonNode::isBoolean))
                || (requested.isArray() && requested.valueStream().allMatch(JsonNode::isString));
    }

    private static List<String> enabledValues(JsonNode node) {
        List<String> requested = new ArrayList<>();
        if (node.isArray()) {
            node.forEach(value -> requested.add(value.asString()));
        }
        for (Map.Entry<String, JsonNode> entry : node.properties()) {
            if (entry.getValue().asBoolean()) {
                requested.add(entry.getKey());
            }
        }
        return requested;
    }

    /// The values of a key; none if the key is missing.
    public List<String> all(String key) {
        return values.getOrDefault(key, List.of());
    }

    /// The value of a key that is true or false; empty if the key is missing.
    ///
    /// @throws ApiRefusal if it is neither, or both
    public Optional<Boolean> flag(String key) {
        boolean isTrue = all(key).contains("true") || all(key).contains("1");
        boolean isFalse = all(key).contains("false") || all(key).contains("0");
        if (!all(key).isEmpty() && isTrue == isFalse) {
            throw new ApiRefusal(400, "invalid filter '%s=[%s]'".formatted(key, String.join(" ", all(key))));
        }
        return all(key).isEmpty() ? Optional.empty() : Optional.of(isTrue);
    }

    /// Whether one of the key's values equals `text`.
    public boolean matchesExactly(String key, String text) {
        return all(key).isEmpty() || all(key).contains(text);
    }

    /// Whether `text` begins with one of the key's values, as swarmkit compares ids and names.
    public boolean matchesPrefix(String key, String text) {
        return all(key).isEmpty() || all(key).stream().anyMatch(text::startsWith);
    }

    /// Whether one of the key's values, a regular expression, matches a part of `text`. An invalid expression is
    /// compared as plain text.
    public boolean matchesPattern(String key, String text) {
        return all(key).isEmpty()
                || all(key).stream().anyMatch(requested -> requested.equals(text) || containsMatch(requested, text));
    }

    /// Returns whether the filters that [#matchesPattern] reads take little time on any name: they have no groups
    /// or counted repetitions, and few other quantifiers.
    public boolean hasOnlySimplePatterns() {
        String patterns = String.join("", all("name")) + String.join("", all("id"));
        return !patterns.contains("(")
                && !patterns.contains("{")
                && patterns.chars().filter(letter -> "*+?".indexOf(letter) >= 0).count() <= SIMPLE_QUANTIFIERS_MAX;
    }

    private static boolean containsMatch(String pattern, String text) {
        try {
            return Pattern.compile(pattern).matcher(text).find();
        } catch (PatternSyntaxException _) {
            return false;
        }
    }

    /// Whether the labels contain all of the key's values, `name` or `name=value`.
    public boolean matchesLabels(String key, Map<String, String> labels) {
        return all(key).stream().allMatch(requested -> {
            int equals = requested.indexOf('=');
            String name = equals < 0 ? requested : requested.substring(0, equals);
            return labels.containsKey(name)
                    && (equals < 0 || requested.substring(equals + 1).equals(labels.get(name)));
        });
    }
}
