package io.panal.http;

import java.io.IOException;

/// Responds to HTTP requests. Each request runs on a separate virtual thread, which is interrupted when the client
/// disconnects.
@FunctionalInterface
public interface Handler {
    /// Responds to `exchange` exactly once, with [Exchange#respond], [Exchange#stream] or [Exchange#upgrade].
    ///
    /// @throws HttpRefusal to send an error response with the refusal's status and message
    /// @throws IOException if the client has disconnected, or for any other failure, which results in status 500
    void handle(Exchange exchange) throws IOException;
}
