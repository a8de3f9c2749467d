package io.panal.network.local;

import java.io.IOException;

/// The host cannot create, change or remove a network as requested. The message is for the user, in dockerd's words
/// if it has some.
public final class InvalidNetworkException extends IOException {
    private static final long serialVersionUID = 1;
    /// The kind of error, which the API maps to a status.
    public enum Reason {
        INVALID,
        FORBIDDEN,
        MISSING,
        CONFLICT,
        FAILED
    }

    private final Reason reason;

    InvalidNetworkException(Reason reason, String message) {
        super(message);
        this.reason = reason;
    }

    static InvalidNetworkException invalid(String message) {
        return new InvalidNetworkException(Reason.INVALID, message);
    }

    static InvalidNetworkException forbidden(String message) {
        return new InvalidNetworkException(Reason.FORBIDDEN, message);
    }

    /// The same kind of failure, with its context in front of the message.
    public InvalidNetworkException withContext(String context) {
        return new InvalidNetworkException(reason, context + ": " + getMessage());
    }

    public Reason reason() {
        return reason;
    }
}
