package io.panal.http;

import java.io.IOException;

/// Signals that the client closed the connection before the response was complete.
public final class ClientGoneException extends IOException {
    private static final long serialVersionUID = 1;

    ClientGoneException() {
        super("the client closed the connection");
    }
}
