package io.panal.images.registry;

import io.panal.core.api.Query;
import io.panal.http.Exchange;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.Map;

/// One request and its answer, in the forms that the registry's routes need.
record RegistryExchange(Exchange http) {
    String method() {
        return http.method();
    }

    String path() {
        return Query.decode(http.path());
    }

    /// The first value of a query parameter, or empty.
    String parameter(String name) {
        return http.query().text(name);
    }

    /// A header's value, or empty.
    String header(String name) {
        return http.header(name).orElse("");
    }

    InputStream body() {
        return http.body();
    }

    void respond(int status, Map<String, String> headers) throws IOException {
        respond(status, headers, new byte[0]);
    }

    /// Answers with a small body; for HEAD only with its length.
    void respond(int status, Map<String, String> headers, byte[] content) throws IOException {
        headers.forEach(http::responseHeader);
        http.respond(status, "", content);
    }

    /// Answers with a part of a file; for HEAD only with its length.
    void respondWithFile(int status, Map<String, String> headers, Path file, long from, long length)
            throws IOException {
        headers.forEach(http::responseHeader);
        http.respondFile(status, file, from, length);
    }
}
