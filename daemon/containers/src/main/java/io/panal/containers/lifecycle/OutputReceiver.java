package io.panal.containers.lifecycle;

import io.panal.containers.logs.LogStream;
import java.io.IOException;

/// Receives the stdout and stderr of a process in a container.
@FunctionalInterface
public interface OutputReceiver {
    /// Handles a chunk of stdout or stderr.
    ///
    /// @param bytes a buffer that is valid only during the call
    /// @throws IOException to stop receiving
    void onOutput(LogStream stream, byte[] bytes) throws IOException;
}
