package io.panal.kernel.system;

import static java.lang.System.Logger.Level.ERROR;

import java.io.InterruptedIOException;
import java.nio.channels.ClosedChannelException;
import java.util.Objects;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// Creates the daemon's critical long-running threads, without which the daemon would appear healthy but not work.
///
/// If such a thread throws, the daemon exits, and the supervisor restarts the daemon. Threads for a single
/// request, connection or container do not belong here.
public final class LastingThreads {
    private static final System.Logger LOG = System.getLogger(LastingThreads.class.getName());

    /// The callback that terminates the daemon when a critical thread fails; receives the reason.
    private static volatile Consumer<String> fatalErrorHandler = _ -> {};

    private LastingThreads() {}

    /// Sets the callback that terminates the daemon when a critical thread fails. Without a callback, a failure is
    /// only logged.
    ///
    /// @param handler a callback that receives the reason and must not block
    public static void setFatalErrorHandler(Consumer<String> handler) {
        fatalErrorHandler = handler;
    }

    /// Returns a builder for a virtual thread whose uncaught exception terminates the daemon.
    public static Thread.Builder virtual(String name) {
        return Thread.ofVirtual().name(name).uncaughtExceptionHandler(LastingThreads::onUncaughtException);
    }

    /// Returns a builder for a background platform thread whose uncaught exception terminates the daemon.
    public static Thread.Builder platform(String name) {
        return Thread.ofPlatform().name(name).daemon().uncaughtExceptionHandler(LastingThreads::onUncaughtException);
    }

    /// Wraps a task of a scheduled executor, so that an exception terminates the daemon. The executor would
    /// otherwise hide the failure in a future that nobody reads.
    public static Runnable withFatalErrorHandling(Runnable work) {
        return () -> {
            try {
                work.run();
            } catch (RuntimeException | Error thrown) {
                onUncaughtException(Thread.currentThread(), thrown);
            }
        };
    }

    /// Logs a critical thread's failure, and terminates the daemon unless the thread was stopped deliberately.
    private static void onUncaughtException(Thread thread, Throwable thrown) {
        LOG.log(ERROR, "thread ended name=" + thread.getName(), thrown);
        if (Stream.iterate(thrown, Objects::nonNull, Throwable::getCause)
                .limit(10)
                .noneMatch(LastingThreads::isCausedByShutdown)) {
            fatalErrorHandler.accept("thread %s: %s".formatted(thread.getName(), thrown));
        }
    }

    /// Returns whether an exception only means that the thread was stopped deliberately, as when the node leaves
    /// the swarm.
    private static boolean isCausedByShutdown(Throwable thrown) {
        return thrown instanceof RejectedExecutionException
                || thrown instanceof InterruptedException
                || thrown instanceof ClosedChannelException
                || thrown.getClass() == InterruptedIOException.class;
    }
}
