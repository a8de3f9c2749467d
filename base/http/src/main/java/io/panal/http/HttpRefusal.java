package io.panal.http;

import java.io.IOException;

/// Rejects a request with an HTTP error status and a message for the user, sent as `{"message": "..."}`.
public final class HttpRefusal extends IOException {
    private static final long serialVersionUID = 1;
    /// The HTTP status code of the error response, 400 to 599.
    private final int status;

    /// Creates an exception that the server sends to the client as an error response.
    ///
    /// @param status the HTTP status, 400 to 599
    public HttpRefusal(int status, String message) {
        super(message);
        this.status = status;
    }

    /// Returns the HTTP status of the error response, 400 to 599.
    public int status() {
        return status;
    }

    /// Returns the error message for the user; never null.
    public String message() {
        return String.valueOf(getMessage());
    }
}
