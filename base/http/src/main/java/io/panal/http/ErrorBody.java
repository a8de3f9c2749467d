package io.panal.http;

import io.panal.api.text.Printable;
import java.util.Arrays;
import java.util.Map;
import tools.jackson.databind.json.JsonMapper;

/// Builds the JSON body of an error response in Docker's format.
final class ErrorBody {
    /// Serializes error messages to JSON.
    private static final JsonMapper MAPPER = JsonMapper.builder().build();

    private ErrorBody() {}

    /// Returns `{"message": ...}` followed by a line feed, like the error responses of dockerd.
    static byte[] of(String message) {
        byte[] json = MAPPER.writeValueAsBytes(Map.of("message", Printable.lines(message)));
        byte[] line = Arrays.copyOf(json, json.length + 1);
        line[json.length] = '\n';
        return line;
    }
}
