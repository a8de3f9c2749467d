package io.panal.containers.forwarding;

import java.io.Closeable;
import java.io.IOException;
import java.time.Instant;

/// Delivers one container's log lines to the destination of a log driver, such as syslog or Fluentd.
public interface Receiver extends Closeable {
    /// A line of a container's output.
    ///
    /// @param isError whether the line was written to stderr
    /// @param text the line without the line terminator
    record Line(boolean isError, Instant time, String text) {}

    /// Sends one log line to the destination.
    ///
    /// @throws IOException if the destination is unreachable; the caller may then retry
    void send(Line line) throws IOException;

    /// Returns the local port of the TCP connection to the destination; 0 for other transports.
    int localPort();
}
