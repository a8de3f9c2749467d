package io.panal.client.engine;

import io.panal.client.json.Json;
import io.panal.core.access.Operation;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// A path with parameters, ordered by name.
public final class RequestPath {
    private final Operation operation;
    private final String object;
    private final TreeMap<String, String> parameters = new TreeMap<>();

    private RequestPath(Operation operation, String object) {
        this.operation = operation;
        this.object = object;
    }

    public static RequestPath of(Operation operation) {
        return of(operation, "");
    }

    /// @param object a name or an id, which may come from the user
    public static RequestPath of(Operation operation, String object) {
        return new RequestPath(operation, object);
    }

    public Operation operation() {
        return operation;
    }

    /// Escapes like Go's url package: a reference such as `registry:5000/web:1` stays readable.
    private static String escapeSegment(String name) {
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
        var out = new StringBuilder(operation.path(escapeSegment(object)));
        for (Map.Entry<String, String> parameter : parameters.entrySet()) {
            out.append(separator).append(parameter.getKey()).append('=');
            out.append(URLEncoder.encode(parameter.getValue(), StandardCharsets.UTF_8));
            separator = '&';
        }
        return out.toString();
    }
}
