package io.panal.machines.store;

import io.panal.api.codec.JsonTrees;
import io.panal.api.codec.JsonWriter;
import java.util.LinkedHashMap;
import java.util.Map;
import tools.jackson.core.JacksonException;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.json.JsonFactory;

/// Parses and formats the JSON files of machines, represented as the maps and lists of [JsonTrees].
public final class StoreJson {
    private static final JsonFactory FACTORY = new JsonFactory();

    private StoreJson() {}

    /// Builds a mutable JSON object from alternating field names and values, preserving the order.
    public static Map<String, Object> object(Object... namesAndValues) {
        var object = new LinkedHashMap<String, Object>();
        for (var i = 0; i < namesAndValues.length; i += 2) {
            object.put((String) namesAndValues[i], namesAndValues[i + 1]);
        }
        return object;
    }

    /// Parses a JSON object, omitting top-level fields that are null.
    ///
    /// @throws JsonUnreadable if the string is not a JSON object
    public static Map<String, Object> read(String text) throws JsonUnreadable {
        try (var parser = FACTORY.createParser(ObjectReadContext.empty(), text)) {
            parser.nextToken();
            if (!(JsonTrees.readValue(parser) instanceof Map<?, ?> fields)) {
                throw new JsonUnreadable("not a JSON object", null);
            }
            return nonNullFields(fields);
        } catch (JacksonException unreadable) {
            throw new JsonUnreadable(unreadable.getOriginalMessage(), unreadable);
        }
    }

    /// Copies a parsed JSON object into a map with string keys, omitting null values.
    static Map<String, Object> nonNullFields(Map<?, ?> parsedObject) {
        var object = new LinkedHashMap<String, Object>();
        for (var field : parsedObject.entrySet()) {
            if (field.getValue() != null) {
                object.put(field.getKey().toString(), field.getValue());
            }
        }
        return object;
    }

    /// Formats a value as JSON with an indentation of four spaces, as docker-machine does.
    public static String pretty(Object value) {
        return new JsonWriter("    ", false).write(value);
    }
}
