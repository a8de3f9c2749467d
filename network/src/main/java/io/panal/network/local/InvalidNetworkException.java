package io.panal.network.local;

import java.io.IOException;

/// Signals that a network cannot be created, changed or removed as requested. The message is for the user, in
/// dockerd's wording where available.
public final class InvalidNetworkException extends IOException {
    private static final long serialVersionUID = 1;
    /// The category of the error, which the Engine API maps to an HTTP status.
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

    /// Returns an exception with the same reason, and with `context` prefixed to the message.
    public InvalidNetworkException withContext(String context) {
        return new InvalidNetworkException(reason, context + ": " + getMessage());
    }

    /// Returns the error category that determines the HTTP status.
    public Reason reason() {
        return reason;
    }
}
