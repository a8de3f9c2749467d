package io.panal.client.engine;

import java.io.IOException;
import java.io.InputStream;
import java.util.Map;

/// An HTTP response with an unread body.
///
/// @param headers the headers by lowercase name
/// @param body the body, which must be read completely before the next request, or be closed by
///     [HttpConnection#close]
public record Response(int status, Map<String, String> headers, InputStream body) {
    /// Reads the whole response body.
    byte[] bytes() throws IOException {
        return body.readAllBytes();
    }

    /// Returns the value of a header by lowercase name; an empty string if absent.
    String header(String name) {
        return headers.getOrDefault(name, "");
    }
}
