package io.panal.api.request;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/// A request's query parameters, in request order.
///
/// @param parameters the values for each name; a name without `=` has an empty string as value
public record Query(Map<String, List<String>> parameters) {
    /// The query parameter values that Docker treats as false.
    private static final List<String> FALSE_WORDS = List.of("", "0", "no", "false", "none");

    /// Stores a deep, immutable copy of the parameters.
    public Query {
        Map<String, List<String>> copy = new LinkedHashMap<>();
        parameters.forEach((name, values) -> copy.put(name, List.copyOf(values)));
        parameters = Collections.unmodifiableMap(copy);
    }

    /// Parses a query string, the part of a URL after `?`. Invalid percent escapes are kept literally.
    public static Query parse(String text) {
        Map<String, List<String>> parameters = new LinkedHashMap<>();
        for (String pair : text.split("&", -1)) {
            if (!pair.isEmpty()) {
                int equals = pair.indexOf('=');
                String name = equals < 0 ? pair : pair.substring(0, equals);
                String value = equals < 0 ? "" : pair.substring(equals + 1);
                parameters
                        .computeIfAbsent(decode(name.replace('+', ' ')), _ -> new ArrayList<>())
                        .add(decode(value.replace('+', ' ')));
            }
        }
        return new Query(parameters);
    }

    /// Returns a parameter's first value, which may be an empty string; no result if the parameter is absent.
    public Optional<String> first(String name) {
        return all(name).stream().findFirst();
    }

    /// Returns a parameter's first value, or an empty string if the parameter is absent.
    public String text(String name) {
        return first(name).orElse("");
    }

    /// Returns all values of a repeated parameter, in request order.
    public List<String> all(String name) {
        return parameters.getOrDefault(name, List.of());
    }

    /// Parses a boolean parameter as Docker does: every value except empty, `0`, `no`, `false` and `none` is true.
    public boolean isSet(String name) {
        return !FALSE_WORDS.contains(text(name).trim().toLowerCase(Locale.ROOT));
    }

    /// Parses a boolean parameter, with a default for an absent parameter.
    public boolean isSet(String name, boolean defaultValue) {
        return parameters.containsKey(name) ? isSet(name) : defaultValue;
    }

    /// Decodes a percent-encoded string as UTF-8.
    public static String decode(String text) {
        return text.indexOf('%') < 0 ? text : new String(decodeBytes(text), StandardCharsets.UTF_8);
    }

    /// Decodes a percent-encoded string to raw bytes, which need not be valid UTF-8.
    public static byte[] decodeBytes(String text) {
        byte[] source = text.getBytes(StandardCharsets.UTF_8);
        byte[] target = new byte[source.length];
        int length = 0;
        for (int i = 0; i < source.length; i++) {
            int high = i + 2 < source.length && source[i] == '%' ? Character.digit(source[i + 1], 16) : -1;
            int low = high < 0 ? -1 : Character.digit(source[i + 2], 16);
            if (low < 0) {
                target[length++] = source[i];
            } else {
                target[length++] = (byte) (high * 16 + low);
                i += 2;
            }
        }
        return Arrays.copyOf(target, length);
    }
}
