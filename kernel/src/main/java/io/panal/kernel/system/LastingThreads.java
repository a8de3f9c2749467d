package io.panal.kernel.system;

import static java.lang.System.Logger.Level.ERROR;

import java.io.InterruptedIOException;
import java.nio.channels.ClosedChannelException;
import java.util.Objects;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// Threads without which the daemon would look well, and not be. If one of them throws, the daemon ends, and its
/// supervisor starts the next one. The thread of one request, one connection or one container is not among them.
public final class LastingThreads {
    private static final System.Logger LOG = System.getLogger(LastingThreads.class.getName());

    private static volatile Consumer<String> fatalErrorHandler = _ -> {};

    private LastingThreads() {}

    /// Until this is called, a failure is only logged.
    ///
    /// @param handler receives the reason; must not block
    public static void setFatalErrorHandler(Consumer<String> handler) {
        fatalErrorHandler = handler;
    }

    public static Thread.Builder virtual(String name) {
        return Thread.ofVirtual().name(name).uncaughtExceptionHandler(LastingThreads::onUncaughtException);
    }

    public static Thread.Builder platform(String name) {
        return Thread.ofPlatform().name(name).daemon().uncaughtExceptionHandler(LastingThreads::onUncaughtException);
    }

    /// For the work of a scheduled executor, which would keep the failure in a future that nobody reads.
    public static Runnable withFatalErrorHandling(Runnable work) {
        return () -> {
            try {
                work.run();
            } catch (RuntimeException | Error thrown) {
                onUncaughtException(Thread.currentThread(), thrown);
            }
        };
    }

    private static void onUncaughtException(Thread thread, Throwable thrown) {
        LOG.log(ERROR, "thread ended name=" + thread.getName(), thrown);
        if (Stream.iterate(thrown, Objects::nonNull, Throwable::getCause)
                .limit(10)
                .noneMatch(LastingThreads::isCausedByShutdown)) {
            fatalErrorHandler.accept("thread %s: %s".formatted(thread.getName(), thrown));
        }
    }

    /// Whether the thread's owner has ended it, as when the node leaves its swarm.
    private static boolean isCausedByShutdown(Throwable thrown) {
        return thrown instanceof RejectedExecutionException
                || thrown instanceof InterruptedException
                || thrown instanceof ClosedChannelException
                || thrown.getClass() == InterruptedIOException.class;
    }
}
