package io.panal.http;

import io.panal.core.text.Printable;
import java.util.Arrays;
import java.util.Map;
import tools.jackson.databind.json.JsonMapper;

/// Docker's format for errors.
final class ErrorBody {
    private static final JsonMapper MAPPER = JsonMapper.builder().build();

    private ErrorBody() {}

    /// Returns `{"message": ...}` and a line feed, as dockerd sends it.
    static byte[] of(String message) {
        byte[] json = MAPPER.writeValueAsBytes(Map.of("message", Printable.lines(message)));
        byte[] line = Arrays.copyOf(json, json.length + 1);
        line[json.length] = '\n';
        return line;
    }
}
