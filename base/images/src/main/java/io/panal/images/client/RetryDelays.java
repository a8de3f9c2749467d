package io.panal.images.client;

import java.io.InterruptedIOException;
import java.time.Duration;

/// Sleeps for the backoff between two attempts of a registry operation.
public final class RetryDelays {
    private RetryDelays() {}

    /// Sleeps before a retry.
    ///
    /// @throws InterruptedIOException with Docker's message "context canceled" if the thread is interrupted, as
    ///     when the client disconnects
    public static void sleep(Duration pause) throws InterruptedIOException {
        try {
            Thread.sleep(pause);
        } catch (InterruptedException _) {
            throw RegistryTransport.restoreInterruptAsCancellation();
        }
    }
}
