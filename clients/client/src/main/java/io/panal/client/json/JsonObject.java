package io.panal.client.json;

import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A mutable JSON object whose accessors take dotted paths and return defaults for missing fields.
///
/// The classes of `io.panal.client.view` name the fields of the API's objects, and share the data.
public class JsonObject {
    private final Map<String, @Nullable Object> map;

    /// Wraps a map of fields without copying; changes write through.
    public JsonObject(Map<String, @Nullable Object> map) {
        this.map = map;
    }

    /// Returns the backing map of fields, in order.
    public final Map<String, @Nullable Object> map() {
        return map;
    }

    /// Returns a new, mutable list with a view of each object.
    protected static <T> List<T> wrapAll(List<JsonObject> objects, Function<JsonObject, T> view) {
        var views = new ArrayList<T>(objects.size());
        for (JsonObject object : objects) {
            views.add(view.apply(object));
        }
        return views;
    }

    /// Returns a new, mutable object without fields.
    public static JsonObject empty() {
        return new JsonObject(new LinkedHashMap<>());
    }

    /// Wraps a map without copying; returns a new empty object for any other value.
    public static JsonObject of(@Nullable Object value) {
        return value instanceof Map<?, ?> map ? new JsonObject(castMap(map)) : empty();
    }

    @SuppressWarnings("unchecked")
    private static Map<String, @Nullable Object> castMap(Map<?, ?> map) {
        return (Map<String, @Nullable Object>) map;
    }

    /// Wraps each element of a list as an object; returns an empty list for any other value.
    public static List<JsonObject> list(@Nullable Object value) {
        var list = new ArrayList<JsonObject>();
        if (value instanceof List<?> elements) {
            for (Object element : elements) {
                list.add(of(element));
            }
        }
        return list;
    }

    /// Returns a deep copy that can be changed independently.
    public JsonObject copy() {
        return of(copy(map));
    }

    /// Returns a deep copy of a JSON map or list, or a scalar unchanged.
    private static @Nullable Object copy(@Nullable Object value) {
        return switch (value) {
            case Map<?, ?> members -> {
                var copy = new LinkedHashMap<String, @Nullable Object>();
                members.forEach((name, member) -> copy.put(String.valueOf(name), copy(member)));
                yield copy;
            }
            case List<?> elements -> {
                var copy = new ArrayList<@Nullable Object>(elements.size());
                elements.forEach(element -> copy.add(copy(element)));
                yield copy;
            }
            case null, default -> value;
        };
    }

    /// Returns the value at a dotted path such as `Spec.Mode.Replicated`; null if missing.
    public @Nullable Object at(String path) {
        Map<String, @Nullable Object> current = map;
        int from = 0;
        while (true) {
            int dot = path.indexOf('.', from);
            if (dot < 0) {
                return current.get(path.substring(from));
            }
            if (!(current.get(path.substring(from, dot)) instanceof Map<?, ?> next)) {
                return null;
            }
            current = castMap(next);
            from = dot + 1;
        }
    }

    /// Returns whether a dotted path has a non-null value.
    public boolean has(String path) {
        return at(path) != null;
    }

    /// Returns the nested object at a path, sharing the data. If missing, returns a new empty object that is not
    /// attached.
    public JsonObject tree(String path) {
        return of(at(path));
    }

    /// Returns the objects in the array at a path; empty if missing.
    public List<JsonObject> trees(String path) {
        return list(at(path));
    }

    /// Returns the string at a path; an empty string if missing or of another type.
    public String text(String path) {
        return at(path) instanceof String text ? text : "";
    }

    /// Returns the number at a path as a `long`; zero if missing.
    public long number(String path) {
        return at(path) instanceof Number number ? number.longValue() : 0;
    }

    /// Returns the time at a path; the epoch if it is missing.
    public Instant time(String path) {
        String text = text(path);
        return text.isEmpty() ? Instant.EPOCH : Instant.parse(text);
    }

    /// Returns the number at a path as a `double`; zero if missing.
    public double decimal(String path) {
        return at(path) instanceof Number number ? number.doubleValue() : 0;
    }

    /// Returns whether the value at a path is the boolean `true`; false if missing.
    public boolean isTrue(String path) {
        return Boolean.TRUE.equals(at(path));
    }

    /// Returns the elements of the array at a path as strings; empty if missing.
    public List<String> texts(String path) {
        var texts = new ArrayList<String>();
        if (at(path) instanceof List<?> elements) {
            for (Object element : elements) {
                texts.add(String.valueOf(element));
            }
        }
        return texts;
    }

    /// Returns a copy of the object at a path as an ordered map of strings; empty if missing.
    public Map<String, String> strings(String path) {
        var strings = new LinkedHashMap<String, String>();
        for (Map.Entry<String, @Nullable Object> entry : tree(path).map.entrySet()) {
            strings.put(entry.getKey(), String.valueOf(entry.getValue()));
        }
        return strings;
    }

    /// Sets a field of this object, and returns this object. The name is not a dotted path.
    public JsonObject put(String name, @Nullable Object value) {
        map.put(name, value instanceof JsonObject tree ? tree.map : value);
        return this;
    }

    /// Returns the nested object at a path, creating and attaching any missing objects.
    public JsonObject make(String path) {
        JsonObject current = this;
        for (String name : path.split("\\.", -1)) {
            if (!(current.map.get(name) instanceof Map)) {
                current.map.put(name, new LinkedHashMap<String, @Nullable Object>());
            }
            current = of(current.map.get(name));
        }
        return current;
    }

    @Override
    public final boolean equals(@Nullable Object other) {
        return other instanceof JsonObject object && map.equals(object.map);
    }

    @Override
    public final int hashCode() {
        return map.hashCode();
    }

    @Override
    public final String toString() {
        return map.toString();
    }
}
