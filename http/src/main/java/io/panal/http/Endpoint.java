package io.panal.http;

import io.panal.kernel.system.Interrupts;
import java.io.IOException;

/// Answers the requests of one route.
@FunctionalInterface
public interface Endpoint {
    /// Answers a request like [Handler#handle].
    ///
    /// @param call the exchange, with the route's values
    void serve(Call call) throws IOException, InterruptedException;

    /// Serves the call. The server interrupts an endpoint whose client has left.
    default void respond(Call call) throws IOException {
        Interrupts.runOrFail(() -> serve(call), "the client has left");
    }
}
