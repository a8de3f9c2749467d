package io.panal.http;

import java.io.IOException;

/// Answers requests, each on its own virtual thread, which is interrupted when the client disconnects.
@FunctionalInterface
public interface Handler {
    /// Answers `exchange` once, by [Exchange#respond], [Exchange#stream] or [Exchange#upgrade].
    ///
    /// @throws HttpRefusal for a response with its status and message
    /// @throws IOException if the client has disconnected, or for any other failure, which is answered with 500
    void handle(Exchange exchange) throws IOException;
}
