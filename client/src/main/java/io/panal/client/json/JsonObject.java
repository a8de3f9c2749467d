package io.panal.client.json;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A JSON object with accessors that return defaults for missing parts.
///
/// @param map its members in order; changing it changes the object
public record JsonObject(Map<String, @Nullable Object> map) {
    /// An empty object.
    public static JsonObject empty() {
        return new JsonObject(new LinkedHashMap<>());
    }

    /// The value as an object; an empty one if it is not an object.
    public static JsonObject of(@Nullable Object value) {
        return value instanceof Map<?, ?> map ? new JsonObject(castMap(map)) : empty();
    }

    @SuppressWarnings("unchecked")
    private static Map<String, @Nullable Object> castMap(Map<?, ?> map) {
        return (Map<String, @Nullable Object>) map;
    }

    /// The objects in a list; empty if the value is not a list.
    public static List<JsonObject> list(@Nullable Object value) {
        var list = new ArrayList<JsonObject>();
        if (value instanceof List<?> elements) {
            for (Object element : elements) {
                list.add(of(element));
            }
        }
        return list;
    }

    /// The same members, which may be changed apart from these.
    public JsonObject copy() {
        return of(copy(map));
    }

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

    /// The member at a path such as `Spec.Mode.Replicated`.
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

    public boolean has(String path) {
        return at(path) != null;
    }

    /// The object at a path; a new, separate one if it is missing.
    public JsonObject tree(String path) {
        return of(at(path));
    }

    /// The list of objects at a path.
    public List<JsonObject> trees(String path) {
        return list(at(path));
    }

    /// The text at a path; empty if it is missing.
    public String text(String path) {
        return at(path) instanceof String text ? text : "";
    }

    /// The whole number at a path; zero if it is missing.
    public long number(String path) {
        return at(path) instanceof Number number ? number.longValue() : 0;
    }

    /// The number at a path; zero if it is missing.
    public double decimal(String path) {
        return at(path) instanceof Number number ? number.doubleValue() : 0;
    }

    public boolean isTrue(String path) {
        return Boolean.TRUE.equals(at(path));
    }

    /// The texts in the list at a path.
    public List<String> texts(String path) {
        var texts = new ArrayList<String>();
        if (at(path) instanceof List<?> elements) {
            for (Object element : elements) {
                texts.add(String.valueOf(element));
            }
        }
        return texts;
    }

    /// The text members of the object at a path, in order.
    public Map<String, String> strings(String path) {
        var strings = new LinkedHashMap<String, String>();
        for (Map.Entry<String, @Nullable Object> entry : tree(path).map.entrySet()) {
            strings.put(entry.getKey(), String.valueOf(entry.getValue()));
        }
        return strings;
    }

    /// Sets a member.
    public JsonObject put(String name, @Nullable Object value) {
        map.put(name, value instanceof JsonObject tree ? tree.map : value);
        return this;
    }

    /// The object at a path, created if it is missing.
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
}
