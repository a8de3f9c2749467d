package io.panal.client.engine;

import io.panal.client.json.Json;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// A path with parameters, ordered by name.
public final class RequestPath {
    private final StringBuilder path;
    private final TreeMap<String, String> parameters = new TreeMap<>();

    private RequestPath(String path) {
        this.path = new StringBuilder(path);
    }

    /// A path whose parts need no escaping.
    public static RequestPath of(String path) {
        return new RequestPath(path);
    }

    /// A path that ends with a name from the user.
    public static RequestPath of(String path, String name) {
        return of(path, name, "");
    }

    /// A path with a name from the user in the middle, such as `/nodes/`, name, `/update`.
    public static RequestPath of(String path, String name, String rest) {
        return new RequestPath(path + segment(name) + rest);
    }

    /// Escapes like Go's url package: a reference such as `registry:5000/web:1` stays readable.
    private static String segment(String name) {
        var out = new StringBuilder();
        for (byte b : name.getBytes(StandardCharsets.UTF_8)) {
            char c = (char) (b & 0xff);
            boolean plain = c < 128 && (Character.isLetterOrDigit(c) || "-_.~/:@$&+=,;!*'()".indexOf(c) >= 0);
            if (plain) {
                out.append(c);
            } else {
                out.append('%').append(Character.toUpperCase(Character.forDigit(c >> 4, 16)));
                out.append(Character.toUpperCase(Character.forDigit(c & 15, 16)));
            }
        }
        return out.toString();
    }

    public RequestPath with(String name, Object value) {
        parameters.put(name, String.valueOf(value));
        return this;
    }

    /// Adds `filters` in the API's format, unless there are none.
    public RequestPath filters(Map<String, ? extends Iterable<String>> filters) {
        var all = new TreeMap<String, Map<String, Boolean>>();
        filters.forEach((name, values) -> {
            var set = new TreeMap<String, Boolean>();
            for (String value : values) {
                set.put(value, true);
            }
            all.put(name, set);
        });
        return all.isEmpty() ? this : with("filters", Json.compact(all));
    }

    /// Adds one filter with one value.
    public RequestPath filter(String name, String value) {
        return filters(Map.of(name, List.of(value)));
    }

    @Override
    public String toString() {
        char separator = '?';
        var out = new StringBuilder(path);
        for (Map.Entry<String, String> parameter : parameters.entrySet()) {
            out.append(separator).append(parameter.getKey()).append('=');
            out.append(URLEncoder.encode(parameter.getValue(), StandardCharsets.UTF_8));
            separator = '&';
        }
        return out.toString();
    }
}
