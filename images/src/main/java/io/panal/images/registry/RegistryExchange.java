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

    void answer(int status, Map<String, String> headers) throws IOException {
        answer(status, headers, new byte[0]);
    }

    /// Answers with a small body; for HEAD only with its length.
    void answer(int status, Map<String, String> headers, byte[] content) throws IOException {
        headers.forEach(http::answerHeader);
        http.respond(status, "", content);
    }

    /// Answers with a part of a file; for HEAD only with its length.
    void answerFile(int status, Map<String, String> headers, Path file, long from, long length) throws IOException {
        headers.forEach(http::answerHeader);
        http.respondFile(status, file, from, length);
    }
}
