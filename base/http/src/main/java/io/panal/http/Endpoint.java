package io.panal.http;

import io.panal.kernel.system.Interrupts;
import java.io.IOException;

/// Handles the HTTP requests of one route.
@FunctionalInterface
public interface Endpoint {
    /// Responds to a request of the route, with the same contract as [Handler#handle].
    ///
    /// @param call the exchange, with the route's path variables
    void serve(Call call) throws IOException, InterruptedException;

    /// Calls [#serve], and converts an interrupt into an `IOException`. The server interrupts an endpoint whose
    /// client has disconnected.
    default void respond(Call call) throws IOException {
        Interrupts.runOrFail(() -> serve(call), "the client has left");
    }
}
