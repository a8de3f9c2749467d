package io.panal.client.session;

import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;

/// A clean-up that runs once: when it is closed, or when a signal such as SIGTERM ends the process.
public final class ExitAction implements Closeable {
    private final Closeable action;
    /// Records whether the action has run.
    private boolean hasRun;

    private ExitAction(Closeable action) {
        this.action = action;
    }

    /// Registers the action as a shutdown hook, and returns the handle that runs the action earlier.
    public static ExitAction register(Closeable action) {
        var handle = new ExitAction(action);
        Runtime.getRuntime()
                .addShutdownHook(new Thread(
                        () -> {
                            try {
                                handle.close();
                            } catch (IOException failure) {
                                throw new UncheckedIOException(failure);
                            }
                        },
                        "exit action"));
        return handle;
    }

    @Override
    public synchronized void close() throws IOException {
        if (!hasRun) {
            hasRun = true;
            action.close();
        }
    }
}
