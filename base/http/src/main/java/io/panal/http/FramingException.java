package io.panal.http;

import io.netty.handler.codec.http.HttpResponseStatus;
import java.io.Serial;

/// Signals a request whose body length is ambiguous.
///
/// The connection is closed after the error response, because the following bytes could be either the body or the
/// next request.
final class FramingException extends IllegalArgumentException {
    @Serial
    private static final long serialVersionUID = 1;

    /// The HTTP status code of the error response: 400 or 501.
    private final int status;

    FramingException(HttpResponseStatus status, String message) {
        super(message);
        this.status = status.code();
    }

    /// Returns the HTTP status of the error response: 400 or 501.
    HttpResponseStatus status() {
        return HttpResponseStatus.valueOf(status);
    }
}
