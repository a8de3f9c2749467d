package io.panal.api.request;

import io.panal.api.codec.Codec;
import java.nio.charset.StandardCharsets;
import java.util.TreeMap;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/// Normalizes a client's JSON for lookups by field name, because clients may write names in any letter case.
public final class FieldNames {
    /// Reads a single JSON value in the middle of a document, without failing on the tokens that follow.
    private static final ObjectReader SCALAR_READER =
            Codec.JSON.reader().without(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);

    private FieldNames() {}

    /// Parses a body that has passed [SyntaxErrors]. Duplicate fields are merged as in [#mergeField].
    ///
    /// @throws ApiRefusal 400 if a value exceeds the parser's limits
    public static JsonNode parse(String text) {
        try (JsonParser parser = SCALAR_READER.createParser(text.getBytes(StandardCharsets.UTF_8))) {
            parser.nextToken();
            return parseValue(parser);
        } catch (JacksonException malformed) {
            throw new ApiRefusal(400, "invalid JSON: " + malformed.getOriginalMessage());
        }
    }

    /// Reads the JSON value at the current token recursively, and merges duplicate fields as Go does.
    private static JsonNode parseValue(JsonParser parser) {
        if (parser.hasToken(JsonToken.START_ARRAY)) {
            var list = JsonNodeFactory.instance.arrayNode();
            while (parser.nextToken() != JsonToken.END_ARRAY) {
                list.add(parseValue(parser));
            }
            return list;
        }
        if (!parser.hasToken(JsonToken.START_OBJECT)) {
            return SCALAR_READER.readTree(parser);
        }
        ObjectNode object = JsonNodeFactory.instance.objectNode();
        for (String name = parser.nextName(); name != null; name = parser.nextName()) {
            parser.nextToken();
            mergeField(object, name, parseValue(parser));
        }
        return object;
    }

    /// Sets a possibly duplicate field as Go does: two objects are merged, and `null` leaves a string, number or
    /// boolean unchanged. So a second `HostConfig` does not lift the limits of the first.
    static void mergeField(ObjectNode object, String name, JsonNode later) {
        JsonNode earlier = object.path(name);
        if (earlier instanceof ObjectNode joined && later.isObject()) {
            later.properties().forEach(field -> mergeField(joined, field.getKey(), field.getValue()));
        } else if (!later.isNull() || earlier.isMissingNode() || earlier.isContainer()) {
            object.set(name, later);
        }
    }

    /// Returns the tree with all field names, at every depth, spelled as in the record. Unknown fields are kept.
    ///
    /// @throws ApiRefusal 400 if the tree does not match the record
    public static ObjectNode normalize(JsonNode tree, Class<? extends Record> type) {
        return JsonShape.validate(tree, type).tree();
    }

    /// Returns a copy of a JSON object whose top-level fields are looked up case-insensitively; empty if the tree
    /// is not an object.
    public static ObjectNode caseInsensitive(JsonNode tree) {
        var object = new ObjectNode(JsonNodeFactory.instance, new TreeMap<>(String.CASE_INSENSITIVE_ORDER));
        tree.properties().forEach(field -> mergeField(object, field.getKey(), field.getValue()));
        return object;
    }
}
