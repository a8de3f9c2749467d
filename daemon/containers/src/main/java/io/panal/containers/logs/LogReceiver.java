package io.panal.containers.logs;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Instant;

/// Receives lines of a log, oldest first.
@FunctionalInterface
public interface LogReceiver {
    /// Handles one log line. Lines of more than 16 KiB arrive in pieces.
    ///
    /// @param text the line with the newline, if any; valid only during the call
    /// @throws IOException to stop reading
    void onLine(LogStream stream, Instant time, ByteBuffer text) throws IOException;

    /// Receives the attributes of all following lines, if the log has attributes that are unknown to the caller.
    ///
    /// @param details the encoded attributes, as from [io.panal.containers.plan.LogPlan#details]
    default void onAttributes(String details) throws IOException {}

    /// Marks the start of a removed task's log, to which the following attributes and lines belong.
    default void onTask(KeptTask task) throws IOException {}

    /// Flushes the lines that this receiver has buffered, because the next line may take a while.
    default void flushLines() throws IOException {}
}
