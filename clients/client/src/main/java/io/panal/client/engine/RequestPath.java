package io.panal.client.engine;

import io.panal.api.request.Operation;
import io.panal.client.json.Json;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// A mutable builder for the path and query of an Engine API request. Parameters are sorted by name.
public final class RequestPath {
    /// The Engine API endpoint, which supplies the path pattern.
    private final Operation operation;
    /// The unescaped name or ID to insert into the path; empty if the endpoint needs none.
    private final String object;
    /// The unencoded query parameters, sorted by name.
    private final TreeMap<String, String> parameters = new TreeMap<>();

    private RequestPath(Operation operation, String object) {
        this.operation = operation;
        this.object = object;
    }

    /// Returns the path of an operation that names no object.
    public static RequestPath of(Operation operation) {
        return of(operation, "");
    }

    /// Returns the path of an operation on one object.
    ///
    /// @param object a name or ID, which is escaped and so may come from the user
    public static RequestPath of(Operation operation, String object) {
        return new RequestPath(operation, object);
    }

    /// Returns the API operation that this path addresses.
    public Operation operation() {
        return operation;
    }

    /// Percent-encodes an object name like Go's url package, so that a reference such as `registry:5000/web:1`
    /// stays readable.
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

    /// Sets a query parameter in place, replacing any previous value, and returns this path.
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

    /// Sets the `filters` parameter to a single filter with a single value.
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
