package io.panal.client.engine;

import java.io.IOException;

/// The daemon cannot be reached, or the address belongs to another program. The message is for the user.
public final class UnreachableException extends IOException {
    private static final long serialVersionUID = 1L;

    /// Creates a connection failure whose message is printed to the user unchanged.
    public UnreachableException(String message) {
        super(message);
    }
}
