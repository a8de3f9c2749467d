package io.panal.api.request;

/// Aborts an API request with an HTTP error status and message.
public final class ApiRefusal extends RuntimeException {
    private static final long serialVersionUID = 1;
    /// The HTTP status code of the error response.
    private final int status;
    /// The error message without swarmkit's `rpc error` prefix.
    private final String reason;

    public ApiRefusal(int status, String message) {
        this(status, "", message);
    }

    /// Creates an API error, optionally in swarmkit's `rpc error` format.
    ///
    /// @param code the gRPC status code that swarmkit puts before the reason; empty for a plain message
    public ApiRefusal(int status, String code, String reason) {
        super(code.isEmpty() ? reason : "rpc error: code = %s desc = %s".formatted(code, reason));
        this.reason = reason;
        this.status = status;
    }

    /// Returns a 400 error in swarmkit's `InvalidArgument` format.
    public static ApiRefusal invalid(String message) {
        return new ApiRefusal(400, "InvalidArgument", message);
    }

    /// Returns a 404 error for an object that does not exist.
    ///
    /// @param kind the object kind: service, node, task, network, secret or config
    public static ApiRefusal notFound(String kind, String name) {
        return new ApiRefusal(404, "%s %s not found".formatted(kind, name));
    }

    /// Returns the error message without the gRPC prefix.
    String reason() {
        return reason;
    }

    /// Returns the HTTP status code of the error response.
    public int status() {
        return status;
    }

    /// Returns the full error message for the user, including any gRPC prefix.
    public String message() {
        return String.valueOf(getMessage());
    }
}
