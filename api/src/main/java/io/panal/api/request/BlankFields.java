package io.panal.api.request;

import tools.jackson.databind.JsonNode;

/// Detects JSON fields with empty or zero values, which have no effect. Clients send most fields with such values.
public final class BlankFields {
    private BlankFields() {}

    /// Returns whether a JSON value is null, empty, false, zero, or an object with only such values.
    public static boolean isBlank(JsonNode value) {
        return switch (value.getNodeType()) {
            case NULL, MISSING -> true;
            case STRING -> value.asString("").isEmpty();
            case NUMBER -> value.asDouble(1) == 0;
            case BOOLEAN -> !value.asBoolean(true);
            case ARRAY -> value.isEmpty();
            case OBJECT -> value.valueStream().allMatch(BlankFields::isBlank);
            case BINARY, POJO -> false;
        };
    }
}
