package io.panal.client.engine;

import java.io.IOException;
import java.io.InputStream;
import java.util.Map;

/// An answer with an unread body.
///
/// @param headers the headers by lower-case name
/// @param body must be read completely before the next request, or closed by [HttpConnection#close]
public record Response(int status, Map<String, String> headers, InputStream body) {
    byte[] bytes() throws IOException {
        return body.readAllBytes();
    }

    String header(String name) {
        return headers.getOrDefault(name, "");
    }
}
