package io.panal.containers.lifecycle;

import io.panal.containers.logs.LogStream;
import java.io.IOException;

/// Receives the output of a process.
@FunctionalInterface
public interface OutputReceiver {
    /// @param bytes a buffer that is only valid during the call
    /// @throws IOException to stop receiving
    void onOutput(LogStream stream, byte[] bytes) throws IOException;
}
