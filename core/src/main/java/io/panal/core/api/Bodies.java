package io.panal.core.api;

import io.panal.core.codec.Codec;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/// Reads the bodies of requests.
final class Bodies {
    private Bodies() {}

    /// Reads the body as a JSON object that matches the record.
    ///
    /// @throws ApiRefusal 400 if it is not JSON or does not match
    static ObjectNode parseObject(ApiRequest request, Class<? extends Record> type) {
        return parseWithWarnings(request, type).tree();
    }

    /// Like [#parseObject], for requests whose answers have warnings.
    static JsonShape.ValidatedBody parseWithWarnings(ApiRequest request, Class<? extends Record> type) {
        if (request.body().isBlank()) {
            throw new ApiRefusal(400, "got EOF while reading request body");
        }
        return parseWithWarnings(request.body(), type, "");
    }

    /// Converts a JSON tree to a record.
    static <T> T bind(JsonNode tree, Class<T> type) {
        try {
            return Codec.JSON.bind(tree, type);
        } catch (Codec.Malformed malformed) {
            throw new ApiRefusal(400, "invalid %s: %s".formatted(type.getSimpleName(), malformed.getMessage()));
        }
    }

    /// The parameter `version`: the version of the object on which an update is based.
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

    /// @param prefix begins the message about a syntax error
    static JsonShape.ValidatedBody parseWithWarnings(String text, Class<? extends Record> type, String prefix) {
        SyntaxErrors.find(text).ifPresent(wrong -> {
            throw new ApiRefusal(400, prefix + wrong);
        });
        return JsonShape.validate(FieldNames.parse(text), type);
    }
}
