package io.panal.core.api;

/// Ends a request that cannot be answered as asked. [ClusterApi#handle] converts it to an error response.
public final class ApiRefusal extends RuntimeException {
    private static final long serialVersionUID = 1;
    private final int status;
    private final String reason;

    ApiRefusal(int status, String message) {
        this(status, "", message);
    }

    /// @param code the status code of gRPC, which swarmkit puts before its reason; empty for none
    ApiRefusal(int status, String code, String reason) {
        super(code.isEmpty() ? reason : "rpc error: code = %s desc = %s".formatted(code, reason));
        this.reason = reason;
        this.status = status;
    }

    /// An invalid argument, in swarmkit's format.
    public static ApiRefusal invalid(String message) {
        return new ApiRefusal(400, "InvalidArgument", message);
    }

    /// @param kind service, node, task, network, secret or config
    static ApiRefusal notFound(String kind, String name) {
        return new ApiRefusal(404, "%s %s not found".formatted(kind, name));
    }

    String reason() {
        return reason;
    }

    /// The HTTP status.
    public int status() {
        return status;
    }

    /// The error message for the user.
    public String message() {
        return String.valueOf(getMessage());
    }

    ApiResult.HttpResult response() {
        return ApiResult.HttpResult.error(status, message());
    }
}
