package io.panal.kernel.system;

import java.io.InterruptedIOException;

/// Waits where no [InterruptedException] may be thrown. An interrupted thread keeps its flag.
public final class Interrupts {
    private Interrupts() {}

    public interface InterruptibleAction<E extends Exception> {
        void run() throws E, InterruptedException;
    }

    public interface InterruptibleSupplier<T, E extends Exception> {
        T get() throws E, InterruptedException;
    }

    /// Returns when the work has ended or is interrupted.
    public static <E extends Exception> void runOrReturn(InterruptibleAction<E> work) throws E {
        try {
            work.run();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    public static <E extends Exception> void runOrFail(InterruptibleAction<E> work, String message) throws E, InterruptedIOException {
        try {
            work.run();
        } catch (InterruptedException _) {
            throw failure(message);
        }
    }

    public static <T, E extends Exception> T callOrFail(InterruptibleSupplier<T, E> source, String message)
            throws E, InterruptedIOException {
        try {
            return source.get();
        } catch (InterruptedException _) {
            throw failure(message);
        }
    }

    /// Sets the flag again, and returns what to throw in place of a caught [InterruptedException].
    public static InterruptedIOException failure(String message) {
        Thread.currentThread().interrupt();
        return new InterruptedIOException(message);
    }
}
