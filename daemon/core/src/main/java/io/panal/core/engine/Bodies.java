package io.panal.core.engine;

import io.panal.api.codec.Codec;
import io.panal.api.request.ApiRefusal;
import io.panal.api.request.FieldNames;
import io.panal.api.request.JsonShape;
import io.panal.api.request.SyntaxErrors;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/// Parses and validates the JSON bodies of API requests.
final class Bodies {
    private Bodies() {}

    /// Parses a request's body as a JSON object that matches a record type.
    ///
    /// @throws ApiRefusal 400 if the body is not JSON or does not match
    static ObjectNode parseObject(ApiRequest request, Class<? extends Record> type) {
        return parseWithWarnings(request, type).tree();
    }

    /// Parses a request's body like [#parseObject], and also returns the warnings about ignored fields.
    static JsonShape.ValidatedBody parseWithWarnings(ApiRequest request, Class<? extends Record> type) {
        if (request.body().isBlank()) {
            throw new ApiRefusal(400, "got EOF while reading request body");
        }
        return parseWithWarnings(request.body(), type, "");
    }

    /// Deserializes a JSON tree into a record.
    ///
    /// @throws ApiRefusal 400 if a value is invalid
    static <T> T bind(JsonNode tree, Class<T> type) {
        try {
            return Codec.JSON.bind(tree, type);
        } catch (Codec.Malformed malformed) {
            throw new ApiRefusal(400, "invalid %s: %s".formatted(type.getSimpleName(), malformed.getMessage()));
        }
    }

    /// Parses the `version` query parameter: the object version on which an update is based.
    ///
    /// @throws ApiRefusal 400 if the parameter is missing or not a number
    static long parseVersion(ApiRequest request, String kind) {
        String text = request.query().text("version");
        if (text.isEmpty() || text.length() > 18 || !text.chars().allMatch(c -> c >= '0' && c <= '9')) {
            throw new ApiRefusal(
                    400,
                    "invalid %s version '%s': strconv.ParseUint: parsing \"%s\": invalid syntax"
                            .formatted(kind, text, text));
        }
        return Long.parseLong(text);
    }

    /// Parses a JSON string, validates the fields against a record type, and collects warnings about ignored
    /// fields.
    ///
    /// @param prefix the prefix of the message for a syntax error
    static JsonShape.ValidatedBody parseWithWarnings(String text, Class<? extends Record> type, String prefix) {
        SyntaxErrors.find(text).ifPresent(wrong -> {
            throw new ApiRefusal(400, prefix + wrong);
        });
        return JsonShape.validate(FieldNames.parse(text), type);
    }
}
