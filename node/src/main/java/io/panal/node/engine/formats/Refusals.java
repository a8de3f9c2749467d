package io.panal.node.engine.formats;

import io.panal.containers.plan.ContainersException;
import io.panal.http.HttpRefusal;
import io.panal.images.client.RegistryException;
import io.panal.network.local.InvalidNetworkException;

/// Converts failures to errors with Docker's statuses.
public final class Refusals {
    private Refusals() {}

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

    public static HttpRefusal of(RegistryException failure) {
        return new HttpRefusal(failure.status(), String.valueOf(failure.getMessage()));
    }
}
