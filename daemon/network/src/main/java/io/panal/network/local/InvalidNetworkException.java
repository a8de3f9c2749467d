package io.panal.network.local;

import java.io.IOException;

/// Signals that a network cannot be created, changed or removed as requested. The message is for the user, in
/// dockerd's wording where available.
public final class InvalidNetworkException extends IOException {
    private static final long serialVersionUID = 1;
    /// The category of the error, which the Engine API maps to an HTTP status.
    public enum Reason {
        /// The network request has a malformed or unsupported value.
        INVALID,
        /// The operation is not allowed, such as removing a network in use or overlapping a subnet.
        FORBIDDEN,
        /// A named network, or a free subnet, was not found.
        MISSING,
        /// A network with the requested name already exists.
        CONFLICT,
        /// A valid request could not be executed, as after a kernel error or without a free address.
        FAILED
    }

    /// The error category, which determines the HTTP status.
    private final Reason reason;

    InvalidNetworkException(Reason reason, String message) {
        super(message);
        this.reason = reason;
    }

    /// Creates the exception for a malformed or unsupported value in a network request.
    static InvalidNetworkException invalid(String message) {
        return new InvalidNetworkException(Reason.INVALID, message);
    }

    /// Creates the exception for a disallowed operation, such as removing a network in use.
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
