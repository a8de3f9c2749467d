package io.panal.core.api;

import java.util.TreeMap;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/// Prepares a client's JSON for code that looks up fields by name, because clients write names in any case.
public final class FieldNames {
    private FieldNames() {}

    /// Returns the tree with the record's spelling of names, at every depth. Unknown fields stay in it.
    ///
    /// @throws ApiRefusal 400 if it does not match the record
    public static ObjectNode spelled(JsonNode tree, Class<? extends Record> type) {
        return Shape.fit(tree, type).tree();
    }

    /// Returns an object whose own fields are found by their names in any case; empty if the tree is no object.
    public static ObjectNode caseless(JsonNode tree) {
        var object = new ObjectNode(JsonNodeFactory.instance, new TreeMap<>(String.CASE_INSENSITIVE_ORDER));
        tree.properties().forEach(field -> object.set(field.getKey(), field.getValue()));
        return object;
    }
}
