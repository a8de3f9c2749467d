package io.panal.http;

import io.netty.handler.codec.http.HttpResponseStatus;
import java.io.Serial;

/// A request that does not clearly say where its body ends. The connection ends after the answer, because the
/// following bytes could be the body or the next request.
final class FramingException extends IllegalArgumentException {
    @Serial
    private static final long serialVersionUID = 1;

    private final int status;

    FramingException(HttpResponseStatus status, String message) {
        super(message);
        this.status = status.code();
    }

    /// The status of the answer: 400 or 501.
    HttpResponseStatus status() {
        return HttpResponseStatus.valueOf(status);
    }
}
