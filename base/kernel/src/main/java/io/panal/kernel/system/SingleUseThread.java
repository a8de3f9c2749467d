package io.panal.kernel.system;

import java.io.IOException;
import java.util.concurrent.FutureTask;

/// Runs one operation on a new platform thread. Meant for operations that change the thread itself, such as the
/// namespace, or that must finish even if the caller is interrupted.
public final class SingleUseThread {
    private SingleUseThread() {}

    /// Runs an operation on a new platform thread, and returns the result. Waits for the end even after an
    /// interrupt, so that no opened resource leaks.
    public static <T> T run(NetworkNamespace.NamespaceAction<T> work) throws IOException {
        FutureTask<T> task = new FutureTask<>(work::run);
        awaitEnd(PlatformThreads.start("single-use", task));
        return resultOf(task);
    }

    /// Returns the result of a completed task, or rethrows the task's exception.
    static <T> T resultOf(FutureTask<T> task) throws IOException {
        if (task.state() == FutureTask.State.SUCCESS) {
            return task.resultNow();
        }
        switch (task.exceptionNow()) {
            case IOException failure -> throw failure;
            case RuntimeException failure -> throw failure;
            case Error failure -> throw failure;
            case Throwable failure -> throw new IllegalStateException(failure);
        }
    }

    /// Joins a thread uninterruptibly, and afterwards restores the caller's interrupt flag.
    public static void awaitEnd(Thread thread) {
        boolean interrupted = false;
        while (thread.isAlive()) {
            try {
                thread.join();
            } catch (InterruptedException _) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
