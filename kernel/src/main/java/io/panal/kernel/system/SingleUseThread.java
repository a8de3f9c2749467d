package io.panal.kernel.system;

import java.io.IOException;
import java.util.concurrent.FutureTask;

/// A platform thread for one piece of work that changes the thread itself, such as its namespace, or that must finish
/// even if its caller is interrupted.
public final class SingleUseThread {
    private SingleUseThread() {}

    /// Runs work and returns its result. It always waits for the end of the work, so that no opened resource is
    /// lost.
    public static <T> T run(NetworkNamespace.NamespaceAction<T> work) throws IOException {
        FutureTask<T> task = new FutureTask<>(work::run);
        awaitEnd(Thread.ofPlatform().name("single-use").daemon().start(task));
        return resultOf(task);
    }

    /// Returns the result of a task that has ended, or throws its exception.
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

    /// Waits until a thread has ended, whatever interrupts the caller; the caller's interrupt status is restored.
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
