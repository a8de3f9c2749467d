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
    static ObjectNode object(ApiRequest request, Class<? extends Record> type) {
        return fitted(request, type).tree();
    }

    /// Like [#object], for requests whose answers have warnings.
    static JsonShape.ValidatedBody fitted(ApiRequest request, Class<? extends Record> type) {
        if (request.body().isBlank()) {
            throw new ApiRefusal(400, "got EOF while reading request body");
        }
        return fitted(request.body(), type, "");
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
    static long version(ApiRequest request, String kind) {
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
    static JsonShape.ValidatedBody fitted(String text, Class<? extends Record> type, String prefix) {
        SyntaxErrors.of(text).ifPresent(wrong -> {
            throw new ApiRefusal(400, prefix + wrong);
        });
        return JsonShape.fit(FieldNames.parse(text), type);
    }
}
