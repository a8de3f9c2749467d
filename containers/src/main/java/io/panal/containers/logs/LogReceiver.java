package io.panal.containers.logs;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Instant;

/// Receives lines of a log, oldest first.
@FunctionalInterface
public interface LogReceiver {
    /// @param text includes the line end, if there is one; lines of more than 16 KiB arrive in pieces. Only valid
    ///     during the call
    /// @throws IOException to stop reading
    void onLine(LogStream stream, Instant time, ByteBuffer text) throws IOException;

    /// The attributes of all following lines, if the log has any and its reader does not know them.
    ///
    /// @param details the details, as from [io.panal.containers.plan.LogPlan#details]
    default void onAttributes(String details) throws IOException {}

    /// The following attributes and lines are those of this removed task.
    default void onTask(KeptTask task) throws IOException {}

    /// The next line may take a while: a receiver that collects lines passes them on now.
    default void flushLines() throws IOException {}
}
