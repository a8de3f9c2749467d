package io.panal.images.registry;

import io.panal.api.request.Query;
import io.panal.http.Exchange;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.Map;

/// Wraps an HTTP request and response with the convenience methods that the registry's routes need.
record RegistryExchange(Exchange http) {
    /// Returns the request's HTTP method, such as `GET`.
    String method() {
        return http.method();
    }

    /// Returns the percent-decoded request path, without the query string.
    String path() {
        return Query.decode(http.path());
    }

    /// Returns the first value of a query parameter, or an empty string if absent.
    String parameter(String name) {
        return http.query().text(name);
    }

    /// Returns the value of a request header, or an empty string if absent.
    String header(String name) {
        return http.header(name).orElse("");
    }

    /// Returns the request body as a blocking stream.
    InputStream body() {
        return http.body();
    }

    /// Sends an HTTP response with these headers and no body.
    void respond(int status, Map<String, String> headers) throws IOException {
        respond(status, headers, new byte[0]);
    }

    /// Responds with a small body. A response to HEAD has only the body's length.
    void respond(int status, Map<String, String> headers, byte[] content) throws IOException {
        headers.forEach(http::responseHeader);
        http.respond(status, "", content);
    }

    /// Responds with a byte range of a file. A response to HEAD has only the range's length.
    void respondWithFile(int status, Map<String, String> headers, Path file, long from, long length)
            throws IOException {
        headers.forEach(http::responseHeader);
        http.respondFile(status, file, from, length);
    }
}
