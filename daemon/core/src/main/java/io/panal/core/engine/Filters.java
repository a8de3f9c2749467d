package io.panal.core.engine;

import io.panal.api.codec.Codec;
import io.panal.api.request.ApiRefusal;
import io.panal.api.request.Query;
import io.panal.api.request.SyntaxErrors;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.NullNode;

/// The parsed `filters` query parameter of a list request. An object passes if, for each key, the object matches
/// any of the values.
///
/// @param values the values by key, in request order; a missing key matches every object
public record Filters(Map<String, List<String>> values) {
    /// The number of regex quantifiers up to which name and ID filters count as cheap to evaluate.
    private static final int SIMPLE_QUANTIFIERS_MAX = 2;

    /// The empty filter, which matches every object.
    public static final Filters NONE = new Filters(new TreeMap<>());

    /// Stores a copy of the map, sorted by key.
    public Filters {
        values = new TreeMap<>(values);
    }

    /// Parses the `filters` parameter: `{"name": {"web": true}}`, or `{"name": ["web"]}` from old clients.
    ///
    /// @throws ApiRefusal if the value is not JSON, or contains a key that is not accepted
    public static Filters of(Query query, List<String> accepted) {
        Filters filters = of(query);
        for (String key : filters.values().keySet()) {
            if (!accepted.contains(key)) {
                throw new ApiRefusal(400, "invalid filter '%s'".formatted(key));
            }
        }
        return filters;
    }

    /// Parses the `filters` parameter without restricting the keys, for routes on which Docker ignores unknown
    /// keys.
    ///
    /// @throws ApiRefusal if the value is not JSON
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

    /// Parses the filters' JSON and validates the structure. As in Docker, the error message gives no details.
    private static JsonNode parseJson(String text) {
        JsonNode parsed = SyntaxErrors.find(text).isPresent()
                ? NullNode.getInstance()
                : Codec.JSON.parse(text.getBytes(StandardCharsets.UTF_8));
        if (!parsed.isObject() || !parsed.valueStream().allMatch(Filters::isFlagsOrList)) {
            throw new ApiRefusal(400, "invalid filter");
        }
        return parsed;
    }

    /// Returns whether a filter's JSON value has a valid form: null, a map of booleans, or a list of strings.
    private static boolean isFlagsOrList(JsonNode requested) {
        return requested.isNull()
                || (requested.isObject() && requested.valueStream().allMatch(JsonNode::isBoolean))
                || (requested.isArray() && requested.valueStream().allMatch(JsonNode::isString));
    }

    /// Returns a filter's values: the elements of an array, or the keys of an object whose values are true.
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

    /// Returns the requested values for a filter key; an empty list if the key is absent.
    public List<String> all(String key) {
        return values.getOrDefault(key, List.of());
    }

    /// Returns the value of a boolean filter; empty if the key is absent.
    ///
    /// @throws ApiRefusal if the values include neither true nor false, or both
    public Optional<Boolean> flag(String key) {
        boolean isTrue = all(key).contains("true") || all(key).contains("1");
        boolean isFalse = all(key).contains("false") || all(key).contains("0");
        if (!all(key).isEmpty() && isTrue == isFalse) {
            throw new ApiRefusal(400, "invalid filter '%s=[%s]'".formatted(key, String.join(" ", all(key))));
        }
        return all(key).isEmpty() ? Optional.empty() : Optional.of(isTrue);
    }

    /// Returns whether `text` equals any value of the filter key, or the key is absent.
    public boolean matchesExactly(String key, String text) {
        return all(key).isEmpty() || all(key).contains(text);
    }

    /// Returns whether `text` begins with any value of the filter key, as swarmkit matches IDs and names; true if
    /// the key is absent.
    public boolean matchesPrefix(String key, String text) {
        return all(key).isEmpty() || all(key).stream().anyMatch(text::startsWith);
    }

    /// Returns whether `text` contains any value of the filter key, in any case; true if the key is absent.
    public boolean matchesPart(String key, String text) {
        return all(key).isEmpty()
                || all(key).stream()
                        .anyMatch(part -> text.toLowerCase(Locale.ROOT).contains(part.toLowerCase(Locale.ROOT)));
    }

    /// Returns whether any value of the filter key, as a regular expression, matches part of `text`; true if the
    /// key is absent. An invalid expression is compared literally.
    public boolean matchesPattern(String key, String text) {
        return all(key).isEmpty()
                || all(key).stream().anyMatch(requested -> requested.equals(text) || containsMatch(requested, text));
    }

    /// Returns whether the `name` and `id` filters are cheap for [#matchesPattern] to evaluate on any name: no
    /// groups, no counted repetitions, and few other quantifiers.
    public boolean hasOnlySimplePatterns() {
        String patterns = String.join("", all("name")) + String.join("", all("id"));
        return !patterns.contains("(")
                && !patterns.contains("{")
                && patterns.chars().filter(letter -> "*+?".indexOf(letter) >= 0).count() <= SIMPLE_QUANTIFIERS_MAX;
    }

    /// Returns whether a regular expression matches any part of a string; false if the expression is invalid.
    private static boolean containsMatch(String pattern, String text) {
        try {
            return Pattern.compile(pattern).matcher(text).find();
        } catch (PatternSyntaxException _) {
            return false;
        }
    }

    /// Returns whether the labels satisfy all values of the filter key, each written as `name` or `name=value`.
    public boolean matchesLabels(String key, Map<String, String> labels) {
        return all(key).stream().allMatch(requested -> {
            int equals = requested.indexOf('=');
            String name = equals < 0 ? requested : requested.substring(0, equals);
            return labels.containsKey(name)
                    && (equals < 0 || requested.substring(equals + 1).equals(labels.get(name)));
        });
    }
}
