package io.panal.images.client;

import java.io.InterruptedIOException;
import java.time.Duration;

/// Waits before another attempt to get an image.
public final class RetryDelays {
    private RetryDelays() {}

    /// @throws InterruptedIOException in Docker's words, if the client has left
    public static void sleep(Duration pause) throws InterruptedIOException {
        try {
            Thread.sleep(pause);
        } catch (InterruptedException _) {
            throw RegistryTransport.restoreInterruptAsCancellation();
        }
    }
}
