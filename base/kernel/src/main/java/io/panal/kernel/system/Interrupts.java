package io.panal.kernel.system;

import java.io.InterruptedIOException;

/// Runs blocking operations in places that may not throw [InterruptedException], and restores the thread's
/// interrupt flag.
public final class Interrupts {
    private Interrupts() {}

    /// A blocking operation without a result, which may be interrupted.
    public interface InterruptibleAction<E extends Exception> {
        /// Performs the blocking operation.
        void run() throws E, InterruptedException;
    }

    /// A blocking operation with a result, which may be interrupted.
    public interface InterruptibleSupplier<T, E extends Exception> {
        /// Performs the blocking operation, and returns the result.
        T get() throws E, InterruptedException;
    }

    /// Runs a blocking operation. On an interrupt, restores the interrupt flag and returns normally.
    public static <E extends Exception> void runOrReturn(InterruptibleAction<E> work) throws E {
        try {
            work.run();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /// Runs a blocking operation. On an interrupt, restores the interrupt flag and throws an
    /// `InterruptedIOException` with `message`.
    public static <E extends Exception> void runOrFail(InterruptibleAction<E> work, String message)
            throws E, InterruptedIOException {
        try {
            work.run();
        } catch (InterruptedException _) {
            throw failure(message);
        }
    }

    /// Returns the result of a blocking operation. On an interrupt, restores the interrupt flag and throws an
    /// `InterruptedIOException` with `message`.
    public static <T, E extends Exception> T callOrFail(InterruptibleSupplier<T, E> source, String message)
            throws E, InterruptedIOException {
        try {
            return source.get();
        } catch (InterruptedException _) {
            throw failure(message);
        }
    }

    /// Restores the thread's interrupt flag, and returns the exception to throw in place of a caught
    /// [InterruptedException].
    public static InterruptedIOException failure(String message) {
        Thread.currentThread().interrupt();
        return new InterruptedIOException(message);
    }
}
