package io.panal.containers.forwarding;

import java.io.Closeable;
import java.io.IOException;
import java.time.Instant;

/// Receives a container's lines.
public interface Receiver extends Closeable {
    /// A line of a container's output.
    ///
    /// @param isError whether it was written to the error output
    /// @param text the line without its line end
    record Line(boolean isError, Instant time, String text) {}

    /// @throws IOException if the receiver is not reachable; the caller may then send the line again
    void send(Line line) throws IOException;

    /// This host's port of the TCP connection; 0 without one.
    int localPort();
}
