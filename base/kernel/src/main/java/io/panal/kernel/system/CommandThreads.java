package io.panal.kernel.system;

import java.io.IOException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/// Provides the threads for short-lived CLI commands that do several things concurrently.
public final class CommandThreads {
    private CommandThreads() {}

    /// Returns an executor that starts a platform daemon thread for each task, so that no task delays the
    /// program's exit.
    ///
    /// Virtual threads are avoided: a virtual thread that reads a socket starts a poller thread that blocks in the
    /// kernel. At exit Java waits 300 ms for such a thread, longer than the rest of a short command takes.
    public static ExecutorService perTask() {
        return Executors.newThreadPerTaskExecutor(Thread.ofPlatform().daemon().factory());
    }

    /// Waits for the result of another thread's task, and throws that task's `IOException`.
    public static <T> T await(Future<T> task) throws IOException {
        try {
            return task.get();
        } catch (ExecutionException failed) {
            if (failed.getCause() instanceof IOException known) {
                throw known;
            }
            throw new IllegalStateException(failed.getCause());
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", interrupted);
        }
    }
}
