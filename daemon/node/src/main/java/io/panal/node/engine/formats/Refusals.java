package io.panal.node.engine.formats;

import io.panal.containers.plan.ContainersException;
import io.panal.http.HttpRefusal;
import io.panal.images.client.RegistryException;
import io.panal.network.local.InvalidNetworkException;

/// Converts the exceptions of other modules to HTTP errors with Docker's status codes.
public final class Refusals {
    private Refusals() {}

    /// Converts a failed container or image operation to an HTTP error, whose status depends on the failure's
    /// reason.
    public static HttpRefusal of(ContainersException failure) {
        int status = switch (failure.reason()) {
            case MISSING -> 404;
            case CONFLICT -> 409;
            case INVALID -> 400;
            case UNAVAILABLE -> 503;
            case FAILED -> 500;
        };
        return new HttpRefusal(status, failure.text());
    }

    /// Converts a rejected network operation to an HTTP error, whose status depends on the failure's reason.
    public static HttpRefusal of(InvalidNetworkException refused) {
        int status = switch (refused.reason()) {
            case INVALID -> 400;
            case FORBIDDEN -> 403;
            case MISSING -> 404;
            case CONFLICT -> 409;
            case FAILED -> 500;
        };
        return new HttpRefusal(status, String.valueOf(refused.getMessage()));
    }

    /// Converts a failed registry request to an HTTP error with the same status and message.
    public static HttpRefusal of(RegistryException failure) {
        return new HttpRefusal(failure.status(), String.valueOf(failure.getMessage()));
    }
}
