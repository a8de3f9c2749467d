package io.panal.core.api;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/// A request's query parameters, in their order.
///
/// @param parameters the values of each name, in order; a name without `=` has the empty value
public record Query(Map<String, List<String>> parameters) {
    private static final List<String> FALSE_WORDS = List.of("", "0", "no", "false", "none");

    /// Copies the parameters.
    public Query {
        Map<String, List<String>> copy = new LinkedHashMap<>();
        parameters.forEach((name, values) -> copy.put(name, List.copyOf(values)));
        parameters = Collections.unmodifiableMap(copy);
    }

    /// Reads the part of a request's target after `?`. Keeps invalid escapes as they are.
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

    /// The first value of `name`, which may be empty.
    public Optional<String> first(String name) {
        return all(name).stream().findFirst();
    }

    /// The first value of `name`; empty if it is missing.
    public String text(String name) {
        return first(name).orElse("");
    }

    /// All values of `name`, in order.
    public List<String> all(String name) {
        return parameters.getOrDefault(name, List.of());
    }

    /// Reads a flag like Docker: everything except an empty value, `0`, `no`, `false` and `none` is true.
    public boolean isSet(String name) {
        return !FALSE_WORDS.contains(text(name).trim().toLowerCase(Locale.ROOT));
    }

    /// Reads a flag with a default value.
    public boolean isSet(String name, boolean defaultValue) {
        return parameters.containsKey(name) ? isSet(name) : defaultValue;
    }

    /// Decodes percent escapes, which represent UTF-8 bytes.
    public static String decode(String text) {
        return text.indexOf('%') < 0 ? text : new String(decodeBytes(text), StandardCharsets.UTF_8);
    }

    /// Decodes percent escapes, which may represent any bytes.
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
