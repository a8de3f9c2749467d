package io.panal.http;

import java.io.IOException;

/// Answers the requests of one route.
@FunctionalInterface
public interface Endpoint {
    /// Answers a request like [Handler#handle].
    ///
    /// @param call the exchange, with the route's values
    void respond(Call call) throws IOException;
}
